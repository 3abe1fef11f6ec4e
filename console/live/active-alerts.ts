import { computed, signal } from '@preact/signals';
import type { Alert } from '../../contracts/api/alerts.ts';

/** The active alerts that the signed-in user may see. The app layout keeps them current. */
export const activeAlerts = signal<readonly Alert[]>([]);

/** In a handover, the new alert is raised a moment before the old one ends. */
export function withoutTakenOver(alerts: readonly Alert[]): readonly Alert[] {
  const followed = new Set(alerts.map(({ follows }) => follows));
  return alerts.filter(({ id }) => !followed.has(id));
}

/** Exercises and tests are counted only while no actual alert is active, so that they never inflate the number. */
export const activeAlertCount = computed(() => {
  const actual = activeAlerts.value.filter(({ status }) => status === 'Actual').length;
  return { count: actual > 0 ? actual : activeAlerts.value.length, isActual: actual > 0 };
});
