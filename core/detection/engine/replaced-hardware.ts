/** What a removed sensor last measured says nothing about now. Its alerts stay until its replacement's readings end them. */
import { isDelayedEnvelope } from '../../telemetry/reading.ts';
import { kindOf } from '../kinds/condition-kinds.ts';
import { isCondition } from '../kinds/rule-state.ts';
import { withoutRuns } from '../state/end-runs.ts';
import type { RuleIndex, RuleTargetDevice } from './rule-index.ts';
import type { RuleStateTracker } from './rule-state-tracker.ts';
import type { SeriesMessage, SeriesStore } from '../series/series-store.ts';
import { filterReadings } from './select-readings.ts';

/** A gateway switches to the new sensor, and then registers its key. This is how long that may take. */
const KEY_REGISTRATION_US = 5_000_000;

/** A gateway signs the replaced sensor's queued readings with the new key. Only their times tell them from the new sensor's. */
export function withoutReplacedReadings<Message extends SeriesMessage>(
  message: Message,
  { isRelayed, replacedUs, hardwareSinceUs = 0 }: RuleTargetDevice,
): Message {
  const { readings, createdUs, receivedUs } = message;
  if (isRelayed !== true || replacedUs === undefined || receivedUs < replacedUs) return message;
  // By the gateway's clock, which the envelope shows unless it was delayed.
  const behindUs = isDelayedEnvelope(message) ? 0 : receivedUs - createdUs;
  const sinceUs = Math.max(replacedUs, hardwareSinceUs - KEY_REGISTRATION_US) - behindUs;
  if ((readings.timesUs[0] ?? sinceUs) >= sinceUs) return message;
  return { ...message, readings: filterReadings(readings, (_metric, timeUs) => timeUs >= sinceUs) };
}

/** The next time, by the log's clock, at which `forgetReplacedHardware` may find something new; Infinity if none. */
export function nextHardwareChangeUs({ replacedUs, hardwareSinceUs }: RuleTargetDevice, nowUs: number): number {
  return [replacedUs, hardwareSinceUs].find((atUs) => atUs !== undefined && atUs > nowUs) ?? Infinity;
}

/** Makes the device's values unknown if its last message came from hardware that had been replaced by `nowUs`. */
export function forgetReplacedHardware(
  tracker: RuleStateTracker,
  series: SeriesStore,
  { device, hardwareSinceUs, replacedUs = hardwareSinceUs }: RuleTargetDevice,
  rules: RuleIndex,
  nowUs: number,
): void {
  if (replacedUs === undefined || replacedUs > nowUs) return;
  const records = tracker.store.recordsOf(device);
  const arrivals = series.find(device)?.values.map(({ arrivedUs }) => arrivedUs) ?? [];
  for (const { state } of arrivals.length === 0 ? records : []) {
    if (!isCondition(state)) continue;
    for (const { lasting } of Object.values(state.metrics)) if (lasting) arrivals.push(lasting.countsUs);
  }
  // Until the new hardware has enrolled, every message is from the old one, also one that slipped in after the replacement.
  if (arrivals.length === 0 || Math.max(...arrivals) >= (hardwareSinceUs ?? Infinity)) return;
  series.forget(device);
  for (const record of records) {
    const { state } = record;
    const rule = rules.find(record.rule);
    if (rule === undefined || !isCondition(state)) continue;
    const ended = withoutRuns(kindOf(state).withoutHistory?.(state) ?? state);
    tracker.save(record, rule, { ...(kindOf(ended).withoutWaiting?.(ended) ?? ended), waiting: undefined });
  }
}
