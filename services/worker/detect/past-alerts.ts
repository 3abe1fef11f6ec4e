import type { PastAlertEntry } from '../../../contracts/redis/past-alert.ts';
import type { DeviceRecord } from '../../../contracts/redis/registry.ts';
import { alertIdOf } from '../../../core/alerts/alert.ts';
import type { FoundPastAlert } from '../../../core/detection/engine/rule-states.ts';
import { describe } from './shard-detector.ts';

/** The id depends only on the readings, so the same excursion is the same alert whenever it is found. */
export function toPastAlertEntry(found: FoundPastAlert, device: DeviceRecord, decidedUs: number): PastAlertEntry {
  const { rule, raised, cleared } = found;
  const identity = { alert_id: alertIdOf(rule.id, device.id, `past:${raised.atUs}`), decided_us: decidedUs };
  return [
    { ...describe(rule, device, raised), ...identity, version: 1 },
    { ...describe(rule, device, cleared), ...identity, version: 2 },
  ];
}
