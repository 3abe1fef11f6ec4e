import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceName } from '../../../core/identity/device-name.ts';
import { parsePosition } from '../../../cli/fleet/devices/position-option.ts';
import { formatCsv } from '../../../core/text/format-csv.ts';
import { formatTable } from '../../../cli/output/table.ts';
import { readApiKey } from '../../../cli/fleet/send/send-reading.ts';
import { toSenmlValue } from '../../../cli/fleet/send/parse-value.ts';
import { unwrapOutcome } from '../../../cli/unwrap-outcome.ts';
import { newDeviceSchema } from '../../../contracts/operations/device.ts';
import { parseInput } from '../../../control/outcome.ts';
import { successResult } from '../../../core/result.ts';

const measured = (value: string, unit?: string, isText = false) =>
  toSenmlValue({ device: 'dev-1', metric: 'temp', value, unit }, isText);

test('what is typed is a number, true, false or a text', () => {
  for (const [value, unit, member] of [
    ['21.5', 'Cel', { v: 21.5 }],
    ['-4e3', undefined, { v: -4000 }],
    ['true', undefined, { vb: true }],
    ['open', undefined, { vs: 'open' }],
    ['007', undefined, { vs: '007' }],
    ['0x1F', undefined, { vs: '0x1F' }],
    ['05', 'Cel', { v: 5 }],
  ] as const) {
    assert.deepEqual(measured(value, unit), member, value);
  }
  assert.deepEqual(measured('45,5', undefined, true), { vs: '45,5' });
});

test('what is nearly a number is refused with the right one', () => {
  assert.throws(() => measured('45,5', 'Cel'), /45,5 is not a number: write 45\.5; --text sends it as text/);
  assert.throws(() => measured('\u22125', 'Cel'), /write -5;/);
  assert.throws(() => measured('21.5°C'), /write 21\.5 with the unit Cel;/);
  assert.throws(() => measured('12V'), /write 12 with the unit V;/);
  assert.throws(() => measured('nan', 'Cel'), /nan is a missing value: there is nothing to send/);
});

test('a coordinate in another form is named with what to write', () => {
  for (const [lat, advice] of [
    ['19,43', 'write 19.43'],
    ['19.43N', 'write 19.43'],
    ['19.43 S', 'write -19.43'],
    ['19.43°', 'write 19.43'],
    ['19°25\'48"N', 'write 19.43'],
    ['north', 'write it like 19.43, and -19.43 for south or west'],
  ] as const) {
    assert.throws(
      () => parsePosition({ lat, lon: '1' }),
      new RegExp(`^UsageFailure: --lat ${lat} is not a number of degrees: ${advice}$`),
    );
  }
  const beyond = parseInput(newDeviceSchema, { device: 'dev-1', ...parsePosition({ lat: '99.1', lon: '19.4' }) });
  assert.throws(() => unwrapOutcome(beyond), /--lat 99\.1 is out of range: use degrees from -90 to 90/);
  assert.throws(() => parsePosition({ lat: '19.4' }), /are both required/);
  assert.deepEqual(parsePosition({ lat: '19.4', lon: '-99.1' }), { lat: 19.4, lon: -99.1 });
});

test('an API key in a wrong form is described and not shown', () => {
  const secret = 'tt_YuJhitwU0gsw_TXmpx3JsQZvTPC7eyrKpl4QAmGOdb81EIUiY';
  assert.equal(readApiKey({ apiKey: `${secret}\r\n` }), secret);
  for (const [apiKey, form] of [
    [`${secret}\nolder`, 'it contains a line break'],
    [`Key: ${secret}`, 'it contains a space'],
  ] as const) {
    assert.throws(
      () => readApiKey({ apiKey }),
      (error: Error) =>
        error.message.includes(form) && !error.message.includes('YuJ') && !error.message.includes('older'),
    );
  }
});

test('a name is in any script, and turns no line around', () => {
  assert.deepEqual(parseDeviceName(' Tűztorony '), successResult('Tűztorony'));
  assert.deepEqual(parseDeviceName('e\u0301'), successResult('\u00e9'));
  for (const [text, mistake] of [
    ['a\u202eb', /control characters/],
    ['a\nb', /line break/],
    ['塔'.repeat(101), /101 characters, and 100 is the most/],
  ] as const) {
    const parsed = parseDeviceName(text);
    assert.match(parsed.ok ? '' : parsed.error, mistake);
  }
});

test('columns stand below one another in every script', () => {
  assert.deepEqual(
    formatTable(
      ['name', 'id'],
      [
        ['東京タワー', 'a'],
        ['e\u0301', 'b'],
        ['🌋', 'c'],
      ],
      undefined,
    ),
    ['name        id', '東京タワー  a', 'e\u0301           b', '🌋          c'],
  );
  assert.deepEqual(formatTable(['n'], [['東京タワー']], 6), ['n', '東京…']);
});

test('a spreadsheet runs nothing of what a device sends', () => {
  const texts = ['=1+1', '+1', '-1', '@SUM(A1)', 'a,b', 'say "x"', 'plain', 'two\nlines'];
  assert.deepEqual(formatCsv(['v'], [...texts.map((text) => [text]), [-1.5], [null]]), [
    ...['v', "'=1+1", "'+1", "'-1", "'@SUM(A1)", '"a,b"', '"say ""x"""', 'plain', 'two\\nlines', '-1.5', ''],
  ]);
});
