/** Turns what a person asks of a limit into the rule that holds it. */
import type { Severity } from '../../alerts/alert.ts';
import { converterBetween } from '../../telemetry/unit-conversion.ts';
import { allowedBand } from './allowed-band.ts';
import { isExemption, type LimitLevel, type LimitLike, type LimitRule } from './exceptions.ts';
import { amountOf, LIMIT_PERIOD_S, type LimitPeriod } from './limit-fields.ts';
import { limitHeadlineOf, type HeadlineLanguage } from './limit-headline.ts';
import { ANY_METRIC } from './rule-parts.ts';
import type { AbsenceRule, ConsumptionRule, ThresholdRule } from './rule.ts';

export interface LimitRequest {
  /** `ANY_METRIC` for the offline switch. */
  readonly metric: string;
  readonly site?: string | undefined;
  readonly device?: string | undefined;
  readonly above?: number | undefined;
  readonly below?: number | undefined;
  /** Makes `above` a limit on consumption. */
  readonly per?: LimitPeriod | null | undefined;
  readonly state?: 'on' | 'off' | undefined;
  readonly exempt?: boolean | undefined;
  readonly unit?: string | undefined;
  /** Null asks for the default, and undefined for that of the replaced limit, if somebody set it. */
  readonly margin?: number | null | undefined;
  readonly duration_s?: number | undefined;
  readonly severity?: Severity | undefined;
  readonly headline?: string | undefined;
  /** Null removes that of the replaced limit. */
  readonly instruction?: string | null | undefined;
}

/** Rules evaluate true and false as 1 and 0. */
export const BOOLEAN_LIMIT = 0.5;
const HYSTERESIS = { celsius: 0.5, ofLimit: 0.02, ofRange: 0.25 };
const DISTANCE_DIGITS = 10;
const DEFAULT_OFFLINE_S = 300;
const DEFAULT_REPEAT_S = 3600;

/** Rounded, so that 70 less 68.6 is 1.4. */
export const distanceBetween = (a: number, b: number): number => Number(Math.abs(a - b).toPrecision(DISTANCE_DIGITS));

/** @param step the margin, with the sign of the way back */
export const clearLimitOf = (limit: number, step: number): number =>
  step === 0 ? limit : Number((limit + step).toPrecision(15));

/** A limit on consumption as the threshold that people set. Any other limit is returned as it is. */
export function asThreshold<Other extends ThresholdRule | AbsenceRule>(
  rule: Other | ConsumptionRule,
): Other | ThresholdRule {
  if (rule.kind !== 'rate') return rule;
  const { limit, clear_limit: clearLimit, per } = rule;
  return {
    ...rule,
    kind: 'threshold',
    limit: amountOf(limit, per),
    clear_limit: amountOf(clearLimit, per),
    levels: [],
  };
}

export const periodOf = (rule: LimitLike | undefined): LimitPeriod | undefined =>
  rule?.kind === 'rate' ? rule.per : undefined;

/** The margin that somebody has set, in `unit`. Undefined if the limit has the default. */
export function fixedMarginOf(rule: Settings, unit: string | undefined): number | undefined {
  if (rule?.fixed_margin !== true) return undefined;
  return converterBetween(rule.unit ?? '', unit ?? '')?.scale(distanceBetween(rule.limit ?? 0, rule.clear_limit ?? 0));
}

export function levelOf({ site, device }: Pick<LimitRequest, 'site' | 'device'>): LimitLevel {
  if (device !== undefined) return 'device';
  return site === undefined ? 'all' : 'site';
}

/** Whether an ordinary rule would contradict the limit. A single limit outside the new range, such as one for fire, does not. */
export function isReplacedBy({ above, below, per, state, unit }: LimitRequest, rule: ThresholdRule): boolean {
  if (typeof per === 'string') return false;
  if (state !== undefined) return stateOf(rule) !== undefined;
  const { min = null, max = null } = allowedBand([rule], unit ?? null) ?? {};
  if (min !== null && max !== null) return true;
  return (min ?? -Infinity) >= (below ?? Infinity) || (max ?? Infinity) <= (above ?? -Infinity);
}

/** The state in which a threshold alerts, if it is one for an on/off value. */
export function stateOf(rule: ThresholdRule): LimitRequest['state'] {
  const isPlain = rule.unit === undefined && rule.or_below === undefined && rule.levels.length === 0;
  if (!isPlain || rule.limit !== BOOLEAN_LIMIT || rule.clear_limit !== BOOLEAN_LIMIT) return undefined;
  return rule.when === 'below' ? 'off' : 'on';
}

interface LimitContext {
  readonly id: string;
  /** The target's present limit, enabled or not. Its mutes and schedule stay. */
  readonly own: LimitRule | undefined;
  /** The rule that supplies what the request leaves out. */
  readonly replaced: LimitLike | undefined;
  readonly overrides: readonly string[];
  readonly language: HeadlineLanguage;
  readonly labels?: readonly string[];
}

/** Returns a rule definition, which is not validated yet. */
export function planLimit(request: LimitRequest, { id, own, replaced, overrides, language, labels }: LimitContext) {
  const { metric, site, device, exempt } = request;
  return {
    id,
    limit_for: levelOf(request),
    scope: {
      metrics: [metric],
      ...(site !== undefined && { zones: [site] }),
      ...(device !== undefined && { devices: [device] }),
    },
    ...(exempt === true && { exempt }),
    ...(overrides.length > 0 && { overrides }),
    headline: request.headline ?? limitHeadlineOf(request, replaced?.headline, language, labels),
    severity: request.severity ?? replaced?.severity ?? 'Severe',
    repeat_every_s: replaced === undefined ? DEFAULT_REPEAT_S : replaced.repeat_every_s,
    cap: withInstruction(replaced?.cap, request.instruction),
    mutes: own?.mutes,
    schedule: own?.schedule,
    ...kindFieldsOf(request, own, replaced),
  };
}

function kindFieldsOf(request: LimitRequest, own: LimitLike | undefined, replaced: LimitLike | undefined) {
  const per = request.per ?? undefined;
  const before = replaced && asThreshold(replaced);
  if (request.metric === ANY_METRIC) return absenceFieldsOf(request, own && asThreshold(own), before);
  // A margin or a level does not carry over to another period.
  const margin = periodOf(replaced) === per ? request.margin : (request.margin ?? null);
  if (per === undefined)
    return thresholdFieldsOf({ ...request, margin }, own?.kind === 'rate' ? undefined : own, before);
  const fields = thresholdFieldsOf({ ...request, margin }, undefined, before);
  const overS = LIMIT_PERIOD_S[per];
  const rates = { limit: fields.limit / overS, clear_limit: fields.clear_limit / overS };
  const levels = own?.kind === 'rate' && own.per === per ? levelsIn(request.unit, own, rates.limit) : undefined;
  return { ...fields, kind: 'rate', per, counter: true, over_s: overS, ...rates, levels, lateness_s: undefined };
}

function withInstruction(cap: LimitLike['cap'], instruction: LimitRequest['instruction']) {
  if (instruction !== null) return instruction === undefined ? cap : { ...cap, instruction };
  const { instruction: _removed, ...rest } = cap ?? {};
  return cap && rest;
}

/** The fields that an earlier limit passes on. It has only those of its kind. */
type Settings = Partial<Omit<AbsenceRule, 'kind'> & Omit<ThresholdRule, 'kind'>> | undefined;

function absenceFieldsOf(request: LimitRequest, own: Settings, replaced: Settings) {
  return {
    kind: 'absence',
    per_metric: true,
    absent_s: request.duration_s ?? replaced?.absent_s ?? DEFAULT_OFFLINE_S,
    removed_probes: own?.removed_probes,
  };
}

function thresholdFieldsOf(request: LimitRequest, own: Settings, before: Settings) {
  const margin = request.margin === undefined ? fixedMarginOf(before, request.unit) : (request.margin ?? undefined);
  const condition = conditionOf(request, margin);
  const keepsLevels = own?.when === condition.when && request.exempt !== true;
  return {
    kind: 'threshold',
    unit: request.unit,
    duration_s: request.duration_s ?? before?.duration_s,
    clear_after_s: before?.clear_after_s,
    flapping: before?.flapping,
    lateness_s: before?.lateness_s,
    ...condition,
    ...(margin !== undefined && (request.above ?? request.below) !== undefined && { fixed_margin: true }),
    ...(keepsLevels && { levels: levelsIn(request.unit, own, condition.limit) }),
  };
}

/** A limit's further severities. Those that need converting stay only if they are still beyond `limit`. */
function levelsIn(
  unit: string | undefined,
  own: Partial<Pick<ThresholdRule, 'unit' | 'levels' | 'when'>>,
  limit: number,
) {
  if (own.unit === unit) return own.levels;
  const convert = converterBetween(own.unit ?? '', unit ?? '')?.convert ?? (() => NaN);
  return own.levels
    ?.map((level) => ({ ...level, limit: convert(level.limit), clear_limit: convert(level.clear_limit) }))
    .filter((level) => (own.when === 'below' ? level.limit <= limit : level.limit >= limit));
}

function conditionOf({ above, below, state, unit }: LimitRequest, margin: number | undefined) {
  const inCelsius = unit === undefined ? undefined : converterBetween('Cel', unit)?.scale(HYSTERESIS.celsius);
  const range = (above ?? Infinity) - (below ?? -Infinity);
  const bound = (limit: number, inwards: 1 | -1) => {
    const hysteresis = Math.min(inCelsius ?? Math.abs(limit) * HYSTERESIS.ofLimit, range * HYSTERESIS.ofRange);
    return { limit, clear_limit: clearLimitOf(limit, inwards * (margin ?? hysteresis)) };
  };
  if (above !== undefined)
    return { when: 'above', ...bound(above, -1), ...(below !== undefined && { or_below: bound(below, 1) }) };
  if (below !== undefined) return { when: 'below', ...bound(below, 1) };
  // An exemption also ends up here: the schema requires a threshold, although it is never evaluated.
  return { when: state === 'off' ? 'below' : 'above', limit: BOOLEAN_LIMIT, clear_limit: BOOLEAN_LIMIT };
}

/** The first of the rules that has settings to pass on. */
export const firstWatching = (rules: readonly LimitLike[]): LimitLike | undefined =>
  rules.find((rule) => !isExemption(rule));
