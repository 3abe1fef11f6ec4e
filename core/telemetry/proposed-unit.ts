/** The units that the inbox proposes. Unlike the gateway's guesses, they apply only if a person adopts them. */

/** Units that a name can end with. Those that differ only in case, such as mW and MW, are left out. */
const ENDINGS: ReadonlyMap<string, string> = new Map([
  ...'kWh Wh kW kVA kvar mV Hz hPa kPa mbar psi ppm ppb lx dBm m3 m3/h l/min l/h ug/m3 mg/l kg cm km/h mph'
    .split(' ')
    .map((unit) => [unit.toLowerCase().replace('/', '_'), unit] as const),
  ...Object.entries({ pct: '%', percent: '%', lux: 'lx', rpm: '1/min', watts: 'W', volts: 'V', amps: 'A' }),
  ...Object.entries({ litres: 'l', liters: 'l', lpm: 'l/min', ugm3: 'ug/m3', kmh: 'km/h' }),
]);

/** The first match decides. A short ending is as often a phase, a side or an average, so it needs a word that fits it. */
const NAMES: readonly (readonly [name: RegExp, unit: string, min?: number, max?: number])[] = [
  [/_(?:volt|voltage|v?batt?|battery|cell|solar|pv|supply|bus|grid|mains|input|output)(?:_l?\d)?_v$/, 'V'],
  [/_(?:power|load|solar|pv|grid|import|export|consumption|heater|pump|input|output)(?:_l?\d)?_w$/, 'W'],
  [/_(?:current|load|charge)(?:_l?\d)?_a$/, 'A'],
  [/_(?:current|load|charge)_ma$/, 'mA'],
  [/_(?:water|volume|tank|fuel|oil)(?:_level|_total|_used|_today)?_l$/, 'l'],
  [/_(?:level|distance|depth|height|altitude)_m$/, 'm'],
  [/_pressure_pa$/, 'Pa'],
  [/_pressure_bar$/, 'bar'],
  [/_batt?(?:ery)?(?:_level)?$/, '%', 15, 100],
  [/_v?batt?(?:ery)?$/, 'V', 2, 4.5],
  [/_(?:v?batt?(?:ery)?|voltage)$/, 'mV', 2000, 4500],
  [/_voltage(?:_l?[1-3abc])?$/, 'V', 0, 500],
  [/_power(?:_l?[1-3abc])?$/, 'W'],
  [/_current(?:_l?[1-3bc])?$/, 'A', 0, 32],
  [/_freq(?:uency)?$/, 'Hz', 45, 65],
  [/_pressure$/, 'hPa', 800, 1100],
  [/_pressure$/, 'Pa', 80_000, 110_000],
  [/_e?co2$/, 'ppm', 250, 40_000],
  [/_pm_?(?:1|1_0|10|25|2_5)$/, 'ug/m3', 0, 1000],
  [/_illuminance$/, 'lx', 0],
  [/_rssi$/, 'dBm', -140, -1],
  [/_(?:humidity|hum|rh)$/, '%RH', 1, 100],
  // A fridge in Fahrenheit reads 33 or more.
  [/_temp(?:erature)?$/, 'Cel', -40, 32],
];

/** These words make it another quantity: a price per kWh, an ADC count, a radio's power. */
const OTHER_QUANTITY =
  /_(?:per|price|cost|tariff|eur|usd|raw|adc|abs|absolute|delta|diff|[mk]?g_m3|(?:apparent|reactive|[tr]x|wifi|signal)_power)(?:_|$)/;
const BATTERY = /batt?(?:ery)?$/;
const CAMEL_CASE_BOUNDARY = /(?<=[a-z]{2})(?=[A-Z])/g;

/** Returns undefined when in doubt: a wrong unit is worse than none. */
export function proposeUnit(name: string, value: unknown): string | undefined {
  const words = name
    .replace(CAMEL_CASE_BOUNDARY, '_')
    .toLowerCase()
    .split(/[_.-]+/);
  const text = `_${words.join('_')}`;
  if (typeof value !== 'number' || OTHER_QUANTITY.test(text)) return undefined;
  const ending = ENDINGS.get(words.slice(-2).join('_')) ?? ENDINGS.get(words.at(-1) ?? '');
  if (ending !== undefined) return ending === '%' && words.includes('humidity') ? '%RH' : ending;
  const [, unit] =
    NAMES.find(([pattern, , min = value, max = value]) => pattern.test(text) && value >= min && value <= max) ?? [];
  // A battery at 3 may be in volts or bars, and one at 24.6 in volts or percent.
  const isDoubtful = unit === 'V' ? Number.isInteger(value) : !Number.isInteger(value);
  return BATTERY.test(text) && isDoubtful ? undefined : unit;
}
