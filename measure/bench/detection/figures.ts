import { quantileOf } from './score-alerts.ts';

/** A figure of a report; null where it could not be measured. */
export type Figure = number | null;

export function figure(value: number | null | undefined, digits: number): Figure {
  return typeof value === 'number' && Number.isFinite(value) ? Number(value.toFixed(digits)) : null;
}

export function measured(values: readonly Figure[]): number[] {
  return values.filter((value) => value !== null);
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function meanAbsolute(values: readonly Figure[]): Figure {
  const known = measured(values);
  return figure(sum(known.map(Math.abs)) / known.length, 2);
}

export function median(values: readonly Figure[], digits: number): Figure {
  return figure(quantileOf(measured(values), 0.5), digits);
}

export function secondsAfter(originUs: number, timeUs: number | undefined): Figure {
  return timeUs === undefined ? null : figure((timeUs - originUs) / 1e6, 2);
}

export const shown = (value: Figure): string => String(value ?? '-');
