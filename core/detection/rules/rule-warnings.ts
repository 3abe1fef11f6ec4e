/** Checks a rule against the registry: names that do not exist yet, and units that do not match the metrics. */
import { readsGeophones, VERTICAL_VELOCITY } from '../signal/geophone.ts';
import { closestWord } from '../../text/closest-word.ts';
import { converterBetween, compatibleUnits } from '../../telemetry/unit-conversion.ts';
import { programOf } from '../formula/program.ts';
import { hasTrait } from './rule-kinds.ts';
import { namedMetricsOf } from './rule-metrics.ts';
import type { Rule } from './rule.ts';

const MIN_SHORT_NAME_LENGTH = 3;

/** A metric that devices in a rule's scope have sent. */
export interface MetricInScope {
  readonly metric: string;
  /** Primary SenML unit, null for none. */
  readonly unit: string | null;
  /** The units that its sensors state. */
  readonly stated: readonly string[];
  readonly devices: number;
  /** Id of one device that sends the metric. */
  readonly example: string;
}

export interface KnownRuleReferences {
  readonly devices: ReadonlySet<string>;
  readonly zones: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
  readonly metrics: ReadonlySet<string>;
  /** Maps each rule id to whether the rule emits triggers. */
  readonly rules: ReadonlyMap<string, boolean>;
}

export interface RuleErrorsAndWarnings {
  /** Errors: the rule cannot work as it is. */
  readonly errors: readonly string[];
  /** Warnings: the rule refers to something that does not exist yet, or may not do what was intended. */
  readonly warnings: readonly string[];
}

/** @param inScope may also have the `shortNamesOf` the rule's metrics, which are then suggested */
export function checkRuleAgainstRegistry(
  rule: Rule,
  inScope: readonly MetricInScope[],
  known: KnownRuleReferences,
): RuleErrorsAndWarnings {
  const { devices = [], zones = [], tags = [] } = 'scope' in rule ? rule.scope : {};
  const muted = rule.mutes.flatMap((mute) => mute.devices ?? []);
  const warnings = [
    ...unknownNameWarnings('device', [...devices, ...muted], known.devices),
    ...unknownNameWarnings('zone', rule.kind === 'geofence' ? [...zones, rule.zone] : zones, known.zones),
    ...unknownNameWarnings('tag', tags, known.tags),
    ...(rule.kind === 'quorum' ? triggerWarnings(rule.triggers, known.rules) : []),
    ...hiddenProbeWarnings(rule),
  ];
  const errors: string[] = [];
  const named = namedMetricsOf(rule);
  const unread = inScope.filter(({ metric }) => !named.includes(metric));
  // Before any device has sent a reading, unknown metric names are not suspicious.
  for (const metric of known.metrics.size === 0 ? [] : named) {
    const found = inScope.filter((each) => each.metric === metric);
    // Geophones supply the acceleration without sending it.
    if (found.length === 0 && readsGeophones(rule) && known.metrics.has(VERTICAL_VELOCITY)) continue;
    const shortName = found.length === 0 ? findShortName(metric, unread) : undefined;
    if (shortName !== undefined)
      warnings.push(`no device in its scope has sent ${metric} yet; did you mean ${shortName}?`);
    else if (!known.metrics.has(metric)) warnings.push(...unknownNameWarnings('metric', [metric], known.metrics));
    else if (found.length === 0 && warnings.length === 0)
      warnings.push(`no device in its scope has sent ${metric} yet`);
    for (const { name, unit } of unitFieldsOf(rule, metric)) {
      const { refused, doubted } = checkUnits(rule, metric, unit, found);
      const locate = (text: string): string => (name === undefined ? text : `inputs.${name}.unit: ${text}`);
      errors.push(...refused.map(locate));
      warnings.push(...doubted.map(locate));
    }
  }
  warnings.push(...formulaWarnings(rule, inScope));
  return { errors, warnings };
}

/** The prefixes of a metric name, longest first. A device may abbreviate `temperature` as `temp`. */
export function shortNamesOf(metric: string): string[] {
  const count = Math.max(0, metric.length - MIN_SHORT_NAME_LENGTH);
  return Array.from({ length: count }, (_, index) => metric.slice(0, -index - 1));
}

function findShortName(metric: string, inScope: readonly MetricInScope[]): string | undefined {
  return shortNamesOf(metric).find((name) => inScope.some((each) => each.metric === name));
}

/** An explicit `per_metric: false` says that this is intended. */
export const hiddenProbeWarnings = (rule: Rule): string[] =>
  rule.kind === 'absence' && rule.per_metric === undefined && rule.scope.metrics.length > 1
    ? ['one live metric hides a dead one: give it "per_metric": true to watch each separately, or false to keep this']
    : [];

/** Each pattern finds an input that is by itself that argument of `dew_point`. */
const DEW_POINT_ARGUMENTS = [
  { pattern: /dew_point\s*\(\s*([\p{L}\d_]+)\s*,/gu, needs: 'a temperature in Cel first', units: ['Cel'] },
  {
    pattern: /dew_point\s*\([^(),]*,\s*([\p{L}\d_]+)\s*\)/gu,
    needs: 'a humidity in percent second',
    units: ['%RH', '%', '/100'],
  },
];

/** @param inScope the primary units of the metrics that the rule will read */
export function formulaWarnings(
  rule: Rule,
  inScope: readonly { readonly metric: string; readonly unit?: string | null | undefined }[],
): readonly string[] {
  if (rule.kind !== 'formula') return [];
  const { inputs } = programOf(rule);
  const unread = Object.keys(rule.inputs).filter((name) => !inputs.some((input) => input.name === name));
  const warnings = unread.map((name) => `the formula does not read the input ${name}: use it, or remove it`);
  for (const { pattern, needs, units } of DEW_POINT_ARGUMENTS) {
    const names = [...rule.formula.matchAll(pattern)].map(([, name]) => name);
    for (const { name, metric, unit } of inputs.filter((input) => names.includes(input.name))) {
      const stored = inScope.flatMap((each) => (each.metric === metric ? (each.unit ?? []) : []));
      const wrong = (unit === undefined ? stored : [unit]).find((each) => !units.includes(each));
      if (wrong === undefined) continue;
      const fitting = units.findLast((each) => converterBetween(wrong, each));
      const fix = fitting === undefined ? 'check the order and the metric' : `give the input "unit": "${fitting}"`;
      warnings.push(`dew_point needs ${needs}, but the input ${name} is in ${wrong}: ${fix}`);
    }
  }
  return warnings;
}

function unknownNameWarnings(what: string, names: readonly string[], known: ReadonlySet<string>): readonly string[] {
  return [...new Set(names)]
    .filter((name) => !known.has(name))
    .map((name) => {
      const suggestion = closestWord(name, known);
      const message =
        what === 'metric' ? `no device has sent the metric ${name} yet` : `there is no ${what} ${name} yet`;
      return `${message}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`;
    });
}

function triggerWarnings(triggers: readonly string[], rules: KnownRuleReferences['rules']): readonly string[] {
  const alertRules = triggers.filter((id) => rules.get(id) === false);
  return [
    ...unknownNameWarnings('rule', triggers, new Set(rules.keys())),
    ...alertRules.map((id) => `the rule ${id} emits no triggers: give it "emits": "trigger"`),
  ];
}

export interface ImpliedUnit {
  readonly metric: string;
  readonly sent: string;
  readonly stored: string;
  /** The name of the formula's input that lacks the unit. */
  readonly input?: string;
}

/** Where a rule states the unit that it reads a metric in: in the named input of a formula, or else in its `unit`. */
interface UnitField {
  readonly name?: string;
  readonly unit: string | undefined;
}

function unitFieldsOf(rule: Rule, metric: string): readonly UnitField[] {
  if (rule.kind === 'formula') return programOf(rule).inputs.filter((input) => input.metric === metric);
  return hasTrait(rule, 'hasLimit') ? [{ unit: rule.unit }] : [];
}

/** Finds that a rule without a unit works in another unit than the one in which devices send the metric. */
export function findImpliedUnit(
  rule: Rule,
  metric: string,
  series: Iterable<Pick<MetricInScope, 'unit' | 'stated'>>,
): ImpliedUnit | undefined {
  const unitless = unitFieldsOf(rule, metric).find(({ unit }) => unit === undefined);
  if (unitless === undefined) return undefined;
  const { name } = unitless;
  for (const { unit: stored, stated } of series) {
    const sent = stored && stated.find((each) => (converterBetween(stored, each)?.convert(1) ?? 1) !== 1);
    if (stored && sent) return { metric, sent, stored, ...(name !== undefined && { input: name }) };
  }
  return undefined;
}

function checkUnits(
  rule: Rule,
  metric: string,
  unit: string | undefined,
  found: readonly MetricInScope[],
): { readonly refused: readonly string[]; readonly doubted: readonly string[] } {
  if (unit === undefined) {
    const implied = findImpliedUnit(rule, metric, found);
    // The limits of a deviation rule are ratios.
    if (implied === undefined || rule.kind === 'deviation') return { refused: [], doubted: [] };
    const { sent, stored } = implied;
    const effect = implied.input === undefined ? 'the limits are' : 'the formula gets it';
    const doubt = `${metric} is sent in ${sent}, and without a unit ${effect} in ${stored}: give it "unit": "${sent}"`;
    return { refused: [], doubted: [doubt] };
  }
  const errors = found.filter((one) => one.unit !== null && converterBetween(one.unit, unit) === undefined);
  const explained = errors.map(({ unit: stored, devices, example }) => {
    const fitting = compatibleUnits(stored ?? '')
      .slice(0, MAX_SUGGESTED_UNITS)
      .join(', ');
    const [senders, sends, them] =
      devices === 1 ? [example, 'it sends', 'it'] : [`${devices} devices, such as ${example}`, 'they send', 'them'];
    return `the rule skips ${senders}: ${sends} ${metric} in ${stored ?? ''}, which cannot be converted to ${unit}. To watch ${them}, use one of these units: ${fitting}`;
  });
  const matchesNoDevice = errors.length > 0 && errors.length === found.length;
  const plain = found
    .filter((one) => one.unit === null)
    .map(({ example }) => `${metric} of ${example} has no unit: it is assumed to be in ${unit}`);
  return matchesNoDevice ? { refused: explained, doubted: [] } : { refused: [], doubted: [...explained, ...plain] };
}

const MAX_SUGGESTED_UNITS = 6;
