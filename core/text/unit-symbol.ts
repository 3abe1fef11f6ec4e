import { isKnownUnit } from '../telemetry/unit-conversion.ts';

/** How the console and messages write SenML's units. */
const UNIT_SYMBOLS: Readonly<Record<string, string>> = {
  Cel: '°C',
  '%RH': '% RH',
  '/': '',
  deg: '°',
  degF: '°F',
  '/100': '%',
  '/1000': '‰',
  '%EL': '%',
  count: '',
};

export function unitSymbol(unit: string | null): string {
  if (unit === null) return '';
  // A formula's unit is any text.
  if (!isKnownUnit(unit)) return unit;
  return UNIT_SYMBOLS[unit] ?? unit.replace(/^u/, 'µ').replace('Ohm', 'Ω').replace('2', '²').replace('3', '³');
}

/** The symbol after a number, where the metric's name already says that it is a humidity. */
export const valueSymbol = (unit: string | null): string => (unit === '%RH' ? '%' : unitSymbol(unit));

/** The period in which people state a rate that is measured over this many seconds. */
export function ratePeriodOf(windowS = 1): { readonly seconds: number; readonly symbol: string } {
  if (windowS >= 1800) return { seconds: 3600, symbol: 'h' };
  return windowS >= 30 ? { seconds: 60, symbol: 'min' } : { seconds: 1, symbol: 's' };
}
