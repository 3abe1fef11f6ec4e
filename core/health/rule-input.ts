/** Checks whether readings can reach a rule, and whether it can act on them. Shared by alert and trigger rules. */
import { hasTimers } from '../detection/evaluation/timers.ts';
import { programOf } from '../detection/formula/program.ts';
import { MAX_REFERENCE_AGE } from '../detection/kinds/rate-measure.ts';
import { isRuleScheduledAndUnmuted, mutesAt } from '../detection/rules/active-hours.ts';
import { namedMetricsOf } from '../detection/rules/rule-metrics.ts';
import { findImpliedUnit } from '../detection/rules/rule-warnings.ts';
import type { DeviceRule, Rule } from '../detection/rules/rule.ts';
import { isKeyValidAt } from '../identity/key-validity.ts';
import type { DeviceStates } from './device-states.ts';
import {
  describeMetric,
  truncateDeviceList,
  warnOfDevices,
  type Finding,
  type FleetDevice,
  type ReadingGap,
} from './finding.ts';
import { checkBooleanThreshold, checkOverdueMetrics } from './unmonitored-devices.ts';
import { isLimit } from '../detection/rules/exceptions.ts';

/** Ingest may accept a revoked key until the revocation reaches it. */
const REVOCATION_DELAY_MS = 10_000;

/** Why the rule is inactive for all devices, if it is. A schedule is a planned state, so it leaves the status green. */
export function checkRuleActive(rule: Rule, nowMs: number, facts: { trigger?: string } = {}): Finding | undefined {
  if (isRuleScheduledAndUnmuted(rule, undefined, nowMs * 1000)) return undefined;
  const [mute] = mutesAt(rule.mutes, undefined, nowMs);
  return mute === undefined
    ? { code: 'rule-off-schedule', level: 'info', isTotal: true, facts }
    : { code: 'rule-muted', level: 'warning', isTotal: true, facts: { ...facts, until: mute.until } };
}

export const isMutedSingly = ({ mutes }: Rule, { id }: FleetDevice, nowMs: number): boolean =>
  mutesAt(mutes, id, nowMs).some(({ devices }) => devices !== undefined);

/** Whether ingest rejects the device for its keys. One that has sent without a valid API key uses another MQTT login. */
export function isLockedOut(
  { id, keys = [], apiKeys = [] }: FleetDevice,
  states: DeviceStates,
  nowMs: number,
): boolean {
  if (keys.length > 0 && !keys.some((key) => isKeyValidAt(key, nowMs))) return true;
  if (apiKeys.every((key) => !isKeyValidAt(key, nowMs))) {
    const seenMs = states.lastSeenMs(id);
    return seenMs !== undefined && apiKeys.some((key) => isKeyValidAt(key, seenMs - REVOCATION_DELAY_MS));
  }
  return false;
}

/** The longest gap between readings across which the rule measures as intended; undefined if any will do. */
function maxGapOf(rule: DeviceRule): Pick<ReadingGap, 'field' | 'maxS'> | undefined {
  switch (rule.kind) {
    case 'rate':
      if (rule.sends_changes === true || rule.per !== undefined) return undefined;
      return { field: 'over_s', maxS: MAX_REFERENCE_AGE * rule.over_s };
    case 'deviation':
      return { field: 'long_s', maxS: rule.long_s };
    case 'formula': {
      const [input] = programOf(rule).inputs.toSorted((a, b) => a.maxAgeUs - b.maxAgeUs);
      return input && { field: `inputs.${input.name}.max_age_s`, maxS: input.maxAgeUs / 1e6 };
    }
    case 'threshold':
    case 'absence':
    case 'geofence':
      return undefined;
  }
}

/** A lower bound: a message may hold several readings of one metric, besides one of each other. */
export const readingIntervalS = ({ id, metrics }: FleetDevice, states: DeviceStates): number =>
  (states.reportIntervalS(id) ?? 0) / Math.max(1, states.readingsPerReport(id) - (metrics.size - 1));

/** Finds online devices whose readings cannot make the rule fire. */
export const checkUsableReadings = (
  rule: DeviceRule,
  devices: readonly FleetDevice[],
  states: DeviceStates,
): Finding[] =>
  [checkOverdueMetrics, checkBooleanThreshold, checkReadingGaps, checkDuration].flatMap((check) =>
    check(rule, devices, states),
  );

/** Only a warning: a sensor that reports on change may speed up during an event. */
function checkReadingGaps(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): Finding[] {
  const gap = maxGapOf(rule);
  const rare = gap === undefined ? [] : devices.filter((device) => readingIntervalS(device, states) > gap.maxS);
  if (gap === undefined || rare.length === 0) return [];
  const intervalS = rare.reduce((longest, device) => Math.max(longest, readingIntervalS(device, states)), 0);
  const facts = { ...truncateDeviceList(rare), ...gap, intervalS };
  // A rate is still measured, as the slope between the readings, and a formula has a result after each of them.
  const isTotal = rule.kind === 'deviation' && rare.length === devices.length;
  return [{ code: 'readings-too-rare', level: 'warning', isTotal, facts }];
}

/** Without timers, as in a trigger rule, only a later reading shows that a condition has lasted. */
function checkDuration(rule: DeviceRule, devices: readonly FleetDevice[], states: DeviceStates): Finding[] {
  if (rule.kind !== 'threshold' || rule.duration_s === 0 || hasTimers(rule)) return [];
  const irregular = devices.filter(({ id }) => states.reportIntervalS(id) === undefined);
  const isTotal = irregular.length === devices.length;
  return warnOfDevices('duration-unmeasured', irregular).map((each) => ({ ...each, isTotal }));
}

/** Lazy, because most rules name their unit, and then no device is visited. */
function* statedSeriesOf(devices: readonly FleetDevice[], metric: string) {
  for (const { metrics, stated_units: units } of devices) {
    const stated = units?.get(metric);
    if (stated !== undefined) yield { unit: metrics.get(metric) ?? null, stated: [stated] };
  }
}

/** Only a warning: the limits may be meant in the stored unit. */
export function checkImpliedUnit(rule: DeviceRule, devices: readonly FleetDevice[]): Finding[] {
  // `limit-wrong-unit` says this of a limit, and has its repairs.
  if (isLimit(rule)) return [];
  const code = rule.kind === 'deviation' ? 'unit-unspecified-floor' : 'unit-unspecified';
  for (const metric of namedMetricsOf(rule)) {
    const implied = findImpliedUnit(rule, metric, statedSeriesOf(devices, metric));
    if (implied)
      return [
        { code, level: 'warning', facts: { ...implied, metric: describeMetric(metric, devices), rule: rule.id } },
      ];
  }
  return [];
}
