/** Tracks the minutes for which stations have sent readings that were too late to vote in an earthquake quorum. */
import { isEarthquakeRule } from '../../alerts/is-earthquake.ts';
import type { EnvelopeTimes } from '../../telemetry/reading.ts';
import { MINUTE_US } from '../../time/units.ts';
import { freshReadingCutoffUs } from '../state/reading-age.ts';
import type { ReadingColumns } from '../state/reading-columns.ts';
import { isDeviceInRuleScope, type RuleIndex, type RuleTargetDevice, type ScopedRule } from './rule-index.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { inputMetricsOf } from '../signal/geophone.ts';

/** An upload has moved on once it has added nothing to a minute for this long. */
export const SETTLE_MS = 10_000;
/** Limits the wait for other uploads, so that no device can hold back the others' minutes. */
const MAX_WAIT_MS = 120_000;
/** The readings of an earthquake extend this many minutes to either side of a trigger. */
const NEIGHBOURING_MINUTES = 2;
const MAX_RUN_MINUTES = 10;

export interface LateMinute {
  readonly device: string;
  /** Minutes since the Unix epoch, by the device's clock. */
  readonly minute: number;
  /** Log time of the last message with such readings, Unix milliseconds. */
  readonly arrivedMs: number;
}

export const earthquakeQuorumsOf = ({ quorums }: RuleIndex): readonly QuorumRule[] =>
  quorums.filter((rule) => rule.enabled && isEarthquakeRule(rule));

export const triggerRulesOf = (quorum: QuorumRule, rules: RuleIndex): readonly ScopedRule[] =>
  quorum.triggers.flatMap((id) => rules.find(id) ?? []).filter(({ enabled, emits }) => enabled && emits === 'trigger');

/** The minutes of a message's late readings that an earthquake's trigger rule reads. Undefined for a live message. */
export function lateMinutesOf(
  target: RuleTargetDevice,
  rules: RuleIndex,
  pack: EnvelopeTimes & { readonly readings: ReadingColumns },
): ReadonlySet<number> | undefined {
  const { readings } = pack;
  const cutoffUs = freshReadingCutoffUs(pack);
  if (readings.length === 0 || (readings.timesUs[0] ?? Infinity) >= cutoffUs) return undefined;
  const metrics = earthquakeQuorumsOf(rules)
    .flatMap((quorum) => triggerRulesOf(quorum, rules))
    .filter((rule) => isDeviceInRuleScope(rule, target))
    .flatMap(inputMetricsOf);
  const minutes = new Set<number>();
  for (let index = 0; index < readings.length && metrics.length > 0; index += 1) {
    const timeUs = readings.timesUs[index] ?? Infinity;
    if (timeUs < cutoffUs && metrics.includes(readings.metricAt(index))) minutes.add(Math.floor(timeUs / MINUTE_US));
  }
  return minutes;
}

/**
 * Selects what to examine next: consecutive minutes around the one that has waited longest.
 *
 * @param storedMs log time up to which all readings are stored
 */
export function selectSettledRun<T extends LateMinute>(pending: readonly T[], storedMs: number): readonly T[] {
  const busy = new Set<number>();
  for (const { minute, arrivedMs } of pending) {
    if (storedMs - arrivedMs >= SETTLE_MS) continue;
    for (let by = -NEIGHBOURING_MINUTES; by <= NEIGHBOURING_MINUTES; by += 1) busy.add(minute + by);
  }
  const due = pending
    .filter(({ minute, arrivedMs }) => !busy.has(minute) || storedMs - arrivedMs >= MAX_WAIT_MS)
    .sort((a, b) => a.arrivedMs - b.arrivedMs);
  const minutes = new Set(due.map(({ minute }) => minute));
  let first = due[0]?.minute ?? 0;
  while (minutes.has(first - 1)) first -= 1;
  let last = first;
  while (minutes.has(last + 1) && last + 1 - first < MAX_RUN_MINUTES) last += 1;
  return due.filter(({ minute }) => minute >= first && minute <= last);
}
