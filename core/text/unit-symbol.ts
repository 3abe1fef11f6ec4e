/** How the console and messages write SenML's units. */
const UNIT_SYMBOLS: Readonly<Record<string, string>> = {
  'm/s2': 'm/s²',
  'm2/s': 'm²/s',
  'm/s': 'm/s',
  Cel: '°C',
  '%RH': '% RH',
  '/': '',
  m3: 'm³',
  'm3/s': 'm³/s',
  'W/m2': 'W/m²',
  deg: '°',
  degF: '°F',
  '/100': '%',
  '%EL': '%',
  'kg/m3': 'kg/m³',
  'ug/m3': 'µg/m³',
  'm3/h': 'm³/h',
  m2: 'm²',
  Ohm: 'Ω',
  count: '',
};

export function unitSymbol(unit: string | null): string {
  return unit === null ? '' : (UNIT_SYMBOLS[unit] ?? unit);
}

/** The symbol after a number, where the metric's name already says that it is a humidity. */
export const valueSymbol = (unit: string | null): string => (unit === '%RH' ? '%' : unitSymbol(unit));

/** The period in which people state a rate that is measured over this many seconds. */
export function ratePeriodOf(windowS = 1): { readonly seconds: number; readonly symbol: string } {
  if (windowS >= 1800) return { seconds: 3600, symbol: 'h' };
  return windowS >= 30 ? { seconds: 60, symbol: 'min' } : { seconds: 1, symbol: 's' };
}
