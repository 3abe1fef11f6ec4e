/** What a rule looks for and nobody has yet, and what does not fit what there is. */
import { closestWord } from '../../text/closest-word.ts';
import { converterBetween, compatibleUnits } from '../../telemetry/unit-conversion.ts';
import type { Rule } from './rule.ts';

/** A metric of the devices that a rule is for. */
export interface MetricInScope {
  readonly metric: string;
  /** Primary SenML unit, null for none. */
  readonly unit: string | null;
  readonly devices: number;
  /** One of them. */
  readonly example: string;
}

export interface KnownNames {
  readonly devices: ReadonlySet<string>;
  readonly zones: ReadonlySet<string>;
  readonly tags: ReadonlySet<string>;
  readonly metrics: ReadonlySet<string>;
  /** Of rules, to whether they emit triggers. */
  readonly rules: ReadonlyMap<string, boolean>;
  /** Secondary units in which metrics are sent, by metric. */
  readonly sentUnits: ReadonlyMap<string, readonly string[]>;
}

export interface RuleDoubts {
  /** The rule cannot work as it is. */
  readonly misfits: readonly string[];
  /** It will work once that exists, or perhaps not as it is meant. */
  readonly doubts: readonly string[];
}

export function doubtsOf(rule: Rule, inScope: readonly MetricInScope[], known: KnownNames): RuleDoubts {
  const { devices = [], zones = [], tags = [] } = 'scope' in rule ? rule.scope : {};
  const muted = rule.mutes.flatMap((mute) => mute.devices ?? []);
  const doubts = [
    ...unknownAmong('device', [...devices, ...muted], known.devices),
    ...unknownAmong('zone', rule.kind === 'geofence' ? [...zones, rule.zone] : zones, known.zones),
    ...unknownAmong('tag', tags, known.tags),
    ...(rule.kind === 'quorum' ? doubtsOfTriggers(rule.triggers, known.rules) : []),
  ];
  const misfits: string[] = [];
  // Before the first reading of all no name says that another one is wrong.
  for (const metric of known.metrics.size === 0 ? [] : metricsOf(rule)) {
    const found = inScope.filter((each) => each.metric === metric);
    if (!known.metrics.has(metric)) doubts.push(...unknownAmong('metric', [metric], known.metrics));
    else if (found.length === 0 && doubts.length === 0) doubts.push(`no device that it is for has sent ${metric} yet`);
    const { refused, doubted } = judgeUnits(rule, metric, found, known.sentUnits.get(metric) ?? []);
    misfits.push(...refused);
    doubts.push(...doubted);
  }
  return { misfits, doubts };
}

function metricsOf(rule: Rule): readonly string[] {
  return 'scope' in rule && 'metrics' in rule.scope ? rule.scope.metrics : [];
}

function unknownAmong(what: string, names: readonly string[], known: ReadonlySet<string>): readonly string[] {
  return [...new Set(names)]
    .filter((name) => !known.has(name))
    .map((name) => {
      const meant = closestWord(name, known);
      const nothing =
        what === 'metric' ? `no device has sent the metric ${name} yet` : `there is no ${what} ${name} yet`;
      return `${nothing}${meant === undefined ? '' : `; is ${meant} meant?`}`;
    });
}

function doubtsOfTriggers(triggers: readonly string[], rules: KnownNames['rules']): readonly string[] {
  const silent = triggers.filter((id) => rules.get(id) === false);
  return [
    ...unknownAmong('rule', triggers, new Set(rules.keys())),
    ...silent.map((id) => `the rule ${id} emits no triggers: give it "emits": "trigger"`),
  ];
}

function judgeUnits(
  rule: Rule,
  metric: string,
  found: readonly MetricInScope[],
  sentUnits: readonly string[],
): { readonly refused: readonly string[]; readonly doubted: readonly string[] } {
  if (!('limit' in rule)) return { refused: [], doubted: [] };
  const { unit } = rule;
  if (unit === undefined) {
    const sent = sentUnits.find((each) => found.some((one) => one.unit !== null && converterBetween(one.unit, each)));
    const stored = found.find((one) => one.unit !== null)?.unit ?? '';
    const isRatio = rule.kind === 'deviation';
    return {
      refused: [],
      doubted:
        sent === undefined || isRatio
          ? []
          : [`${metric} is sent in ${sent}, and without a unit the limits are in ${stored}: give it "unit": "${sent}"`],
    };
  }
  const misfits = found.filter((one) => one.unit !== null && converterBetween(one.unit, unit) === undefined);
  const explained = misfits.map(({ unit: stored, devices, example }) => {
    const fitting = compatibleUnits(stored ?? '')
      .slice(0, MOST_NAMED)
      .join(', ');
    const whose = devices === 1 ? example : `${devices} devices, such as ${example},`;
    return `${unit} does not fit ${metric}, which ${whose} ${devices === 1 ? 'has' : 'have'} in ${stored ?? ''}: ${fitting} would`;
  });
  const isHopeless = misfits.length > 0 && misfits.length === found.length;
  const plain = found
    .filter((one) => one.unit === null)
    .map(({ example }) => `${metric} of ${example} has no unit: it is taken for ${unit}`);
  return isHopeless ? { refused: explained, doubted: [] } : { refused: [], doubted: [...explained, ...plain] };
}

const MOST_NAMED = 6;
