/** A limit on consumption needs the meter's past readings. They come from another limit or the registry, and follow a deletion. */
import { toMeterSamples, withoutVoided } from '../../records/meter-total.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { displayIn } from '../../telemetry/value-unit.ts';
import { inRuleUnit } from '../evaluation/change-unit.ts';
import { evaluateRule } from '../evaluation/evaluate.ts';
import { windowUsOf } from '../kinds/rate-measure.ts';
import type { RateSample } from '../kinds/rate-samples.ts';
import { initialRuleState, isSameRuleState, stateOfKind, type RuleState } from '../kinds/rule-state.ts';
import { isLimit } from '../rules/exceptions.ts';
import { isConsumptionRule } from '../rules/rule-kinds.ts';
import type { ConsumptionRule } from '../rules/rule.ts';
import type { HeldValue } from '../series/series-store.ts';
import { ownProperty } from '../state/hysteresis.ts';
import { commit, type CommitContext } from './commit.ts';
import { recordAlertedPeriods } from './evaluate-record.ts';
import type { RuleTargetDevice } from './rule-index.ts';
import { withEvidence } from './take-over-alert.ts';
import type { TimerCausedTransition } from './timer-caused-transition.ts';

type LastReading = Pick<HeldValue, 'metric' | 'timeUs' | 'value' | 'unit'>;

/** Call before the states of replaced limits are reset, and before deleted values are forgotten. */
export function continueMeters(context: CommitContext, values: readonly HeldValue[]): void {
  const { target, rules } = context;
  // Detection holds no values of a device that was disabled.
  const stored = (target.recent ?? []).flatMap(({ metric, readings }) => {
    const [timeUs, value = 0] = readings.at(-1) ?? [];
    const isNeeded = timeUs !== undefined && !values.some((held) => held.metric === metric);
    return isNeeded ? { metric, timeUs, value, unit: target.metrics?.get(metric) ?? undefined } : [];
  });
  for (const last of [...values, ...stored]) {
    for (const rule of rules.rulesFor(last.metric, target).filter(isConsumptionRule))
      continueMeter(context, rule, last);
  }
}

function continueMeter({ tracker, target }: CommitContext, rule: ConsumptionRule, last: LastReading): void {
  const { device, voided = [] } = target;
  const { metric } = last;
  const record = tracker.store.getOrCreate(rule.id, device);
  const before = stateOfKind(rule, record.state ?? initialRuleState(rule, record.isRaisedWithoutState));
  if (before.kind !== 'rate') return;
  const states = [before, ...tracker.store.recordsOf(device).map(({ state }) => state)];
  const known = samplesIn(rule.unit, states, last);
  const extended = withRecentReadings(rule, known, last, target);
  const ranges = voided.filter((range) => range.metric === metric);
  const samples = withoutVoided(extended?.samples ?? known, ranges);
  if (samples === ownProperty(before.samples, metric) && before.unit === rule.unit) return;
  const newest = samples.at(-1);
  const converted = inRuleUnit(rule, before, last.unit);
  const state = {
    ...converted,
    metrics: { [metric]: { newestUs: last.timeUs }, ...converted.metrics },
    samples: { [metric]: samples },
    newest: samples === extended?.samples ? extended.newest : newest && { [metric]: newest },
  };
  if (!isSameRuleState(state, before)) tracker.save(record, rule, state);
}

/** The counter's samples in the first state that has some, or else its last reading. */
function samplesIn(unit: string | undefined, states: readonly (RuleState | undefined)[], last: LastReading) {
  const inUnit = (samples: readonly RateSample[], from = last.unit, to = unit ?? last.unit): readonly RateSample[] => {
    if (from === undefined || from === to) return samples;
    const scale = converterBetween(from, to ?? from)?.scale;
    return scale ? samples.map(([atUs, value, us = 0, fallen = 0]) => [atUs, scale(value), us, scale(fallen)]) : [];
  };
  for (const state of states) {
    if (state?.kind !== 'rate') continue;
    const samples = ownProperty(state.samples, last.metric) ?? [];
    // Only a counter's samples have totals.
    if (samples[0]?.[3] !== undefined) return inUnit(samples, state.unit);
  }
  return inUnit([[last.timeUs, last.value, 0, 0]]);
}

/** Counts again from the stored readings that precede the samples. Undefined if the window needs none. */
function withRecentReadings(
  rule: ConsumptionRule,
  known: readonly RateSample[],
  last: LastReading,
  { recent }: RuleTargetDevice,
) {
  const firstUs = known[0]?.[0] ?? -Infinity;
  const stored = recent?.find(({ metric }) => metric === last.metric)?.readings ?? [];
  const earlier = stored.filter(([timeUs]) => timeUs < firstUs);
  if (earlier.length === 0 || firstUs <= last.timeUs - windowUsOf(rule)) return undefined;
  const { scale } = displayIn(last.unit ?? null, rule.unit);
  const readings = [
    ...earlier.map(([timeUs, value]) => ({ timeUs, value: scale(value) })),
    ...known.map(([timeUs, value]) => ({ timeUs, value })),
  ];
  return toMeterSamples(readings, last.metric);
}

/**
 * Lets the limit on consumption that now watches a meter take over the alert of the one that it has replaced, if the last
 * reading is beyond it too. Returns that raise, if any, and the cancellation with its true reason.
 */
export function handOverMeter(
  context: CommitContext,
  cancelled: TimerCausedTransition,
  values: readonly HeldValue[],
): readonly TimerCausedTransition[] {
  const { tracker, target, rules, nowUs } = context;
  const { device, rule: old } = cancelled;
  const held = values.find(({ metric }) => isConsumptionRule(old) && old.scope.metrics.includes(metric));
  const rule = held && rules.rulesFor(held.metric, target).filter(isConsumptionRule).find(isLimit);
  const record = rule && tracker.store.getOrCreate(rule.id, device);
  if (held === undefined || rule === undefined || record?.state?.kind !== 'rate' || record.state.raised)
    return [cancelled];
  const { metric, timeUs, value, unit } = held;
  const surroundings = { arrivedUs: nowUs, areaOf: () => undefined, target };
  const evaluation = evaluateRule(
    { ...rule, duration_s: 0 },
    { ...record.state, metrics: {} },
    { device, metric, timeUs, value, unit },
    surroundings,
  );
  const raises = commit(context, record, rule, recordAlertedPeriods(rule, record, evaluation, tracker.past));
  if (raises.length === 0) return [withEvidence(cancelled, {}, 'limits_changed')];
  return [
    ...raises.map((raise) => withEvidence({ rule, device, ...raise, dueUs: nowUs }, { replaces: old.id })),
    withEvidence(cancelled, { replaced_by: rule.id }, 'replaced'),
  ];
}
