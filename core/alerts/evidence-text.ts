import type { Evidence } from './alert.ts';

/** Unit suffix by rule kind. Other kinds measure ratios, counts or seconds, not the rule's unit. */
const UNIT_SUFFIXES: ReadonlyMap<string, string> = new Map([
  ['threshold', ''],
  ['rate', ' per s'],
]);

export function appendMeasureUnit(value: string, ruleKind: string, { unit }: Pick<Evidence, 'unit'>): string {
  const suffix = UNIT_SUFFIXES.get(ruleKind);
  return unit === undefined || suffix === undefined ? value : `${value} ${unit}${suffix}`;
}

export function appendReadingUnit(value: string, { unit }: Pick<Evidence, 'unit'>): string {
  return unit === undefined ? value : `${value} ${unit}`;
}
