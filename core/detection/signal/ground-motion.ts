/** Runs a ground-motion monitor for each device that sends acceleration to a trigger rule of an earthquake quorum. */
import { isEarthquakeRule } from '../../alerts/earthquake.ts';
import { monitorSamples, startMonitor, type AxisSamples, type MonitorState } from '../../seismology/motion-monitor.ts';
import type { PickerSettings } from '../../seismology/motion-tracker.ts';
import type { MotionReport } from '../../seismology/motion.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { ArrivedReading } from '../engine/arrived-reading.ts';
import { isRuleActive } from '../rules/active-hours.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { isInScope, type RuleIndex, type RuleTarget } from '../engine/rule-index.ts';
import type { CausedTransition } from '../engine/rule-states.ts';

/** A motion report that is not attached to a transition of the same message. */
export interface RuleMotionReport {
  readonly rule: DeviceRule;
  readonly motion: MotionReport;
}

interface MonitoredRule {
  readonly rule: DeviceRule;
  readonly settings: PickerSettings;
  /** Factor to m/s² for a metric without a unit; undefined if nothing indicates that the rule reads acceleration. */
  readonly unitlessScale: number | undefined;
}

export const ACCELERATION_UNIT = 'm/s2';
/** A metric without a unit is treated as acceleration if its name matches. */
const ACCELERATION_NAME = /^(acc|accel|acceleration)([_.-]?[xyzen])?$/i;
/** Far beyond any accelerometer's range; keeps the filters finite. */
const MAX_ACCELERATION_M_S2 = 1e4;
/** For trigger rules that have no noise floor of their own. */
const DEFAULT_NOISE_FLOOR_M_S2 = 0.0015;
const NONE: readonly RuleMotionReport[] = [];

export class GroundMotionMonitors {
  readonly #monitors: Map<string, MonitorState>;
  readonly #changed = new Set<string>();
  #rules: RuleIndex | undefined;
  #monitored: readonly MonitoredRule[] = [];

  /** @param monitors by `<rule>|<device>` */
  constructor(monitors: Iterable<readonly [string, MonitorState]> = []) {
    this.#monitors = new Map(monitors);
  }

  /**
   * Monitors the readings of one pack. A report travels with the rule's first transition if there is one, so that
   * association has the amplitude when it gets the trigger.
   *
   * @param reachedUs later readings are ahead of their envelope
   */
  observe(
    target: RuleTarget,
    rules: RuleIndex,
    { readings, reachedUs }: { readonly readings: readonly ArrivedReading[]; readonly reachedUs: number },
    transitions: readonly CausedTransition[],
  ): { readonly caused: readonly CausedTransition[]; readonly reports: readonly RuleMotionReport[] } {
    let [caused, reports] = [transitions, NONE];
    for (const monitored of this.#monitoredBy(rules)) {
      const { rule, settings } = monitored;
      const axes = isInScope(rule, target) ? axesOf(monitored, readings, reachedUs) : [];
      if (axes.length === 0) continue;
      const raised = caused.findLast((each) => each.rule === rule && each.transition.kind === 'raised')?.transition;
      const monitor = this.#monitorOf(`${rule.id}|${target.device}`);
      const motion = monitorSamples(monitor, axes, settings, raised && (raised.burst?.onsetUs ?? raised.atUs));
      if (motion === undefined || !isRuleActive(rule, target.device, motion.untilUs)) continue;
      const carrier = caused.findIndex((each) => each.rule === rule);
      if (carrier === -1) reports = [...reports, { rule, motion }];
      else caused = caused.map((each, at) => (at === carrier ? withMotion(each, motion) : each));
    }
    return { caused, reports };
  }

  /** Monitors that have changed since the last call. They are live objects: serialise them at once. */
  takeChanged(): ReadonlyMap<string, MonitorState> {
    const changed = new Map([...this.#changed].map((key) => [key, this.#monitors.get(key) ?? startMonitor()] as const));
    this.#changed.clear();
    return changed;
  }

  #monitorOf(key: string): MonitorState {
    let monitor = this.#monitors.get(key);
    if (monitor === undefined) this.#monitors.set(key, (monitor = startMonitor()));
    this.#changed.add(key);
    return monitor;
  }

  #monitoredBy(rules: RuleIndex): readonly MonitoredRule[] {
    if (rules === this.#rules) return this.#monitored;
    const quorums = rules.quorums.filter((quorum) => quorum.enabled && isEarthquakeRule(quorum));
    const triggers = [...new Set(quorums.flatMap((quorum) => quorum.triggers))].flatMap((id) => rules.find(id) ?? []);
    this.#rules = rules;
    this.#monitored = triggers.filter(({ enabled, emits }) => enabled && emits === 'trigger').map(monitoredOf);
    return this.#monitored;
  }
}

/**
 * Whether this trigger rule's monitor accepts a metric that is sent in this unit.
 * @param unit null for none
 */
export function isMonitoredUnit(rule: DeviceRule, unit: string | null): boolean {
  return unit === null ? monitoredOf(rule).unitlessScale !== undefined : unit === ACCELERATION_UNIT;
}

function withMotion(caused: CausedTransition, motion: MotionReport): CausedTransition {
  return { ...caused, transition: { ...caused.transition, motion } };
}

function monitoredOf(rule: DeviceRule): MonitoredRule {
  const unit = 'unit' in rule ? rule.unit : undefined;
  const isNamed = metricsOf(rule).every((metric) => ACCELERATION_NAME.test(metric));
  const scale = unit === undefined ? 1 : converterBetween(unit, ACCELERATION_UNIT)?.scale(1);
  const isDeviation = rule.kind === 'deviation';
  return {
    rule,
    unitlessScale: unit === undefined && !isNamed ? undefined : scale,
    settings: {
      noiseFloor: isDeviation ? rule.noise_floor * (scale ?? 1) : DEFAULT_NOISE_FLOOR_M_S2,
      warmUpS: isDeviation ? rule.long_s : 0,
      canPick: isDeviation,
    },
  };
}

const metricsOf = ({ scope }: DeviceRule): readonly string[] => ('metrics' in scope ? scope.metrics : []);

/** The live acceleration readings of each metric. Late readings never reach a monitor. */
function axesOf(
  { rule, unitlessScale }: MonitoredRule,
  readings: readonly ArrivedReading[],
  reachedUs: number,
): readonly AxisSamples[] {
  const axes: AxisSamples[] = [];
  for (const metric of metricsOf(rule)) {
    let count = 0;
    for (const reading of readings) if (reading.metric === metric) count += 1;
    if (count === 0) continue;
    const samples = new Float64Array(2 * count);
    let length = 0;
    for (const { metric: name, timeUs, value, unit, age } of readings) {
      if (name !== metric || age !== undefined || timeUs > reachedUs) continue;
      const scale = unit === undefined ? unitlessScale : unit === ACCELERATION_UNIT ? 1 : undefined;
      if (scale === undefined) continue;
      samples[length] = timeUs;
      samples[count + length] = Math.max(-MAX_ACCELERATION_M_S2, Math.min(MAX_ACCELERATION_M_S2, value * scale));
      length += 1;
    }
    const timesUs = samples.subarray(0, length);
    if (length > 0) axes.push({ metric, timesUs, values: samples.subarray(count, count + length) });
  }
  return axes;
}
