/** Runs a ground-motion monitor for each device that sends acceleration to a trigger rule of an earthquake quorum. */
import { isEarthquakeRule } from '../../alerts/is-earthquake.ts';
import { LOWER_BOUND_METRIC } from '../../seismology/clipping.ts';
import {
  processMotionSamples,
  initialMotionMonitorState,
  type AxisSamples,
  type MotionMonitorState,
} from '../../seismology/motion-monitor.ts';
import type { PhasePickerSettings } from '../../seismology/motion-tracker.ts';
import type { MotionReport } from '../../seismology/motion.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import type { TransitionWithReadingIndex } from '../engine/rule-evaluator.ts';
import { ReadingColumns } from '../state/reading-columns.ts';
import { isDeviceInRuleScope, type RuleIndex, type RuleTargetDevice, type ScopedRule } from '../engine/rule-index.ts';
import { isRuleScheduledAndUnmuted } from '../rules/active-hours.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
import { ruleUnitOf } from '../rules/rule-unit.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { isAccelerationName } from './acceleration-name.ts';
import { readsGeophones } from './geophone.ts';

/** A motion report that is not attached to a transition of the same message. */
export interface RuleMotionReport {
  readonly rule: DeviceRule;
  readonly motion: MotionReport;
}

/** A message's readings, of which only those from `fromUs` to `untilUs` are neither late nor dated in the future. */
interface LiveReadings {
  readonly readings: ReadingColumns;
  /** Acceleration derived from the readings' velocity. */
  readonly derived?: ReadingColumns | undefined;
  readonly fromUs: number;
  readonly untilUs: number;
}

interface MonitoredRule<R extends DeviceRule = ScopedRule> {
  readonly rule: R;
  readonly settings: PhasePickerSettings;
  /** Factor to m/s² for a metric without a unit; undefined if nothing indicates that the rule reads acceleration. */
  readonly unitlessScale: number | undefined;
}

export const ACCELERATION_UNIT = 'm/s2';
/** Far beyond any accelerometer's range; keeps the filters finite. */
const MAX_ACCELERATION_M_S2 = 1e4;
/** For trigger rules that have no noise floor of their own. */
const DEFAULT_NOISE_FLOOR_M_S2 = 0.0015;
const NONE: readonly RuleMotionReport[] = [];

export class GroundMotionMonitors {
  readonly #monitors: Map<string, MotionMonitorState>;
  readonly #changed = new Set<string>();
  #rules: RuleIndex | undefined;
  #monitored: readonly MonitoredRule[] = [];

  /** @param monitors by `<rule>|<device>` */
  constructor(monitors: Iterable<readonly [string, MotionMonitorState]> = []) {
    this.#monitors = new Map(monitors);
  }

  /**
   * Feeds one message to the monitors. A report is attached to the rule's first transition if there is one, so that
   * association has the amplitude when it receives the trigger.
   */
  observe(
    target: RuleTargetDevice,
    rules: RuleIndex,
    live: LiveReadings,
    transitions: readonly TransitionWithReadingIndex[],
  ): { readonly caused: readonly TransitionWithReadingIndex[]; readonly reports: readonly RuleMotionReport[] } {
    let [caused, reports] = [transitions, NONE];
    for (const monitored of this.#monitoredBy(rules)) {
      const { rule, settings } = monitored;
      const axes = isDeviceInRuleScope(rule, target) ? accelerationOf(monitored, live) : [];
      if (axes.length === 0) continue;
      const raised = caused.findLast((each) => each.rule === rule && each.transition.kind === 'raised')?.transition;
      const monitor = this.#monitorOf(`${rule.id}|${target.device}`);
      const { readings } = live;
      const marker = readings.metrics.indexOf(LOWER_BOUND_METRIC);
      for (let index = 0; marker >= 0 && index < readings.length; index += 1)
        if (readings.metricIds[index] === marker && readings.values[index] === 1)
          monitor.lowerBoundUs = readings.timesUs[index];
      const motion = processMotionSamples(monitor, axes, settings, raised && (raised.burst?.onsetUs ?? raised.atUs));
      if (motion === undefined || !isRuleScheduledAndUnmuted(rule, target.device, motion.untilUs)) continue;
      const carrier = caused.findIndex((each) => each.rule === rule);
      if (carrier === -1) reports = [...reports, { rule, motion }];
      else caused = caused.map((each, at) => (at === carrier ? withMotion(each, motion) : each));
    }
    return { caused, reports };
  }

  reset(device: string, rules: RuleIndex): void {
    for (const { id } of rules.deviceRules) this.#monitors.delete(`${id}|${device}`);
  }

  /** Deletes the device's monitors, also those of deleted rules. Returns their keys. */
  forget(device: string): readonly string[] {
    const keys = [...this.#monitors.keys()].filter((key) => key.endsWith(`|${device}`));
    for (const key of keys) {
      this.#monitors.delete(key);
      this.#changed.delete(key);
    }
    return keys;
  }

  /** Monitors that have changed since the last call. They are live objects: serialise them at once. */
  takeChanged(): ReadonlyMap<string, MotionMonitorState> {
    const changed = new Map(
      [...this.#changed].map((key) => [key, this.#monitors.get(key) ?? initialMotionMonitorState()] as const),
    );
    this.#changed.clear();
    return changed;
  }

  #monitorOf(key: string): MotionMonitorState {
    let monitor = this.#monitors.get(key);
    if (monitor === undefined) this.#monitors.set(key, (monitor = initialMotionMonitorState()));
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
export function motionMonitorAcceptsUnit(rule: DeviceRule, unit: string | null): boolean {
  return unit === null ? monitoredOf(rule).unitlessScale !== undefined : unit === ACCELERATION_UNIT;
}

function withMotion(caused: TransitionWithReadingIndex, motion: MotionReport): TransitionWithReadingIndex {
  return { ...caused, transition: { ...caused.transition, motion } };
}

function monitoredOf<R extends DeviceRule>(rule: R): MonitoredRule<R> {
  const unit = ruleUnitOf(rule);
  const isNamed = namedMetricsOf(rule).every(isAccelerationName);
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

/** One reusable buffer for each axis. */
const buffers: ReadingColumns[] = [];

/** The live readings of each of the rule's metrics, in m/s². Valid until the next call. */
function accelerationOf({ rule, unitlessScale }: MonitoredRule, live: LiveReadings): readonly AxisSamples[] {
  const { derived, fromUs, untilUs } = live;
  const readings = derived !== undefined && readsGeophones(rule) ? derived : live.readings;
  const { length, metricIds, timesUs, values } = readings;
  const axes: AxisSamples[] = [];
  for (const metric of namedMetricsOf(rule)) {
    const id = readings.metrics.indexOf(metric);
    if (id < 0) continue;
    const unit = readings.units[id] ?? undefined;
    if (unit !== undefined && unit !== ACCELERATION_UNIT) continue;
    const scale = unit === undefined ? unitlessScale : 1;
    if (scale === undefined) continue;
    const axis = (buffers[axes.length] ??= new ReadingColumns()).reset(readings);
    for (let index = 0; index < length; index += 1) {
      if (metricIds[index] !== id) continue;
      const timeUs = timesUs[index] ?? 0;
      if (timeUs < fromUs || timeUs > untilUs) continue;
      const value = (values[index] ?? 0) * scale;
      axis.push(id, timeUs, Math.max(-MAX_ACCELERATION_M_S2, Math.min(MAX_ACCELERATION_M_S2, value)));
    }
    if (axis.length === 0) continue;
    axes.push({ metric, timesUs: axis.timesUs.subarray(0, axis.length), values: axis.values.subarray(0, axis.length) });
  }
  return axes;
}
