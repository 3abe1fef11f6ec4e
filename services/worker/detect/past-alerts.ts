import type { PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { alertIdOf } from '../../../core/alerts/alert.ts';
import { asContinuation, type PausedAlert } from '../../../core/alerts/continuation.ts';
import { linkTo } from '../../../core/alerts/incident.ts';
import type { DevicePastAlert } from '../../../core/detection/engine/rule-evaluator.ts';
import { toAlertTransition } from './shard-detector.ts';

/** The id depends only on the readings, so an excursion that is found twice yields the same alert. */
export function toPastAlertEntry(found: DevicePastAlert, device: DeviceRecord, decidedUs: number): PastAlertEntry {
  const { rule, raised, cleared } = found;
  const id = alertIdOf(rule.id, device.id, `past:${raised.atUs}`);
  const identity = { alert_id: id, incident: id, decided_us: decidedUs };
  return [
    { ...toAlertTransition(rule, device, raised), ...identity, version: 1 },
    { ...toAlertTransition(rule, device, cleared), ...identity, version: 2 },
  ];
}

export const followsMaintenance = ({ raised }: DevicePastAlert): boolean => raised.pausedUs !== undefined;

/**
 * Links a past alert to the alert that maintenance cancelled. Nobody waits for the all-clear of one that an operator
 * cancelled before the maintenance, so that recovery yields no entry.
 */
export function afterMaintenance(
  found: DevicePastAlert,
  entry: PastAlertEntry,
  paused: PausedAlert | undefined,
): PastAlertEntry | undefined {
  if (found.cleared.pausedUs !== undefined) return paused && toRecoveryEntry(entry, paused);
  const link = paused && linkTo(paused);
  return [
    { ...entry[0], ...link },
    { ...entry[1], ...link },
  ];
}

/** The past alert of a recovery during maintenance. It starts as the cancelled alert ended, and so takes the same routes. */
function toRecoveryEntry([raised, cleared]: PastAlertEntry, paused: PausedAlert): PastAlertEntry {
  const { severity, evidence } = paused;
  return [
    asContinuation({ ...raised, severity, evidence }, paused, raised.decided_us, true),
    asContinuation({ ...cleared, severity }, paused, raised.decided_us, true),
  ];
}
