/**
 * Timers of a rate rule with `sends_changes`. Its rate changes whenever a step leaves the window, and holds in between,
 * so that durations and repeats elapse as they do for a threshold. A metric's `lasting` is the time up to which it has
 * been evaluated, by both clocks.
 */
import type { RuleTransition } from '../state/reading-evaluation.ts';
import type { ConditionRuleState } from '../kinds/rule-state.ts';
import { MAX_REORDER_DELAY_S } from '../state/reorder-buffer.ts';
import { applyHeldMeasure, nextRuleTimer, type ReadingWatermarkFn, type RuleTimer } from './timers.ts';
import type { DeviceRule, RateRule } from '../rules/rule.ts';
import { ownProperty, type MetricHysteresisState, type RetainedReading } from '../state/hysteresis.ts';
import { measureSteps, windowUsOf } from '../kinds/rate-measure.ts';
import { withNewest, type RateSample } from '../kinds/rate-samples.ts';
import { toLimitCheck } from '../kinds/rate.ts';

export type SteppedRateRule = RateRule & { readonly sends_changes: true };

export interface StepTimer extends RuleTimer {
  readonly metric: string;
}

interface SteppedSeries {
  readonly samples: readonly RateSample[];
  readonly newest: RateSample;
  readonly known: MetricHysteresisState;
  readonly lasting: RetainedReading;
}

interface StepEvaluation {
  readonly state: ConditionRuleState;
  readonly transitions: readonly RuleTransition[];
}

export function isSteppedRate(rule: DeviceRule): rule is SteppedRateRule {
  return rule.kind === 'rate' && rule.sends_changes === true;
}

/**
 * The timer that is due first.
 * @param reached repeats that were missed before this time are skipped, not made up for
 */
export function nextStepTimer(
  rule: SteppedRateRule,
  device: string,
  state: ConditionRuleState,
  reached?: ReadingWatermarkFn,
): StepTimer | undefined {
  const timers = rule.scope.metrics.flatMap((metric) => timerOfMetric(rule, device, state, metric, reached) ?? []);
  return timers.sort((a, b) => a.dueUs - b.dueUs)[0];
}

/** Fires the timers of a metric before the time of its next reading, which shows that nothing changed meanwhile. */
export function fireStepTimersBefore(
  rule: SteppedRateRule,
  before: ConditionRuleState,
  { device, metric, timeUs }: { readonly device: string; readonly metric: string; readonly timeUs: number },
): StepEvaluation {
  let state = before;
  const transitions: RuleTransition[] = [];
  for (;;) {
    const timer = timerOfMetric(rule, device, state, metric, () => timeUs);
    if (timer === undefined || timer.atUs >= timeUs) return { state, transitions };
    const fired = fireStepTimer(rule, device, state, timer);
    state = fired.state;
    transitions.push(...fired.transitions);
  }
}

export function fireStepTimer(
  rule: SteppedRateRule,
  device: string,
  before: ConditionRuleState,
  { metric, atUs }: StepTimer,
): StepEvaluation {
  const series = seriesOf(before, metric);
  if (series === undefined) return { state: before, transitions: [] };
  const [timeUs, value] = series.newest;
  const rate = measureSteps(rule, series.samples, atUs);
  const measured = toLimitCheck(rule, rate, { device, metric, timeUs, value }, atUs);
  const lasting = { timeUs: atUs, countsUs: logTimeUs(series.lasting, atUs), value };
  const { state, transition } = applyHeldMeasure(rule, device, before, measured, lasting);
  return { state, transitions: transition === undefined ? [] : [transition] };
}

function timerOfMetric(
  rule: SteppedRateRule,
  device: string,
  state: ConditionRuleState,
  metric: string,
  reached: ReadingWatermarkFn = () => -Infinity,
): StepTimer | undefined {
  const series = seriesOf(state, metric);
  if (series === undefined) return undefined;
  const { samples, known, lasting } = series;
  const overUs = windowUsOf(rule);
  const stepUs = (samples.find(([timeUs]) => timeUs + overUs > lasting.timeUs)?.[0] ?? Infinity) + overUs;
  const held = nextRuleTimer(
    rule,
    device,
    { ...state, metrics: { [metric]: { ...known, lasting } } },
    (last) => Math.min(reached(last), stepUs),
    [metric],
  );
  // A time that has been evaluated recurs while another metric keeps the alert active.
  const atUs = held !== undefined && held.atUs > lasting.timeUs ? Math.min(held.atUs, stepUs) : stepUs;
  if (atUs === Infinity) return undefined;
  // `countsUs` allows for the reorder buffer, but not for readings that the rule accepts later still.
  const waitUs = Math.round(Math.max(0, rule.lateness_s - MAX_REORDER_DELAY_S) * 1e6);
  return { metric, atUs, dueUs: logTimeUs(lasting, atUs) + waitUs };
}

const logTimeUs = ({ timeUs, countsUs }: RetainedReading, atUs: number): number => countsUs + atUs - timeUs;

function seriesOf(state: ConditionRuleState, metric: string): SteppedSeries | undefined {
  if (state.kind !== 'rate') return undefined;
  const known = ownProperty(state.metrics, metric);
  const samples = withNewest(ownProperty(state.samples, metric) ?? [], ownProperty(state.newest ?? {}, metric));
  const newest = samples.at(-1);
  if (known === undefined || newest === undefined) return undefined;
  // A reading that was evaluated without `sends_changes` has left no arrival time.
  const [timeUs, value] = newest;
  return { samples, newest, known, lasting: known.lasting ?? { timeUs, countsUs: timeUs, value } };
}
