/** Validation and advice for the quorum fields that depend on a shaking estimate. */
import { isEarthquakeRule, NON_SEISMIC_CATEGORIES, P_WAVE_SPEED_RANGE } from '../../alerts/is-earthquake.ts';
import { severitySchema } from '../../alerts/alert.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { ACCELERATION_UNIT, motionMonitorAcceptsUnit } from '../signal/ground-motion.ts';
import { hasTrait } from './rule-kinds.ts';
import type { MetricInScope } from './rule-warnings.ts';
import { RECOMMENDED_SHAKING_FIELDS } from './rule-templates.ts';
import type { QuorumRule, Rule } from './rule.ts';

const SHAKING_FIELDS = ['intensity_levels', 'strong_motion'] as const;

/** A trigger rule of a quorum, with the metrics that its devices have sent. */
export interface TriggerRuleWithMetrics {
  readonly rule: Rule;
  readonly inScope: readonly MetricInScope[];
}

interface FieldError {
  readonly member: string;
  readonly detail: string;
}

export function earthquakeFieldErrors(rule: QuorumRule): readonly FieldError[] {
  const obstacle = explainNoEarthquake(rule);
  return [
    ...(obstacle === undefined ? [] : usedFields(rule)).map((member) => ({
      member,
      detail: `it works only for earthquakes: ${obstacle}, or remove ${member}`,
    })),
    ...(rule.adaptive === true && rule.wave === undefined
      ? [{ member: 'adaptive', detail: 'it needs the speed of a wave: add "wave", or remove adaptive' }]
      : []),
    ...levelErrors(rule),
  ];
}

function usedFields(rule: QuorumRule): readonly string[] {
  return SHAKING_FIELDS.filter((field) => rule[field] !== undefined);
}

function explainNoEarthquake(rule: QuorumRule): string | undefined {
  if (isEarthquakeRule(rule)) return undefined;
  if (rule.wave === undefined) return 'add "wave": {"fast_m_s": 6500, "slow_m_s": 3700}';
  return NON_SEISMIC_CATEGORIES.includes(rule.cap?.category ?? '')
    ? 'set cap.category to Geo'
    : `set wave.fast_m_s to the speed of a P wave (${P_WAVE_SPEED_RANGE.min} to ${P_WAVE_SPEED_RANGE.max} m/s)`;
}

/** Stronger shaking must not lower the severity. */
function levelErrors({ intensity_levels: levels = [] }: QuorumRule): readonly FieldError[] {
  const rankOf = ({ severity }: (typeof levels)[number]): number => severitySchema.options.indexOf(severity);
  return levels.flatMap((level, index) => {
    const milder = levels.find((other) => rankOf(other) > rankOf(level) && other.intensity >= level.intensity);
    if (milder === undefined) return [];
    const detail = `${level.severity} must begin at a higher intensity than ${milder.severity} (${milder.intensity})`;
    return [{ member: `intensity_levels[${index}].intensity`, detail }];
  });
}

/**
 * Errors for quorum fields that cannot work with the quorum's trigger rules.
 * @param sources the trigger rules that exist
 */
export function triggerCompatibilityErrors(
  rule: QuorumRule,
  sources: readonly TriggerRuleWithMetrics[],
): readonly string[] {
  const fields = usedFields(rule).join(' and ');
  if (fields === '' || mayMeasureShaking(rule, sources)) return [];
  const reasons = sources.flatMap((source) => explainNoAcceleration(source) ?? []).join(', and ');
  const fix = `use a trigger rule like the one in deploy/rules/earthquake.json, or remove ${fields}`;
  return [`${fields} cannot work without a trigger over acceleration, but ${reasons}: ${fix}`];
}

/**
 * Returns true while a trigger rule or its metrics are unknown, because rules are often written before the first
 * reading.
 */
function mayMeasureShaking({ triggers }: QuorumRule, sources: readonly TriggerRuleWithMetrics[]): boolean {
  return (
    sources.length < new Set(triggers).size || sources.some((source) => explainNoAcceleration(source) === undefined)
  );
}

function explainNoAcceleration({ rule, inScope }: TriggerRuleWithMetrics): string | undefined {
  if (!hasTrait(rule, 'hasLimit')) return `${rule.id} is of the kind ${rule.kind}`;
  if (rule.unit !== undefined && converterBetween(rule.unit, ACCELERATION_UNIT) === undefined) {
    return `${rule.id} is in ${rule.unit}`;
  }
  const [sent] = inScope;
  if (sent === undefined || inScope.some(({ unit }) => motionMonitorAcceptsUnit(rule, unit))) return undefined;
  return `${rule.id} watches ${sent.metric}, which is sent ${sent.unit === null ? 'without a unit' : `in ${sent.unit}`}`;
}

export interface RuleRecommendation {
  readonly found: string;
  /** The JSON field to add. */
  readonly add: string;
}

/** Recommends the fields that an earthquake rule from an earlier release lacks. The rule works without them. */
export function recommendEarthquakeFields(
  rule: QuorumRule,
  sources: readonly TriggerRuleWithMetrics[],
): readonly RuleRecommendation[] {
  if (!isEarthquakeRule(rule) || !mayMeasureShaking(rule, sources)) return [];
  const advice = (field: (typeof SHAKING_FIELDS)[number], found: string): readonly RuleRecommendation[] =>
    rule[field] === undefined
      ? [{ found, add: `"${field}": ${JSON.stringify(RECOMMENDED_SHAKING_FIELDS[field])}` }]
      : [];
  return [
    ...(rule.levels.length === 0
      ? []
      : advice(
          'intensity_levels',
          'sets severity from peak acceleration at the sensors, which rates a large distant earthquake too low',
        )),
    ...advice('strong_motion', 'detects only clear P-wave onsets, and can miss a large earthquake'),
  ];
}
