import type { PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { alertIdOf } from '../../../core/alerts/alert.ts';
import { asContinuation, type PausedAlert } from '../../../core/alerts/continuation.ts';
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

/** The past alert of a recovery during maintenance. It starts as the cancelled alert ended, and so takes the same routes. */
export function toRecoveryEntry([raised, cleared]: PastAlertEntry, paused: PausedAlert): PastAlertEntry {
  const { severity, evidence } = paused;
  return [
    asContinuation({ ...raised, severity, evidence }, paused, raised.decided_us, true),
    asContinuation({ ...cleared, severity }, paused, raised.decided_us, true),
  ];
}
