import { computed, signal } from '@preact/signals';
import type { AlertMessage } from '../../clients/js/src/index.ts';
import type { Alert } from '../../contracts/api/alerts.ts';
import { alertsApi } from '../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../api/api.ts';
import { serverNowMs } from '../api/clock.ts';
import { coversFrame, openOutageOf, toActiveCause } from './causes.ts';

export const MAX_ACTIVE_ALERTS = 200;
const RELOAD_INTERVAL_MS = 30_000;
/** The stream does not say that an outage has opened or was acknowledged, or that a recurrence has settled. */
const GROUP_INTERVAL_MS = 5000;
/** By then, the list has been reloaded and shows whether a silent device belongs to an outage. */
const MEMBERSHIP_WAIT_MS = 7000;

export async function loadActiveCauses(abort: AbortSignal): Promise<readonly Alert[]> {
  const listedAt = new Date(serverNowMs()).toISOString();
  const query = { state: 'active', group: 'cause', limit: MAX_ACTIVE_ALERTS } as const;
  const { items } = await callApi(alertsApi.list, { query, signal: abort });
  return items.map((alert) => toActiveCause(alert, listedAt));
}

export const causesIntervalMs = (causes: readonly Alert[] = []): number =>
  causes.some((each) => each.concern === 'silence' || each.recurrence) ? GROUP_INTERVAL_MS : RELOAD_INTERVAL_MS;

/** The active causes that the signed-in user may see. The app layout keeps them current. */
export const activeAlerts = signal<readonly Alert[]>([]);

/** An outage or a recurrence outlasts its alerts. While a later crossing is active, only the list shows that. */
export const isCauseOpen = (alert: Alert): boolean =>
  alert.state === 'active' ||
  openOutageOf(alert) !== undefined ||
  (alert.recurrence !== undefined && activeAlerts.value.some(({ recurrence }) => recurrence === alert.recurrence));

/** Calls `announce` unless the raised alert only adds to an outage or a recurrence that is listed already. */
export function ifNewCause(frame: AlertMessage, announce: () => void): void {
  const causes = activeAlerts.peek();
  const isOwnCause = () => activeAlerts.peek().some(({ id, outage }) => id === frame.alert_id && outage === undefined);
  if (frame.rule_kind === 'absence' && causes.some(({ outage }) => outage !== undefined)) {
    setTimeout(() => isOwnCause() && announce(), MEMBERSHIP_WAIT_MS);
  } else if (!causes.some((cause) => coversFrame(cause, frame))) announce();
}

/** Exercises and tests are counted only while no actual alert is active, so that they never inflate the number. */
export const activeAlertCount = computed(() => {
  const actual = activeAlerts.value.filter(({ status }) => status === 'Actual').length;
  return { count: actual > 0 ? actual : activeAlerts.value.length, isActual: actual > 0 };
});
