import type { SkippedReadingRecorder } from '../../sensor-health/skipped-readings.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { DEVIATION_METRIC_KEY } from '../kinds/deviation.ts';
import { withReadingGaps } from '../late/reading-gaps.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import type { DeviceRule, ThresholdRule, FormulaRule } from '../rules/rule.ts';
import { alignAxes, needsAxisAlignment } from '../signal/align-axes.ts';
import { clampLastReadingTimes } from '../evaluation/clock-correction.ts';
import { evaluateRecordReading, recordAlertedPeriods, type DevicePastAlert } from './evaluate-record.ts';
import { fireTimersUntil } from '../evaluation/evaluate-timer.ts';
import { evaluateReadingRange } from '../evaluation/evaluate.ts';
import { acceptsReadingAge, type ReadingStaleness } from '../state/reading-age.ts';
import { ReadingColumns } from '../state/reading-columns.ts';
import { POSITION_METRIC, type RuleTransition } from '../state/reading-evaluation.ts';
import type { RuleStateRecord } from './rule-state-store.ts';
import type { EvaluationContext, RuleEvaluation, RuleState } from '../kinds/rule-state.ts';
import { ARRIVAL_GRACE_US } from '../evaluation/timers.ts';

export interface TransitionWithReadingIndex {
  readonly rule: DeviceRule;
  readonly transition: RuleTransition;
  /** Rank of the causing reading in its message, by time and then by position. */
  readonly index: number;
  /** Ordinal among the transitions of one reading, rule and device. */
  readonly place: number;
}

export interface MessageEvaluationContext extends EvaluationContext {
  readonly reachedUs: number;
  /** Returns undefined for a time that is recent enough for every rule. */
  readonly ageOf: (timeUs: number) => ReadingStaleness | undefined;
  readonly skips: SkippedReadingRecorder | undefined;
  /** Receives the past alerts that late readings reveal. */
  readonly past: DevicePastAlert[];
}

/**
 * Evaluates one rule over one message. Live readings are evaluated in ranges; a reading that is late, out of order or
 * has to be buffered is evaluated on its own. Updates the record's pending axes and late-reading state.
 */
export function evaluateMessage(
  rule: Exclude<DeviceRule, FormulaRule>,
  record: RuleStateRecord,
  before: RuleState,
  message: ReadingColumns,
  context: MessageEvaluationContext,
): { readonly state: RuleState; readonly transitions: readonly TransitionWithReadingIndex[] | undefined } {
  const { reachedUs, ageOf, skips, past } = context;
  const isAligned = needsAxisAlignment(rule);
  let given: ReadingColumns;
  if (isAligned) {
    const evaluatedUs =
      (before.kind === 'deviation' ? before.metrics[DEVIATION_METRIC_KEY]?.newestUs : undefined) ?? -Infinity;
    const aligned = alignAxes(rule, record.axes, message, { evaluatedUs, reachedUs, ageOf, skips });
    given = aligned.readings;
    record.axes = aligned.pending;
  } else {
    given = selectReadings(rule, message);
    record.axes = undefined;
  }
  const converted = convertReadings(rule, given);
  const input = converted && { given, converted };
  if (before.kind === 'threshold' && isUnbufferedThresholdAlert(rule) && converted && converted.newestUs <= reachedUs)
    record.late = withReadingGaps(record.late, before, converted);
  const { length, timesUs, ranks } = given;
  // Readings from this index on are dated after their envelope.
  let aheadFrom = length;
  while (aheadFrom > 0 && (timesUs[aheadFrom - 1] ?? 0) > reachedUs) aheadFrom -= 1;

  let state = before;
  let beforeAhead: RuleState | undefined;
  let transitions: TransitionWithReadingIndex[] | undefined;
  for (let next = 0; next < length;) {
    if (next === aheadFrom) beforeAhead = state;
    // Alignment has already dropped the readings that are too old.
    const age = isAligned ? undefined : ageOf(timesUs[next] ?? 0);
    if (age !== undefined && !acceptsReadingAge(rule, age)) {
      skips?.skip(rule.id, 'late', given.metricAt(next));
      next += 1;
      continue;
    }
    const isLive = input !== undefined && age?.isLate !== true && record.late?.catchUp === undefined;
    const mayHaveTimer = next === 0 ? record.timerUs !== Infinity : hasDelays(rule);
    if (
      isLive &&
      mayHaveTimer &&
      isUnbufferedThresholdAlert(rule) &&
      next < aheadFrom &&
      followsHeldValue(input.converted, next)
    ) {
      const fired = fireTimersUntil(rule, given.device, state, (timesUs[next] ?? 0) - ARRIVAL_GRACE_US);
      const held = recordAlertedPeriods(rule, record, state, fired, past);
      state = held.state;
      if (held.transitions.length > 0) appendTransitions((transitions ??= []), rule, held, ranks[next - 1] ?? 0);
    }
    const range = isLive
      ? evaluateReadingRange(rule, state, input, next, rangeEnd(rule, input.converted, next, aheadFrom), context)
      : undefined;
    const evaluation =
      range === undefined
        ? evaluateRecordReading(
            rule,
            record,
            state,
            age === undefined ? given.at(next) : { ...given.at(next), age },
            context,
          )
        : recordAlertedPeriods(rule, record, state, range, past);
    state = evaluation.state;
    next = range?.next ?? next + 1;
    if (evaluation.transitions.length > 0)
      appendTransitions((transitions ??= []), rule, evaluation, ranks[next - 1] ?? 0);
  }
  if (beforeAhead !== undefined && beforeAhead.kind !== 'absence' && state.kind !== 'absence') {
    state = clampLastReadingTimes(state, reachedUs, beforeAhead);
  }
  return { state, transitions };
}

/** A timer shares its index with a reading, and the alert log would take a second transition in one place for a replay. */
export function appendTransitions(
  all: TransitionWithReadingIndex[],
  rule: DeviceRule,
  { transitions }: RuleEvaluation,
  index: number,
): void {
  const last = all.at(-1);
  const first = last?.index === index ? last.place + 1 : 0;
  for (const { transition, place } of transitions) all.push({ rule, transition, index, place: first + place });
}

const isUnbufferedThresholdAlert = (rule: DeviceRule): rule is ThresholdRule =>
  rule.kind === 'threshold' && rule.lateness_s === 0 && rule.emits === 'alert';

const hasDelays = (rule: DeviceRule): boolean =>
  isUnbufferedThresholdAlert(rule) && (rule.duration_s > 0 || rule.clear_after_s > 0);

/**
 * Whether the reading starts its message or ends a gap in it. If it arrived together with its predecessor, no timer has
 * run in between, so `duration_s` or `clear_after_s` may have elapsed unnoticed.
 */
function followsHeldValue({ timesUs }: ReadingColumns, index: number): boolean {
  return index === 0 || (timesUs[index] ?? 0) - (timesUs[index - 1] ?? 0) > ARRIVAL_GRACE_US;
}

function rangeEnd(rule: DeviceRule, readings: ReadingColumns, from: number, aheadFrom: number): number {
  if (from >= aheadFrom) return readings.length;
  if (!hasDelays(rule)) return aheadFrom;
  let end = from + 1;
  while (end < aheadFrom && !followsHeldValue(readings, end)) end += 1;
  return end;
}

const POSITIONS = [POSITION_METRIC];
const selected = new ReadingColumns();
const scaled = new ReadingColumns();

/** The readings of the rule's metrics. Valid until the next call. */
function selectReadings(rule: Exclude<DeviceRule, FormulaRule>, message: ReadingColumns): ReadingColumns {
  const wanted = rule.kind === 'geofence' ? POSITIONS : rule.scope.metrics;
  const isWanted = message.metrics.map((metric) => wanted.includes(metric));
  if (!isWanted.includes(false)) return message;
  const { length, metricIds, timesUs, values, ranks } = message;
  selected.reset(message);
  for (let index = 0; index < length; index += 1) {
    const id = metricIds[index] ?? 0;
    if (isWanted[id] === true) selected.push(id, timesUs[index] ?? 0, values[index] ?? 0, ranks[index] ?? 0);
  }
  return selected;
}

/** The readings in the rule's unit, valid until the next call. Undefined if one of them cannot be converted. */
function convertReadings(rule: DeviceRule, given: ReadingColumns): ReadingColumns | undefined {
  const to = ruleUnitOf(rule);
  if (to === undefined) return given;
  const { length, metricIds, timesUs, values } = given;
  const converters = given.units.map((unit) => ((unit ?? to) === to ? null : converterBetween(unit ?? to, to)));
  if (converters.every((converter) => converter === null)) return given;
  scaled.reset(given);
  for (let index = 0; index < length; index += 1) {
    const id = metricIds[index] ?? 0;
    const converter = converters[id];
    if (converter === undefined) return undefined;
    const value = values[index] ?? 0;
    scaled.push(id, timesUs[index] ?? 0, converter === null ? value : converter.convert(value));
  }
  return scaled;
}
