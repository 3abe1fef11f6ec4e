/** Gives one device a temperature range by changing ordinary threshold rules. */
import { isDeviceInRuleScope, type RuleTargetDevice } from '../engine/rule-index.ts';
import { slugifyName } from '../../text/slugify-name.ts';
import { withExceptions } from './exceptions.ts';
import { allowedBand } from './allowed-band.ts';
import { temperatureRangeRule, type TemperatureRange } from './rule-templates.ts';
import type { Rule, ThresholdRule } from './rule.ts';

export interface PlannedRule {
  readonly change: 'created' | 'joined' | 'left' | 'narrowed' | 'disabled';
  readonly rule: Readonly<Record<string, unknown>>;
}

interface LimitsRequest {
  readonly target: RuleTargetDevice;
  readonly metric: string;
  readonly range: TemperatureRange | null;
  /** Whether the rule must have no duration, or must have one. Undefined accepts both. */
  readonly isAtOnce?: boolean | undefined;
  readonly headline?: string | undefined;
}

interface Registry {
  /** The current version of each rule, enabled or not. */
  readonly rules: readonly Rule[];
  readonly takenIds: ReadonlySet<string>;
  readonly mayChange: (id: string) => boolean;
  readonly devicesOf: (rule: ThresholdRule) => readonly string[];
}

/** Limits in °F do not convert exactly. */
const TOLERANCE = 1e-6;

/** The rules to save so that exactly one range, or none, watches the metric. */
export function planLimits(request: LimitsRequest, registry: Registry): readonly PlannedRule[] {
  const { target, metric, range, isAtOnce } = request;
  const thresholds = withExceptions(registry.rules)
    .filter((rule) => rule.kind === 'threshold')
    .filter(({ emits, status, scope }) => emits === 'alert' && status === 'Actual' && scope.metrics.includes(metric));
  const watching = thresholds.filter((rule) => rule.enabled && isDeviceInRuleScope(rule, target));
  const fitting = thresholds
    .filter((rule) => range !== null && hasRange(rule, range))
    .filter((rule) => isAtOnce === undefined || isAtOnce === (rule.duration_s === 0));
  const kept = fitting.find((rule) => watching.includes(rule));
  const removals = watching
    .filter((rule) => rule !== kept && isReplacedBy(range, rule))
    .map((rule) => withoutDevice(rule, target.device, registry));
  if (range === null || kept !== undefined) return removals;
  return [withDevice({ ...request, range }, fitting, registry), ...removals];
}

function hasRange(rule: ThresholdRule, range: TemperatureRange): boolean {
  const band = allowedBand([rule], 'Cel');
  const equals = (end: 'min' | 'max'): boolean => Math.abs((band?.[end] ?? NaN) - range[end]) < TOLERANCE;
  return rule.schedule === undefined && equals('min') && equals('max');
}

/** A single limit outside the new range, such as one for fire, stays. */
function isReplacedBy(range: TemperatureRange | null, rule: ThresholdRule): boolean {
  const { min = null, max = null } = allowedBand([rule], 'Cel') ?? {};
  if (min !== null && max !== null) return true;
  return range !== null && ((min ?? -Infinity) >= range.min || (max ?? Infinity) <= range.max);
}

/** A scope cannot exclude a device, so it lists the others. It cannot be empty either. */
function withoutDevice(rule: ThresholdRule, device: string, { devicesOf }: Registry): PlannedRule {
  const { scope } = rule;
  const devices = (scope.devices ?? devicesOf(rule)).filter((id) => id !== device);
  if (devices.length === 0) return { change: 'disabled', rule: { ...rule, enabled: false } };
  if (scope.devices !== undefined) return { change: 'left', rule: { ...rule, scope: { ...scope, devices } } };
  return { change: 'narrowed', rule: { ...rule, scope: { metrics: scope.metrics, devices } } };
}

function withDevice(
  { target: { device }, metric, range, headline, isAtOnce }: LimitsRequest & { readonly range: TemperatureRange },
  fitting: readonly ThresholdRule[],
  { takenIds, mayChange }: Registry,
): PlannedRule {
  const shared = fitting.find(({ id, enabled, scope: { metrics, devices, tags, zones } }) => {
    const isList = metrics.length === 1 && devices !== undefined && tags === undefined && zones === undefined;
    // Enabling a rule must not affect other devices.
    return isList && mayChange(id) && (enabled || devices.every((each) => each === device));
  });
  const scope = { metrics: [metric], devices: [...new Set([...(shared?.scope.devices ?? []), device])] };
  if (shared !== undefined) return { change: 'joined', rule: { ...shared, enabled: true, scope } };
  const limits = `${range.min} to ${range.max}`.replaceAll('-', 'minus ');
  const name = slugifyName(`${metric.slice(0, 24)} ${limits}${isAtOnce ? ' at once' : ''}`);
  let id = name;
  for (let number = 2; takenIds.has(id); number += 1) id = `${name.slice(0, 56)}-${number}`;
  const chosen = { ...(headline && { headline }), ...(isAtOnce && { duration_s: 0 }) };
  return { change: 'created', rule: { ...temperatureRangeRule(range), id, scope, ...chosen } };
}
