/**
 * Values far from the limits of a threshold rule, on a device that is quiet. All that is left of them is when the newest came and
 * since when all is well, so that a pack of them needs one new state, and not one for each reading.
 */
import type { ArrivedReading } from './arrived-reading.ts';
import type { RuleState } from './evaluate.ts';
import { ownProperty, limitSideOf, type MetricState } from '../kinds/hysteresis.ts';
import type { DeviceRule, ThresholdRule } from '../rules/rule.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';

export interface Passed {
  readonly state: RuleState;
  /** Place of the first reading that is not evaluated. */
  readonly next: number;
}

/**
 * @param readings  of one device, in the order of their times
 * @param from      place of the first one that counts
 * @param reachedUs later ones are ahead of their envelope
 * @returns undefined when the first of them is not quiet
 */
export function passQuietValues(
  rule: DeviceRule,
  before: RuleState,
  readings: readonly ArrivedReading[],
  from: number,
  reachedUs: number,
): Passed | undefined {
  if (rule.kind !== 'threshold' || !isSimple(rule) || !isQuiet(rule, before)) return undefined;
  const { metrics } = rule.scope;
  const unit = ruleUnitOf(rule);
  const judged: (MetricState | undefined)[] = metrics.map((metric) => ownProperty(before.metrics, metric));
  let place = from;
  let isChanged = false;
  for (; place < readings.length; place += 1) {
    const reading = readings[place];
    if (reading === undefined) break;
    const metric = metrics.indexOf(reading.metric);
    if (metric < 0) continue;
    const { timeUs, value } = reading;
    if (reading.age !== undefined || timeUs > reachedUs) break;
    if (unit !== undefined && reading.unit !== undefined && reading.unit !== unit) break;
    const known = judged[metric];
    if (known !== undefined && timeUs <= known.newestUs) break;
    const side = limitSideOf(rule, value);
    if (side === 'beyond') break;
    const sinceUs = side === 'within' ? Math.min(known?.withinSinceUs ?? timeUs, timeUs) : undefined;
    judged[metric] = sinceUs === undefined ? { newestUs: timeUs } : { newestUs: timeUs, withinSinceUs: sinceUs };
    isChanged = true;
  }
  if (place === from) return undefined;
  return { state: isChanged ? keep(rule, before, judged) : before, next: place };
}

/** What else a rule may ask for needs a state for each reading. */
function isSimple({ lateness_s: latenessS, levels, flapping }: ThresholdRule): boolean {
  return latenessS === 0 && levels.length === 0 && flapping === undefined;
}

type QuietState = Extract<RuleState, { readonly kind: 'threshold' }>;

function isQuiet(rule: ThresholdRule, state: RuleState): state is QuietState {
  return state.kind === 'threshold' && !state.raised && state.waiting === undefined && state.unit === ruleUnitOf(rule);
}

function keep(rule: ThresholdRule, before: QuietState, judged: readonly (MetricState | undefined)[]): QuietState {
  const metrics: Record<string, MetricState> = { ...before.metrics };
  const names = rule.scope.metrics;
  // A rule may name a metric twice: it is judged at its first place, which is the last to be taken here.
  for (let place = names.length - 1; place >= 0; place -= 1) {
    const [metric, state] = [names[place], judged[place]];
    if (metric !== undefined && state !== undefined) metrics[metric] = state;
  }
  const { watermarkUs, unit } = before;
  const state: { -readonly [Member in keyof QuietState]: QuietState[Member] } = {
    kind: 'threshold',
    raised: false,
    metrics,
  };
  if (watermarkUs !== undefined) state.watermarkUs = watermarkUs;
  if (unit !== undefined) state.unit = unit;
  return state;
}
