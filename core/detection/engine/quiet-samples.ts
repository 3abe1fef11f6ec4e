/**
 * Samples of a device that is quiet. They change the averages that a deviation rule compares with and nothing else, so that a pack
 * of them needs one new state, and not one for each reading. What this leaves over is evaluated reading by reading, and comes to
 * the same.
 */
import { canGoOn, largestAmplitude, magnitudeOf, takeSample, type BaselineDraft } from '../signal/baseline.ts';
import { MAX_VALUE, DEVIATION_MEASURE, type DeviationState } from '../kinds/deviation.ts';
import type { RuleState } from './evaluate.ts';
import { ownProperty, limitSideOf, type MetricState } from '../kinds/hysteresis.ts';
import { draftInput, keepInput, takeInput, type InputDraft, type InputState } from '../signal/input-conditioning.ts';
import type { ArrivedReading } from './arrived-reading.ts';
import type { DeviationRule, DeviceRule } from '../rules/rule.ts';
import { ruleUnitOf, type StateUnit } from '../rules/rule-unit.ts';

export interface Passed {
  readonly state: RuleState;
  /** So many of the readings are evaluated. */
  readonly readings: number;
}

type QuietState = DeviationState &
  StateUnit & { readonly baseline: BaselineDraft; readonly watermarkUs?: number | undefined };

/** What changes with each sample. */
interface Draft {
  readonly inputs: readonly InputDraft[];
  readonly baseline: BaselineDraft;
  newestUs: number;
  withinSinceUs: number | undefined;
}

/**
 * @param readings  of one device, in the order of their times
 * @param reachedUs later ones are ahead of their envelope
 * @returns undefined when not even the first of them is quiet
 */
export function passQuietSamples(
  rule: DeviceRule,
  before: RuleState,
  readings: readonly ArrivedReading[],
  reachedUs: number,
): Passed | undefined {
  if (rule.kind !== 'deviation' || !isSimple(rule) || !isQuiet(rule, before)) return undefined;
  let draft = draftOf(rule, before);
  if (draft === undefined) return undefined;
  const axes = rule.scope.metrics.length;
  let passed = 0;
  while (isNextSample(rule, draft, readings, passed, reachedUs)) {
    if (!takeQuietly(rule, draft, readings, passed)) {
      if (passed === 0) return undefined;
      // It has changed the draft: once more, and no further than to the last quiet one.
      draft = draftOf(rule, before) ?? draft;
      for (let at = 0; at < passed; at += axes) takeQuietly(rule, draft, readings, at);
      break;
    }
    passed += axes;
  }
  return passed === 0 ? undefined : { state: keep(rule, before, draft), readings: passed };
}

/** What else a rule may ask for needs a state for each reading. */
function isSimple({ lateness_s: latenessS, levels, flapping }: DeviationRule): boolean {
  return latenessS === 0 && levels.length === 0 && flapping === undefined;
}

function isQuiet(rule: DeviationRule, state: RuleState): state is QuietState {
  return (
    state.kind === 'deviation' &&
    !state.raised &&
    state.burst === undefined &&
    state.gathered === undefined &&
    state.waiting === undefined &&
    state.baseline !== undefined &&
    state.unit === ruleUnitOf(rule)
  );
}

function draftOf({ scope }: DeviationRule, { metrics, inputs, baseline }: QuietState): Draft | undefined {
  const known = ownProperty(metrics, DEVIATION_MEASURE);
  if (known === undefined) return undefined;
  const drafts: InputDraft[] = [];
  for (const metric of scope.metrics) {
    const input = ownProperty(inputs, metric);
    if (input === undefined) return undefined;
    drafts.push(draftInput(input));
  }
  const { newestUs, withinSinceUs } = known;
  return { inputs: drafts, baseline: { ...baseline }, newestUs, withinSinceUs };
}

/** Whether readings of all metrics and one time follow, as they were measured together. */
function isNextSample(
  rule: DeviationRule,
  { newestUs, baseline }: Draft,
  readings: readonly ArrivedReading[],
  from: number,
  reachedUs: number,
): boolean {
  const { metrics } = rule.scope;
  const timeUs = readings[from]?.timeUs;
  if (timeUs === undefined || timeUs <= newestUs || timeUs <= baseline.atUs || timeUs > reachedUs) return false;
  if (!canGoOn(rule, baseline, timeUs)) return false;
  const unit = ruleUnitOf(rule);
  for (let axis = 0; axis < metrics.length; axis += 1) {
    const reading = readings[from + axis];
    if (reading?.metric !== metrics[axis] || reading?.timeUs !== timeUs || reading.age !== undefined) return false;
    if (unit !== undefined && reading.unit !== undefined && reading.unit !== unit) return false;
  }
  return true;
}

/** Answers whether it was quiet. */
function takeQuietly(rule: DeviationRule, draft: Draft, readings: readonly ArrivedReading[], from: number): boolean {
  const { inputs, baseline } = draft;
  const timeUs = readings[from]?.timeUs ?? 0;
  const elapsedS = (timeUs - baseline.atUs) / 1e6;
  const conditioning = { largestStep: 2 * largestAmplitude(rule, baseline), highpass_hz: rule.highpass_hz };
  const outputOf = (axis: number): number => {
    const input = inputs[axis];
    const value = Math.max(-MAX_VALUE, Math.min(MAX_VALUE, readings[from + axis]?.value ?? 0));
    return input === undefined ? 0 : takeInput(conditioning, input, value, elapsedS);
  };
  const amplitude = magnitudeOf(inputs.length, outputOf);
  const value = takeSample(rule, baseline, amplitude, timeUs);
  draft.newestUs = timeUs;
  if (value === undefined) draft.withinSinceUs = undefined;
  else if (limitSideOf(rule, value) === 'within') draft.withinSinceUs = Math.min(draft.withinSinceUs ?? timeUs, timeUs);
  else return false;
  return true;
}

function keep(rule: DeviationRule, before: QuietState, draft: Draft): DeviationState {
  const { newestUs, withinSinceUs, baseline } = draft;
  const judged: MetricState = withinSinceUs === undefined ? { newestUs } : { newestUs, withinSinceUs };
  const inputs: Record<string, InputState> = {};
  for (const [axis, metric] of rule.scope.metrics.entries()) {
    const input = draft.inputs[axis];
    if (input !== undefined) inputs[metric] = keepInput(input);
  }
  const metrics: Record<string, MetricState> = { ...before.metrics };
  metrics[DEVIATION_MEASURE] = judged;
  const { watermarkUs, unit } = before;
  const state: { -readonly [Member in keyof QuietState]: QuietState[Member] } = {
    kind: 'deviation',
    raised: false,
    metrics,
    inputs,
    baseline,
  };
  if (watermarkUs !== undefined) state.watermarkUs = watermarkUs;
  if (unit !== undefined) state.unit = unit;
  return state;
}
