import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainFieldTypeError } from '../../../../../../core/telemetry/senml/errors/field-type-error.ts';
import { archivedMetricName } from '../../../../../../core/telemetry/archived-metric.ts';
import { explainTimeUnitError } from '../../../../../../core/telemetry/senml/errors/time-unit.ts';
import {
  explainWrongTemperatureUnit,
  explainCoulombOrFarad,
  explainUnknownUnit,
  metricNeedsUnit,
} from '../../../../../../core/telemetry/senml/errors/unit-errors.ts';
import { compatibleUnits } from '../../../../../../core/telemetry/unit-conversion.ts';
import { SENML_UNITS } from '../../../../../../core/telemetry/units.ts';

const explain = (label: string, value: unknown, name: unknown = 'soil') =>
  explainFieldTypeError({ n: name, [label]: value }, label);

test('a record without a value is to be left out, and another member alone', () => {
  const leaveOut = 'omit the record until there is one';
  for (const label of ['v', 'vs', 'vb', 's']) {
    assert.equal(explain(label, null), `soil has no value (${label} is null): ${leaveOut}`);
  }
  assert.equal(explain('v', NaN, ''), `the record has no value (v is NaN): ${leaveOut}`);
  assert.equal(explain('v', 'nan', 7), `the record has no value (nan): ${leaveOut}`);
  assert.equal(explain('v', null, 'x'.repeat(50)), `${'x'.repeat(40)} has no value (v is null): ${leaveOut}`);
  assert.equal(explainFieldTypeError(null, 'v'), `the record has no value (v is undefined): ${leaveOut}`);
  for (const label of ['t', 'u', 'bver']) assert.equal(explain(label, null), `${label} is null: omit it`);
  assert.equal(explain('t', -Infinity), 't is infinite, or too large for a number: omit the record');
});

test('a member of another type is told what it has to be', () => {
  for (const [label, value, expected] of [
    ['vb', 1, 'vb must be true or false, not 1'],
    ['vb', 'true', 'vb must be true or false, not "true"'],
    ['bver', '10', 'bver must be an integer, not "10": omit it'],
    ['u', 7, 'u must be a string, not 7'],
    ['bn', [], 'bn must be a string, not an array'],
    ['bu', {}, 'bu must be a string, not an object'],
    ['vs', true, 'vs must be a string, not true'],
    ['v', true, 'v must be a number: write "vb":true'],
    ['s', true, 's must be a number, not true'],
    ['v', {}, 'v must be a number, not an object'],
    ['v', 'open', 'v must be a number, not "open": send a string as "vs"'],
    ['s', 'open', 's must be a number, not "open"'],
    ['v', 'o'.repeat(40), `v must be a number, not "${'o'.repeat(40)}": send a string as "vs"`],
    ['v', 'o'.repeat(41), 'v must be a number, not a string of 41 characters: send a string as "vs"'],
    ['v', '21.5', '21.5 is not a number: write 21.5, without quotes'],
  ] as const) {
    assert.equal(explain(label, value), expected);
  }
});

test('a written time is told in seconds when its offset says which time it is', () => {
  const of = (text: string) => explain('bt', text).split(': ')[1];
  assert.equal(of('2026-12-17T10:00:00.5Z'), 'write Unix seconds, 1797501600.5');
  assert.equal(of('2026-12-17 10:00:00+01:00'), 'write Unix seconds, 1797498000');
  for (const text of ['2026-12-17T10:00:00', '2026-13-17T10:00:00Z', 'at 2026-12-17T10:00:00Z']) {
    assert.equal(of(text), 'write Unix seconds', text);
  }
});

test('a time in a finer unit is told in seconds, from 1973 on', () => {
  assert.equal(explainTimeUnitError(1e11 - 1), undefined);
  assert.equal(explainTimeUnitError(1e11), '100000000000 is a time in milliseconds; write it in seconds: 100000000');
  assert.match(
    explainTimeUnitError(1_734_567_891_123_456) ?? '',
    /in microseconds; write it in seconds: 1734567891.123456$/,
  );
  assert.match(explainTimeUnitError(1e17) ?? '', /in nanoseconds; write it in seconds: 100000000$/);
  assert.equal(explainTimeUnitError(1e20), undefined);
});

test('a unit that SenML does not know is quoted as long as it is short, with the one that is meant', () => {
  assert.equal(explainUnknownUnit(' Percent '), '" Percent " is not a SenML unit: write %');
  assert.equal(explainUnknownUnit('LX'), '"LX" is not a SenML unit: write lx');
  assert.equal(
    explainUnknownUnit('x'.repeat(24)),
    `"${'x'.repeat(24)}" is not a SenML unit: see RFC 8428 and RFC 8798`,
  );
  assert.equal(explainUnknownUnit('x'.repeat(25)), 'this is not a SenML unit: see RFC 8428 and RFC 8798');
});

test('a sender of a unit that only limits accept is told how to convert its value', () => {
  assert.match(explainUnknownUnit('degF'), /: subtract 32 from the value, divide it by 1.8, and write Cel$/);
  assert.match(explainUnknownUnit('L/min'), /: divide the value by 60, and write l\/s$/);
  assert.match(explainUnknownUnit('psi'), /: multiply the value by 68.94757, and write hPa$/);
  assert.match(explainUnknownUnit('knots'), /: multiply the value by 1.852, and write km\/h$/);
  assert.match(explainUnknownUnit('µS/cm'), /: divide the value by 10000, and write S\/m$/);
  const others = SENML_UNITS.flatMap(compatibleUnits).filter((unit) => !SENML_UNITS.includes(unit));
  assert.ok(others.includes('m3/h'));
  for (const unit of new Set(others)) assert.match(explainUnknownUnit(unit), /write \S+$/);
});

test('coulombs and farads are degrees where the name of the metric says so', () => {
  const celsius = 'C is coulomb, a charge: write Cel for degrees Celsius';
  assert.equal(explainCoulombOrFarad('C', 21), celsius);
  assert.equal(
    explainCoulombOrFarad('F', 212),
    'F is farad, a capacitance: write 100 with the unit Cel for degrees Fahrenheit',
  );
  assert.match(explainCoulombOrFarad('F', undefined) ?? '', /write degrees with the unit Cel for degrees Fahrenheit/);
  assert.equal(explainCoulombOrFarad('K', 21), undefined);
  for (const name of ['Temp', 'thermistor', 'dewpoint', 'dew_point'])
    assert.equal(explainWrongTemperatureUnit(name, 'C', 21), celsius);
  assert.equal(explainWrongTemperatureUnit('charge', 'C', 21), undefined);
  assert.equal(explainWrongTemperatureUnit('temp', 'Cel', 21), undefined);
  assert.deepEqual(['air-temp', 'Humidity', 'pressure', 'count'].map(metricNeedsUnit), [true, true, true, false]);
});

test('a metric that was set aside is named after its original, and no two alike', () => {
  assert.equal(archivedMetricName.next('pressure', new Set()), 'pressure.before-1');
  assert.equal(archivedMetricName.next('pressure', new Set(['pressure.before-1'])), 'pressure.before-2');
  assert.equal(archivedMetricName.next('p'.repeat(64), new Set()), `${'p'.repeat(55)}.before-1`);
  assert.equal(archivedMetricName.originalOf('pressure.before-12'), 'pressure');
  for (const name of ['pressure', 'pressure.before-', '.before-1', 'pressure.before-1x']) {
    assert.equal(archivedMetricName.originalOf(name), undefined, name);
  }
});

for (const [unit, spellings] of Object.entries({
  Cel: ['°C', 'ºC', '℃', 'degC', 'deg C', 'Celsius'],
  deg: ['°'],
  '%': ['percent', 'pct'],
  '%RH': ['rh', '% RH', '%rF'],
  V: ['volt', 'Volts'],
  A: ['amp', 'Ampere'],
  W: ['watt'],
  Ohm: ['ohm', 'Ω'],
  lx: ['lux'],
  hPa: ['mbar'],
  s: ['sec'],
  'km/h': ['kmh', 'kph'],
  'm/s2': ['m/s^2', 'm/s²'],
  m3: ['m³'],
  m2: ['m²'],
  'ug/m3': ['µg/m3', 'µg/m³', 'μg/m³', 'ug/m³'],
})) {
  test(`who writes ${spellings.join(' or ')} is told to write ${unit}`, () => {
    for (const spelling of spellings) assert.ok(explainUnknownUnit(spelling).endsWith(`: write ${unit}`), spelling);
  });
}
