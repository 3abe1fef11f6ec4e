import type { StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { ruleMetricNamesOf } from './quorum-event.ts';

/** Keeps a group's statements short: each metric adds up to about 230 readings. */
const MAX_METRICS_PER_GROUP = 64;

export type AlertGroup = readonly StoredAlert[];

/** Splits alerts into batches, each of which is read and saved with shared SQL statements. */
export function groupAlerts(alerts: readonly StoredAlert[]): AlertGroup[] {
  const groups: StoredAlert[][] = [];
  let room = 0;
  for (const alert of alerts) {
    const metrics = Math.max(1, ruleMetricNamesOf(alert.rule).length);
    if (metrics > room) {
      groups.push([]);
      room = MAX_METRICS_PER_GROUP;
    }
    groups.at(-1)?.push(alert);
    room -= metrics;
  }
  return groups;
}

/**
 * Saves each group. A group that fails is repeated one alert at a time, so that an alert that keeps failing does not
 * block the others. Returns the errors of the alerts that failed alone.
 */
export async function saveGroups(
  groups: readonly AlertGroup[],
  save: (group: AlertGroup) => Promise<void>,
  stop?: AbortSignal,
): Promise<unknown[]> {
  const errors: unknown[] = [];
  for (const group of groups) {
    if (stop?.aborted === true) break;
    try {
      await save(group);
    } catch (error) {
      const singles = group.map((alert) => [alert]);
      errors.push(...(group.length === 1 ? [error] : await saveGroups(singles, save, stop)));
    }
  }
  return errors;
}
