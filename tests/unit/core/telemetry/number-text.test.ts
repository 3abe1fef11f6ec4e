import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { suggestJsonNumber, isMissingValueText, parseLocalisedNumber } from '../../../../core/telemetry/number-text.ts';
import { explainNumericString } from '../../../../core/telemetry/senml/errors/text-value.ts';

test('numbers are known however people write them, and said as JSON writes them', () => {
  for (const [text, advice] of [
    ['45,5', '45.5'],
    ['-0,25', '-0.25'],
    ['\u22125', '-5'],
    ['\u20135,5', '-5.5'],
    ['1,234.5', '1234.5'],
    ['1.234,5', '1234.5'],
    ['1,234', '1.234 or 1234'],
    ['0,123', '0.123'],
    ['1\u00a0013,25', '1013.25'],
    ['1\u2019000', '1000'],
    ['21.5°C', '21.5 with the unit Cel'],
    ['21,5 ºC', '21.5 with the unit Cel'],
    ['21.5 C', '21.5 with the unit Cel'],
    ['70 °F', '21.11 with the unit Cel'],
    ['50 %', '50 with the unit %'],
    ['1013 hPa', '1013 with the unit hPa'],
    ['٤٥٫٥', '45.5'],
    ['०५', '5'],
    ['４５', '45'],
    ['007', '7'],
    ['-007', '-7'],
    ['+.55', '0.55'],
    ['1e10', '1e10'],
    ['-1,234,567', '-1234567'],
    ['1,234,567.8', '1234567.8'],
  ] as const) {
    assert.equal(suggestJsonNumber(text), `${text} is not a number: write ${advice}`);
  }
});

test('what is no number is none', () => {
  for (const text of [
    '',
    'open',
    '1.2.3',
    '12,5,7',
    '2026-12-17',
    '192.168.1.1',
    '5G',
    'A4',
    '-',
    '°',
    '1 2',
    '1 000 x',
    '1,234.5.6',
    '9'.repeat(41),
  ]) {
    assert.equal(parseLocalisedNumber(text), undefined, text);
  }
  assert.ok(['nan', 'NaN', '-inf', '1.#QNAN', 'ovf', 'N/A', 'None', '-nan(ind)', ' nan '].every(isMissingValueText));
  assert.ok(!['nano', 'info', '', '0'].some(isMissingValueText));
});

test('a number in the way of one country is read back by that of JSON', async () => {
  // Adding 0 takes the sign off of -0.
  const numbers = fc.double({ min: -1e6, max: 1e6, noNaN: true }).map((value) => Number(value.toFixed(2)) + 0);
  await fc.assert(
    fc.property(numbers, (value) => {
      const german = value.toFixed(2).replace('.', ',');
      const swiss = new Intl.NumberFormat('de-CH', { minimumFractionDigits: 2 }).format(value);
      for (const text of [german, swiss]) assert.equal(Number(parseLocalisedNumber(text)?.numbers[0]), value, text);
    }),
  );
});

test('a text may look like a number, unless it has a unit of its own', () => {
  for (const text of ['007', '1.10', '12V', 'open'])
    assert.equal(explainNumericString('state', text, undefined), undefined, text);
  assert.equal(explainNumericString('temp', '21.5', 'Cel'), '"21.5" is sent as a string: write "v":21.5');
  assert.equal(explainNumericString('temp', '45,5', undefined), '45,5 is not a number: write 45.5, as "v"');
  assert.equal(
    explainNumericString('temp', 'nan', 'Cel'),
    'temp has no value (nan): omit the record until there is one',
  );
  assert.equal(explainNumericString('mode', 'auto', 'Cel'), undefined);
});

test('spaces, a point at the end and a sign that only looks like degrees do not hide a number', () => {
  assert.deepEqual(parseLocalisedNumber(' 21. ° C '), { numbers: ['21'], unit: 'Cel', mayBeText: false });
  assert.deepEqual(parseLocalisedNumber('90º'), { numbers: ['90'], unit: 'deg', mayBeText: false });
  assert.deepEqual(parseLocalisedNumber('50%'), { numbers: ['50'], unit: '%', mayBeText: false });
});

test('long numbers are read with their signs, groups and exponents, and not out of a longer text', () => {
  for (const text of ['-12 345 678,25', '-12,345,678.25', '-12.345.678,25']) {
    assert.deepEqual(parseLocalisedNumber(text)?.numbers, ['-12345678.25'], text);
  }
  for (const [text, number] of [
    ['12,345,678', '12345678'],
    ['1,5e10', '1.5e10'],
    ['1,5e-3', '1.5e-3'],
    ['1e-3', '1e-3'],
  ] as const) {
    assert.deepEqual(parseLocalisedNumber(text)?.numbers, [number], text);
  }
  for (const number of ['1 234', '1,234.5', '1.234,5', '1,234,567']) {
    for (const text of [`#${number}`, `${number}#`]) assert.equal(parseLocalisedNumber(text), undefined, text);
  }
});

test('a unit may stand right behind its number', () => {
  assert.deepEqual(
    ['12V', '3m3', '300°K'].map((text) => parseLocalisedNumber(text)?.unit),
    ['V', 'm3', 'K'],
  );
});

test('a comma can be read in two ways only between up to three digits and exactly three', () => {
  assert.deepEqual(parseLocalisedNumber('-123,456')?.numbers, ['-123.456', '-123456']);
  assert.deepEqual(parseLocalisedNumber('1013,250')?.numbers, ['1013.250']);
  assert.deepEqual(parseLocalisedNumber('47,4979')?.numbers, ['47.4979']);
});

test('a text that only ends like a missing value is not taken for one', () => {
  for (const text of ['Henan', 'errors: none']) assert.equal(isMissingValueText(text), false, text);
});
