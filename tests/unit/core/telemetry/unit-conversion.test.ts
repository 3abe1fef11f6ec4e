import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  converterBetween,
  isKnownUnit,
  suggestUnit,
  compatibleUnits,
} from '../../../../core/telemetry/unit-conversion.ts';
import { explainUnknownUnit } from '../../../../core/telemetry/senml/errors/unit-errors.ts';
import { primaryUnitOf, SENML_UNITS } from '../../../../core/telemetry/units.ts';

const cases: readonly (readonly [value: number, from: string, to: string, expected: number])[] = [
  [101_300, 'Pa', 'hPa', 1013],
  [0.0018, '/', 'ppm', 1800],
  [33.333333333333336, 'm/s', 'km/h', 120],
  [21.5, 'Cel', 'degF', 70.7],
  [-40, 'Cel', 'degF', -40],
  [212, 'degF', 'Cel', 100],
  [273.16, 'K', 'Cel', 0.01],
  [0, 'degF', 'K', 255.372222222],
  [2.5, 'm3', 'l', 2500],
  [0.25, '/', '%', 25],
  [92.1, '%RH', '%', 92.1],
  [92.1, '%', '%RH', 92.1],
  [92.1, '%RH', '/100', 92.1],
  [1, 'bar', 'hPa', 1000],
  [180, 'deg', 'rad', 3.14159265358979],
];

for (const [value, from, to, expected] of cases) {
  test(`${value} ${from} are ${expected} ${to}`, () => {
    assert.equal(converterBetween(from, to)?.convert(value), expected);
  });
}

test('a change of temperature is scaled and not shifted', () => {
  assert.equal(converterBetween('Cel', 'degF')?.scale(10), 18);
  assert.equal(converterBetween('K', 'Cel')?.scale(10), 10);
});

test('units of different quantities have nothing between them', () => {
  assert.equal(converterBetween('Cel', 'C'), undefined);
  assert.equal(converterBetween('Pa', 'Cel'), undefined);
  assert.equal(converterBetween('%RH', 'ppm'), undefined);
  assert.equal(converterBetween('/', '%RH'), undefined);
  assert.equal(converterBetween('Pa', 'no unit'), undefined);
});

test('what a person has typed in any unit comes back as it was, whatever it was stored in', async () => {
  const typed = fc
    .tuple(fc.integer({ min: -999_999, max: 999_999 }), fc.integer({ min: 0, max: 3 }))
    .map(([digits, places]) => Number(`${digits}e-${places}`));
  await fc.assert(
    fc.property(fc.constantFrom(...SENML_UNITS), typed, (unit, value) => {
      const primary = primaryUnitOf(unit);
      assert.ok(primary !== undefined);
      assert.equal(converterBetween(primary.unit, unit)?.convert(primary.toPrimary(value)), value);
    }),
    { numRuns: 1500 },
  );
});

test('the largest number stays one', () => {
  assert.equal(converterBetween('/', 'ppm')?.convert(1.7e308), Number.MAX_VALUE);
});

test('what people write for a unit is understood', () => {
  const meant = ['°C', 'C', '℃', '°F', 'HPA', 'kmh', 'µg/m³', 'm³', 'Litres', 'PPM', 'furlong'].map(suggestUnit);
  assert.deepEqual(meant, ['Cel', 'Cel', 'Cel', 'degF', 'hPa', 'km/h', 'ug/m3', 'm3', 'l', 'ppm', undefined]);
  assert.equal(isKnownUnit('°C'), false);
});

test('a suggestion never changes the quantity or the prefix', () => {
  for (const text of 'mS mHz mhz MV MA Mm Ms Mbar mbit/s Mb/s Gb b kN kT pA G t °N °S'.split(' ')) {
    assert.equal(suggestUnit(text), undefined, text);
    assert.doesNotMatch(explainUnknownUnit(text), /write/, text);
  }
  const harmless = ['S', 's', 'H', 'h', 'MHZ', 'mv', 'KWH', 'dbm', 'MIN', '°K'];
  assert.deepEqual(harmless.map(suggestUnit), ['S', 's', 'H', 'h', 'MHz', 'mV', 'kWh', 'dBm', 'min', 'K']);
});

test('the units that fit a metric begin with its own', () => {
  assert.deepEqual(compatibleUnits('Cel'), ['Cel', 'K', 'degF']);
  assert.deepEqual(compatibleUnits('%RH'), ['%RH', '%', '/100']);
  assert.ok(!compatibleUnits('%').includes('%RH'));
});

test('a unit is understood in rules and in packs however people write it', () => {
  for (const [unit, spellings] of Object.entries({
    Cel: ['°c', 'ºC', '℃', 'degC', 'deg C', 'Celsius'],
    '%RH': ['RH', '% rh'],
    '/100': ['percent', 'pct'],
    V: ['Volt', 'volts'],
    Ohm: ['ohm', 'Ω'],
    s: ['sec'],
    'km/h': ['kmh', 'KPH'],
    'm/s2': ['m/s^2', 'm/s²'],
    m3: ['m³'],
    'ug/m3': ['µg/m3', 'µg/m³', 'μg/m³', 'ug/m³'],
  })) {
    for (const spelling of spellings) {
      assert.equal(suggestUnit(spelling), unit, spelling);
      // A pack may have per cent as a unit of its own.
      const written = unit === '/100' ? '%' : unit;
      assert.equal(explainUnknownUnit(spelling), `"${spelling}" is not a SenML unit: write ${written}`);
    }
  }
});

test('units of people are what they are in others', () => {
  for (const [value, from, expected, to] of [
    [1, 'psi', 68.94757293168, 'hPa'],
    [1, 'mbar', 1, 'hPa'],
    [1, 'kPa', 10, 'mbar'],
    [60, 'mph', 96.56064, 'km/h'],
    [1, 'kn', 1.852, 'km/h'],
    [12, 'in', 1, 'ft'],
    [1, 'ft', 30.48, 'cm'],
    [60, 'l/min', 1, 'l/s'],
    [1, 'm3/h', 1000, 'l/h'],
    [3600, 'l/h', 1, 'l/s'],
    [2, 'kg', 2000, 'g'],
    [60, '1/min', 1, 'Hz'],
  ] as const) {
    assert.equal(converterBetween(from, to)?.convert(value), expected, `${from} in ${to}`);
  }
});

test('a change stays as it is in its own unit', () => {
  assert.equal(converterBetween('Cel', 'Cel')?.scale(2.5), 2.5);
});

test('a very small value keeps its digits in another unit', () => {
  assert.equal(converterBetween('ug/m3', 'kg/m3')?.convert(0.25), 2.5e-10);
});
