/**
 * A rate rule compares a metric's change per second with its limits: see rate-measure.ts for the rate, and hysteresis.ts
 * for the state machine. An unknown rate neither raises nor clears. A reading that is not newer than the previous one of
 * its metric is ignored.
 */
import type { MeterChanges } from '../../records/meter-total.ts';
import type { ConditionEvaluation, LimitCheckResult, NumericReading } from '../state/reading-evaluation.ts';
import type { RateRule } from '../rules/rule.ts';
import { advanceHysteresis, isNewerReading, ownProperty, type HysteresisState } from '../state/hysteresis.ts';
import type { ConditionKind } from './condition-kind.ts';
import { advanceConsumption } from './rate-consumption.ts';
import { advanceCounter } from './rate-counter.ts';
import { measureSlope, measureSteps, windowUsOf, type MeasuredRate, type RateStep } from './rate-measure.ts';
import { earlierSamples, neededSamples, withNewest, withSample, withStep, type RateSample } from './rate-samples.ts';

export interface RateState extends HysteresisState {
  readonly kind: 'rate';
  /** Reference candidates by metric, oldest first: at most ten, 66 with `sends_changes` or 72 with `per`, unless `over_s` has grown. */
  readonly samples: Readonly<Record<string, readonly RateSample[]>>;
  /** The newest reading of each metric, whether or not it is in `samples`. Also a counter's possible dropouts. */
  readonly newest?: Readonly<Record<string, RateSample>> | undefined;
}

const withoutSamples = (state: RateState): RateState => ({ ...state, samples: {}, newest: undefined });

export const RATE: ConditionKind<RateRule, RateState> = {
  initialState: (raised) => ({ kind: 'rate', raised, metrics: {}, samples: {} }),
  inputsOf: (rule) => rule.scope.metrics,
  measureNamesOf: (rule) => rule.scope.metrics,
  limitsOf: (rule) => rule,
  evaluate: (rule, before, reading, { target }) => evaluateRate(rule, before, reading, target),
  evidenceOf: ({ per }) => (per === undefined ? {} : { per }),
  convertMeasure: (value, converter) => converter.scale(value),
  withoutHistory: withoutSamples,
  withoutTimes: withoutSamples,
};

export function evaluateRate(
  rule: RateRule,
  before: RateState,
  reading: NumericReading,
  changes?: MeterChanges,
): ConditionEvaluation<RateState> {
  if (!isNewerReading(before, reading)) return { state: before };
  const { samples, newest, rate } =
    rule.per === undefined ? advanceRate(rule, before, reading) : advanceConsumption(rule, before, reading, changes);
  const measured = toLimitCheck(rule, rate, reading, reading.timeUs);
  const state: RateState = {
    kind: 'rate',
    ...advanceHysteresis(rule, before, measured.measure, measured.names),
    samples: { ...before.samples, [reading.metric]: samples },
    newest,
  };
  return { state, measured };
}

function advanceRate(rule: RateRule, before: RateState, reading: NumericReading): RateStep {
  const { metric, timeUs, value } = reading;
  const overUs = windowUsOf(rule);
  const isStepped = rule.sends_changes === true;
  const { newest = {} } = before;
  const previous = ownProperty(newest, metric);
  const stored = ownProperty(before.samples, metric) ?? [];
  const needsPrevious = isStepped || timeUs - (previous?.[0] ?? timeUs) > overUs;
  const retained = earlierSamples(needsPrevious ? withNewest(stored, previous) : stored, timeUs);
  const counter = rule.counter === true ? advanceCounter(newest, retained, reading, overUs) : undefined;
  const sample = counter?.sample ?? ([timeUs, value] as const);
  const needed = neededSamples(counter?.samples ?? retained, timeUs, overUs);
  const samples = (isStepped ? withStep : withSample)(needed, sample, overUs);
  const rate = isStepped ? measureSteps(rule, samples, timeUs) : measureSlope(rule, needed, sample);
  return { samples, newest: counter?.newest ?? { ...newest, [metric]: sample }, rate };
}

/** @param newest the reading up to which the change was measured */
export function toLimitCheck(
  rule: RateRule,
  rate: MeasuredRate | undefined,
  newest: NumericReading,
  atUs: number,
): LimitCheckResult {
  const readings = (): readonly NumericReading[] => {
    const [timeUs, value] = rate?.from ?? [newest.timeUs, newest.value];
    return [{ ...newest, timeUs, value }, newest];
  };
  const measure = { metric: newest.metric, timeUs: atUs, value: rate?.perS };
  return { measure, names: rule.scope.metrics, readings, computedValue: rate?.perS };
}
