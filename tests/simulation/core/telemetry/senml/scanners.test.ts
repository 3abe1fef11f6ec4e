import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { SENML_CBOR, SENML_JSON } from '../../../../../contracts/protocol/unverified-envelope.ts';
import { encodeSenmlCbor } from '../../../../../contracts/protocol/senml-cbor.ts';
import { parseDeviceId } from '../../../../../core/identity/ids.ts';
import { assertScannerMatchesDecoder } from '../../../../../measure/fuzz/oracles/scanned-pack.ts';

const CREATED_S = 1_734_567_891;
const context = {
  deviceId: parseDeviceId('dev-1')!,
  createdUs: CREATED_S * 1e6,
  maxAgeUs: 604_800e6,
  maxAheadUs: 30e6,
};

/** Returns whether the scanner read the pack, after checking that the result equals that of a full decode. */
const scansJson = (text: string) => assertScannerMatchesDecoder(Buffer.from(text), SENML_JSON, context);
const scansCbor = (bytes: Uint8Array) => assertScannerMatchesDecoder(bytes, SENML_CBOR, context);

/** Usually the first value, sometimes one of the others. */
const mostly = (usual: string, ...others: readonly string[]): fc.Arbitrary<string> =>
  fc.oneof({ weight: 40, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));

const numbers = fc.oneof(
  { weight: 20, arbitrary: fc.double({ min: -100, max: 100, noNaN: true }).map((value) => JSON.stringify(value)) },
  { weight: 20, arbitrary: fc.integer({ min: -1e6, max: 1e6 }).map((value) => (value / 1e5).toFixed(5)) },
  fc.constantFrom(
    '-0',
    '0.0',
    '01',
    '1.',
    '.5',
    '-',
    '1e3',
    '1E-400',
    '12345678901234567890',
    '0.1e1',
    '+1',
    '"1"',
    '--1',
    'null',
    '1.2.3',
    '0.30000000000000004',
    '-0.000',
    '1234567890123456789.125',
    '9'.repeat(400),
  ),
);
const records = fc.array(
  fc.record({
    name: mostly('"x"', '"y"', '"dev-1:x"', '"temp"', '"lat"', '"a b"', '"\\u0078"', '"é"', '""', '"alt"', '7'),
    value: numbers,
    time: mostly(
      '',
      ',"t":0',
      ',"t":-1',
      ',"t":1e9',
      ',"t":-0.0000004',
      ',"t":0.1234567',
      ',"t":-0',
      ',"t":60',
      ',"t":"1"',
    ),
    more: mostly(
      '',
      ',"u":"m/s2"',
      ',"v":1',
      ',"vb":true',
      ',"s":1',
      ',"x_":1',
      ' ',
      ',"vs":"a"',
      ',"ut":1',
      ',"n":"x"',
      ',"bv":1',
      ',"bu":"km/h"',
      ',"bn":"a"',
      ',"bt":1734567880',
      ',"e_":1',
      ',"vi_":[1]',
    ),
  }),
  { maxLength: 12 },
);

test('a scanned pack has the same readings or errors as a fully decoded one, in JSON and CBOR', async () => {
  const scanned = { json: 0, cbor: 0 };
  await fc.assert(
    fc.property(
      mostly('"bn":"dev-1:",', '', '"bn":"other:",', '"bn":"dev-1:","bn":"dev-1:",', '"bver":10,'),
      mostly(`"bt":${CREATED_S - 20}.123456,`, '', '"bt":5,', `"bt":${CREATED_S + 100},`, `"bt":${CREATED_S}000,`),
      mostly('"bu":"m/s2",', '', '"bu":"km/h",', '"bu":"C",', '"bu":"lat",', '"bu":"m",', '"bu":"?",'),
      records,
      mostly(']', ' ]', ']]', '', ',]', '] '),
      (name, time, unit, given, end) => {
        const texts = given.map(({ name: n, value, time: t, more }, index) => {
          const at = t === '' && index > 0 ? `,"t":${index / 100}` : t;
          return `{${index === 0 ? name + time + unit : ''}"n":${n},"v":${value}${at}${more}}`;
        });
        const text = `[${texts.join(',')}${end}`;
        if (!scansJson(text)) return;
        scanned.json += 1;
        if (scansCbor(encodeSenmlCbor(JSON.parse(text) as Record<string, unknown>[]))) scanned.cbor += 1;
      },
    ),
    { numRuns: 2000 },
  );
  assert.ok(scanned.json > 400 && scanned.cbor > 400, JSON.stringify(scanned));
});

const RECORDS = [
  { bn: 'dev-1:', bt: CREATED_S - 0.75, bu: 'm', bv: 1, n: 'x', v: 1.5, t: -2 },
  { n: 'x', v: -300, u: 'mm' },
  { n: 'y', v: Math.fround(0.1) },
  { n: 'z', dt_: 0.01, e_: -3, vi_: [1, -70_000, 300] },
];
const SMALL = JSON.stringify(RECORDS);

test('numeric packs are scanned whatever their spacing and number format', () => {
  assert.ok(scansJson(SMALL));
  assert.ok(scansJson(` ${JSON.stringify(RECORDS, null, '\t').replaceAll('\n', '\r\n')}\n`));
  for (const value of ['2e1', '2E-7', '-0.0', '0.30000000000000004', '9007199254740993', '1e-400']) {
    assert.ok(scansJson(SMALL.replace('1.5', value)), value);
  }
  assert.ok(scansCbor(encodeSenmlCbor(RECORDS)));
});

test('a JSON pack that is truncated or damaged anywhere is never misread', () => {
  for (let at = 0; at < SMALL.length; at += 1) {
    assert.ok(!scansJson(SMALL.slice(0, at)));
    for (const character of '?\\"0.e-, }]\u0000é') scansJson(SMALL.slice(0, at) + character + SMALL.slice(at + 1));
  }
});

test('a CBOR pack that is truncated or damaged anywhere is never misread', () => {
  const bytes = encodeSenmlCbor(RECORDS);
  for (let at = 0; at < bytes.length; at += 1) {
    assert.ok(!scansCbor(bytes.subarray(0, at)));
    for (const byte of [0, 2, 0x18, 0x1b, 0x21, 0x61, 0x7c, 0x81, 0x9f, 0xa1, 0xc4, 0xd8, 0xf6, 0xf9, 0xfb, 0xff]) {
      scansCbor(bytes.with(at, byte));
    }
  }
});

test('duplicate fields, broken values and more than 1,000 records are left to the full decode', () => {
  for (const field of SMALL.match(/"\w+":(\[.*?\]|[^,}]+)/g)!)
    assert.ok(!scansJson(SMALL.replace(field, `${field},${field}`)), field);
  for (const value of ['2.', '.5', '02', '-', '1e', '1e+', '9'.repeat(400), '', '"1"']) {
    assert.ok(!scansJson(SMALL.replace('1.5', value)), value);
  }
  const many = (length: number) => Array.from({ length }, (_, index) => ({ n: 'x', v: 1, t: index / 1e6 }));
  assert.ok(scansJson(JSON.stringify(many(1000))) && scansCbor(encodeSenmlCbor(many(1000))));
  assert.ok(!scansJson(JSON.stringify(many(1001))) && !scansCbor(encodeSenmlCbor(many(1001))));
});
