/** The fields of an unsaved limit, and the request that they make. This module must not use the DOM. */
import type { Limit, LimitInput } from '../../../contracts/api/limits.ts';
import type { MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import type { Severity } from '../../../core/alerts/alert.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import type { LimitPeriod } from '../../../core/detection/rules/limit-fields.ts';
import { TEMPERATURE_RANGES } from '../../../core/detection/rules/rule-templates.ts';
import { converterBetween, isKnownUnit } from '../../../core/telemetry/unit-conversion.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { roundReading } from '../../../core/text/shown-numbers.ts';
import { formatDurationText, isAmbiguousNumber, parseDurationText } from '../../format/duration-text.ts';
import { displayUnitOfProbe, isInOtherUnit, isOfflineProbe, type Probe } from './probe.ts';

export const SIDES = ['above', 'below'] as const;
export type Side = (typeof SIDES)[number];

export interface LimitDraft {
  readonly above: string;
  readonly below: string;
  /** Of `above` and `below`. */
  readonly unit: string | null;
  /** What `above` and `below` were converted and rounded from. A side that is not edited is saved as it is here. */
  readonly exact: Bounds;
  /** In `unit`. Undefined keeps that of the limit that is replaced, and an empty text restores the default. */
  readonly margin?: string | undefined;
  /** The window in which `above` limits the consumption. Null limits the reading itself. */
  readonly per: LimitPeriod | null;
  readonly state: Limit['state'];
  readonly delay: string;
  /** Undefined keeps that of the limit or rule that is replaced. */
  readonly severity: Severity | undefined;
  readonly isExempt: boolean;
  /** The offline switch has no condition but its delay. */
  readonly isOffline: boolean;
}

export const PRESETS = ['fridge', 'freezer'] as const;
type Preset = (typeof PRESETS)[number];
const PRESET_DELAY_S = 600;
const OFFLINE_DELAY_S = 300;
const SHOWN_DIGITS = 10;
const NO_BOUNDS: Bounds = { above: null, below: null, unit: null };

export function convertTo(to: string | null, from: string | null, value: number): number {
  const converter = to === null || from === null ? undefined : converterBetween(from, to);
  return Number((converter?.convert(value) ?? value).toPrecision(SHOWN_DIGITS));
}

/** A bound as people read it. Only a converted one is rounded. */
export const showBound = (to: string | null, from: string | null, bound: number): number =>
  to === from ? bound : roundReading(convertTo(to, from, bound), to);

/** Undefined for an empty field, and NaN for one that is not a number. */
export function parseBound(text: string): number | undefined {
  const typed = text.trim();
  if (typed === '') return undefined;
  const bound = Number(typed.replace(',', '.').replace('−', '-'));
  return Number.isFinite(bound) && !isAmbiguousNumber(typed) ? bound : NaN;
}

type Bounds = Pick<Limit, 'unit' | 'below' | 'above'>;
type Condition = Bounds & Pick<Limit, 'state' | 'duration_s' | 'per'>;

function withBounds(draft: LimitDraft, exact: Bounds, unit: string | null): LimitDraft {
  const textOf = (bound: number | null): string =>
    bound === null || Number.isNaN(bound) ? '' : String(showBound(unit, exact.unit, bound));
  return { ...draft, unit, exact, above: textOf(exact.above), below: textOf(exact.below) };
}

function convertBounds({ unit: from, above, below }: Bounds, unit: string | null): Bounds {
  const { convert } = displayIn(from, unit);
  return { unit, above: above === null ? null : convert(above), below: below === null ? null : convert(below) };
}

/** The bounds to save. If neither was edited, they keep their original numbers and unit, so that rounding cannot move them. */
function boundsOf(draft: LimitDraft): Bounds {
  const opened = withBounds(draft, draft.exact, draft.unit);
  const edited = SIDES.filter((side) => parseBound(draft[side]) !== parseBound(opened[side]));
  if (edited.length === 0) return draft.exact;
  const bounds = convertBounds(draft.exact, draft.unit);
  for (const side of edited) bounds[side] = parseBound(draft[side]) ?? null;
  return bounds;
}

/** The display unit, if a limit can name it. */
export function draftUnitOf(probe: Probe): string | null {
  const { unit } = displayUnitOfProbe(probe);
  return unit !== null && isKnownUnit(unit) ? unit : null;
}

/** The same limit, shown in another unit. */
export const inUnit = (draft: LimitDraft, unit: string | null): LimitDraft =>
  withBounds({ ...draft, margin: undefined }, boundsOf(draft), unit);

/** That of the limit in force, or else of an ordinary rule, which a device's own limit may replace. */
function presentCondition(probe: Probe, { limit, other_rules: rules }: MetricAlerting): Condition | undefined {
  if (limit?.exempt === false) return { ...limit, unit: limit.unit ?? probe.unit };
  const rule = rules.find(({ band }) => band !== null);
  if (!rule?.band) return undefined;
  const state = sideOfBand(false, rule.band) === undefined ? 'on' : 'off';
  return { above: rule.band.max, below: rule.band.min, unit: probe.unit, state, duration_s: rule.duration_s ?? 0 };
}

/** @param level at which the draft would be saved */
export function initialDraft(probe: Probe, alerting: MetricAlerting, level: Limit['limit_for'] = 'device'): LimitDraft {
  const isOffline = isOfflineProbe(probe);
  const present = presentCondition(probe, alerting);
  const empty: LimitDraft = {
    above: '',
    below: '',
    unit: null,
    exact: NO_BOUNDS,
    per: present === undefined && probe.counter ? 'day' : (present?.per ?? null),
    state: null,
    delay: formatDurationText(present?.duration_s ?? (isOffline ? OFFLINE_DELAY_S : 0)),
    severity: undefined,
    isExempt: alerting.limit?.exempt === true && alerting.limit.limit_for === level,
    isOffline,
  };
  if (typeof probe.value === 'boolean') return { ...empty, state: present?.state ?? null };
  const unit = draftUnitOf(probe);
  const bounds = present ?? NO_BOUNDS;
  const keepsUnit = alerting.limit?.exempt === false && unit !== null && !isInOtherUnit(bounds, probe);
  return withBounds(empty, keepsUnit ? bounds : convertBounds(bounds, unit), unit);
}

export function withPreset(draft: LimitDraft, preset: Preset): LimitDraft {
  const { min, max } = TEMPERATURE_RANGES[preset];
  const textOf = (celsius: number): string => String(convertTo(draft.unit, 'Cel', celsius));
  const hasDelay = (parseDurationText(draft.delay) ?? 0) > 0;
  const delay = hasDelay ? draft.delay : formatDurationText(PRESET_DELAY_S);
  return { ...draft, below: textOf(min), above: textOf(max), delay };
}

type DraftProblem = 'empty' | 'number' | 'amount' | 'order' | 'margin' | 'delay';

/** Why the draft cannot be saved, if it cannot. */
export function problemOf(draft: LimitDraft): DraftProblem | undefined {
  if (draft.isExempt) return undefined;
  const above = parseBound(draft.above);
  const below = parseBound(draft.below);
  if (!draft.isOffline && (draft.state ?? above ?? below) === undefined) return 'empty';
  if (Number.isNaN(above) || Number.isNaN(below)) return 'number';
  if (draft.per !== null && (above ?? 0) < 0) return 'amount';
  if ((below ?? -Infinity) >= (above ?? Infinity)) return 'order';
  if (!((parseBound(draft.margin ?? '') ?? 0) >= 0)) return 'margin';
  return parseDurationText(draft.delay) === undefined ? 'delay' : undefined;
}

/** Undefined while the draft has a problem. */
export function conditionOf(draft: LimitDraft): Partial<LimitInput> | undefined {
  if (problemOf(draft) !== undefined) return undefined;
  if (draft.isExempt) return { exempt: true };
  const options = { duration_s: parseDurationText(draft.delay), severity: draft.severity };
  if (draft.isOffline) return options;
  if (draft.state !== null) return { state: draft.state, ...options };
  const { above, below, unit } = boundsOf(draft);
  const typed = parseBound(draft.margin ?? '');
  const margin = typed === undefined ? null : displayIn(draft.unit, unit).scale(typed);
  const bounds = { above: above ?? undefined, below: below ?? undefined, unit: unit ?? undefined };
  return { ...bounds, per: draft.per, ...(draft.margin !== undefined && { margin }), ...options };
}

export function isBeyondDraft({ value, unit }: Probe, draft: LimitDraft): boolean {
  if (draft.isExempt || draft.per !== null) return false;
  if (typeof value === 'boolean') return draft.state === (value ? 'on' : 'off');
  const band = { min: parseBound(draft.below) ?? null, max: parseBound(draft.above) ?? null };
  return sideOfBand(convertTo(draft.unit, unit, Number(value)), band) !== undefined;
}
