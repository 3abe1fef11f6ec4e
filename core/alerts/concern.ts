/** Ranks alerts of equal severity by what they are about. Severities stay as they are, because routes filter by them. */
import { z } from 'zod';
import { severitySchema, type Severity } from './alert.ts';

export const concernSchema = z.enum(['hazard', 'temperature', 'value', 'humidity', 'battery', 'silence']);
export type Concern = z.infer<typeof concernSchema>;

const RANKS: Record<Concern, number> = { hazard: 0, temperature: 1, value: 2, humidity: 3, battery: 3, silence: 4 };

/** The names of detectors' on/off states. `moisture` and `gas` are also measurements, which then have a unit. */
export const ALARM_METRIC = /^(?:smoke|leak|water_leak|moisture|gas|carbon_monoxide)(?:_|$)/;

const HAZARD = /(?:^|_)(?:(?:water)?leak(?:age)?|flood|wet|smoke|fire|gas|lpg|methane|ch4|h2s|co|monoxide)(?:_|$)/;
const SUPPLY = /meter|total|consum|usage|pulse|count|tank|valve|resistance/;
/** A detector reports a state or a concentration. A gas meter's m³ and a leakage current's A are ordinary values. */
const CONCENTRATION_UNIT = /^(?:pp[mb]|[/%]|.?g\/m3)$/;

interface ConcernedValue {
  readonly metric: string;
  readonly unit?: string | null | undefined;
}

function concernOfValue({ metric, unit = null }: ConcernedValue): Concern {
  const name = metric.replaceAll(/(?<=[a-z])(?=[A-Z])|\W/g, '_').toLowerCase();
  if (unit === 'Cel' || unit === 'degF' || (unit === 'K' && !/colou?r/.test(name))) return 'temperature';
  if (/(?:^|_)v?bat(?:t|_|$)/.test(name)) return 'battery';
  const isDetector =
    unit === null ? HAZARD.test(name) || ALARM_METRIC.test(name) : CONCENTRATION_UNIT.test(unit) && HAZARD.test(name);
  if (isDetector && !SUPPLY.test(name)) return 'hazard';
  if (unit === '%RH' || /humid|moist/.test(name)) return 'humidity';
  return unit === null && /(?:^|_)temp/.test(name) ? 'temperature' : 'value';
}

/** @param values the value that raised the alert, or a formula's inputs, of which the gravest counts */
export function concernOf(ruleKind: string, values: readonly ConcernedValue[]): Concern {
  if (ruleKind === 'absence') return 'silence';
  if (ruleKind === 'quorum') return 'hazard';
  return values.map(concernOfValue).sort((a, b) => RANKS[a] - RANKS[b])[0] ?? 'value';
}

interface ConcernedAlert {
  readonly rule: { readonly kind: string };
  readonly excursion?: { readonly metric: string | null; readonly unit: string | null } | undefined;
  readonly formula?: { readonly raised: { readonly inputs: readonly ConcernedValue[] } } | undefined;
}

/** The same for an alert in the form of the REST API. */
export const concernOfAlert = ({ rule, excursion, formula }: ConcernedAlert): Concern =>
  concernOf(rule.kind, formula?.raised.inputs ?? [{ metric: excursion?.metric ?? '', unit: excursion?.unit }]);

export interface Gravity {
  readonly severity: Severity;
  /** Defaults to `value`. */
  readonly concern?: Concern | undefined;
  readonly escalated?: boolean | undefined;
  readonly durationMs?: number | undefined;
}

/** Sorts the gravest first: by severity, then by concern, then the escalated, then the longest. */
export const byGravity = (a: Gravity, b: Gravity): number =>
  severitySchema.options.indexOf(a.severity) - severitySchema.options.indexOf(b.severity) ||
  RANKS[a.concern ?? 'value'] - RANKS[b.concern ?? 'value'] ||
  Number(b.escalated === true) - Number(a.escalated === true) ||
  (b.durationMs ?? 0) - (a.durationMs ?? 0);
