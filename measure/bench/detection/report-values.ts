import { interpolatedQuantile, round, sum } from '../../../testbed/report/statistics.ts';

/** A rounded report value; null if it could not be measured. */
export type ReportValue = number | null;

export function roundOrNull(value: number | null | undefined, digits: number): ReportValue {
  return typeof value === 'number' && Number.isFinite(value) ? round(value, digits) : null;
}

export function withoutNulls(values: readonly ReportValue[]): number[] {
  return values.filter((value) => value !== null);
}

export function meanAbsolute(values: readonly ReportValue[]): ReportValue {
  const known = withoutNulls(values);
  return roundOrNull(sum(known.map(Math.abs)) / known.length, 2);
}

export function medianOrNull(values: readonly ReportValue[], digits: number): ReportValue {
  return roundOrNull(interpolatedQuantile(withoutNulls(values), 0.5), digits);
}

export function largestOrNull(values: readonly ReportValue[], digits: number): ReportValue {
  return roundOrNull(Math.max(...withoutNulls(values)), digits);
}

export function secondsAfter(originUs: number, timeUs: number | undefined): ReportValue {
  return timeUs === undefined ? null : roundOrNull((timeUs - originUs) / 1e6, 2);
}

export const formatValue = (value: ReportValue): string => String(value ?? '-');

/** For scores that exist only for some recordings, such as the error of a magnitude that was shown. */
export function listNullFields(fields: Readonly<Record<string, unknown>>): string[] {
  return Object.keys(fields).filter((name) => fields[name] === null);
}
