import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { parsePack } from '../../../../testbed/readings/parse-pack.ts';

const CREATED_S = 1_734_567_891;
const context = {
  deviceId: parseDeviceId('dev-1')!,
  createdUs: CREATED_S * 1e6,
  maxAgeUs: 604_800e6,
  maxAheadUs: 30e6,
};

/** What a device is told, as `pointer: detail`. */
function refusalsOf(pack: unknown): readonly string[] {
  const parsed = parsePack(pack, context);
  return parsed.ok ? [] : parsed.error.map(({ pointer, detail }) => `${pointer}: ${detail}`);
}

const lat = { n: 'lat', u: 'lat', v: 47.5 };
const lon = { n: 'lon', u: 'lon', v: 19 };
const long = 'x'.repeat(4097);

test('each rule of a pack has a refusal of its own', () => {
  for (const [pack, refusal] of [
    [7, ': a pack is an array of records: [{"n":"temperature","u":"Cel","v":21.5}]'],
    [[7], '/0: a record is an object: {"n":"temperature","u":"Cel","v":21.5}'],
    [[], ': a pack has at least one record'],
    [Array(1001).fill(lat), ': a pack has at most 1000 records: send several packs'],
    [[{ bn: 'dev-1:' }], ': the pack has no reading'],
    [[{ v: 1 }], '/0/n: the record has no name'],
    [
      [{ n: 'a b', v: 1 }],
      '/0/n: "a b" is not a valid metric name: use up to 64 letters, digits and _ . -, starting with a letter or digit',
    ],
    [[{ n: `x${'x'.repeat(128)}`, v: 1 }], '/0/n: the name is too long: a metric has at most 64 characters'],
    [[{ n: 'a', vs: 'a\0' }], '/0/vs: a: contains NUL or a lone surrogate: remove it'],
    [[{ n: 'a', vs: long }], '/0/vs: a: a string has at most 4096 characters'],
    [[{ n: 'a', v: 1, bver: 1.5 }], '/0/bver: a: bver must be an integer: omit it'],
    [
      [
        { n: 'a', v: 1, bver: 5 },
        { n: 'b', v: 1, bver: 6 },
      ],
      '/1/bver: b: all records of a pack have one version',
    ],
    [[{ n: 'a', v: 1, x_: 1 }], '/0/x_: a: this label ends in _ and is not supported'],
    [
      [
        { n: 'a', v: 1 },
        { n: 'a', v: 1 },
      ],
      '/1: a: an earlier record has the same metric and time',
    ],
    [
      [
        { n: 'a', v: 1 },
        { n: 'a', u: 'm', v: 1, t: -1 },
      ],
      '/1/u: a: an earlier record gives it in no unit',
    ],
    [
      [
        { n: 'a', u: 'm', v: 1 },
        { n: 'a', u: 's', v: 1, t: -1 },
      ],
      '/1/u: a: an earlier record gives it in m',
    ],
    [[{ n: 'a', v: 1, t: 31 }], "/0/t: a: the time is more than 30 s after the envelope's created"],
    [[{ n: 'a', v: 1, bt: -604_801 }], "/0: a: the reading is older than 7 days, counted from the envelope's created"],
    [[{ n: 'a', v: 1, t: 1e300 }], '/0/t: a: not a time'],
    [[{ n: 'a', vd: 'AA' }], '/0/vd: a: data values are not accepted'],
    [[{ n: 'a', v: 1, vb: true }], '/0: a: a record has one of v, vs and vb'],
    [[{ n: 'a' }], '/0: a: a record needs v, vs, vb, s or vi_'],
    [[{ n: 'a', v: 1.7e308, bv: 1.7e308 }], '/0/v: a: not a finite number'],
    [[{ n: 'a', u: 'km', s: 1.7e308 }], '/0/s: a: not a finite number'],
    [[lat], '/0: the longitude of this time is missing'],
    [[lon], '/0: the latitude of this time is missing'],
    [[{ ...lat, v: 91 }, lon], '/0/v: lat is a number of degrees from -90 to 90'],
    [[lat, { ...lon, v: 181 }], '/1/v: lon is a number of degrees from -180 to 180'],
    [[lat, lon, { ...lat, n: 'y' }], '/2: y: an earlier record has lat at this time'],
  ] as const) {
    assert.deepEqual(refusalsOf(pack), [refusal]);
  }
});

test('a refusal names the metric, also if a base name gives it', () => {
  const before = { bn: 'dev-1:tank.', n: 'level', v: 1 };
  assert.deepEqual(refusalsOf([before, { n: 'flow', u: 'l/h', v: 90 }]), [
    '/1/u: tank.flow: "l/h" is not a SenML unit: divide the value by 3600, and write l/s',
  ]);
  assert.deepEqual(refusalsOf([before, { n: 'pump', v: true }]), [
    '/1/v: tank.pump: v must be a number: write "vb":true',
  ]);
});

test('a reading says in which unit the device sent it, where that is not the one it is stored in', () => {
  const sentIn = (pack: unknown) => {
    const parsed = parsePack(pack, context);
    return parsed.ok && parsed.value.map((reading) => reading.sentIn);
  };
  assert.deepEqual(
    sentIn([
      { n: 'a', u: 'hPa', v: 1 },
      { n: 'b', u: 'Pa', v: 1 },
      { n: 'c', v: 1 },
    ]),
    ['hPa', undefined, undefined],
  );
  assert.deepEqual(
    sentIn([
      { bu: 'km', n: 'a', v: 1 },
      { n: 'b', u: 'm', v: 1 },
    ]),
    ['km', undefined],
  );
});

test('the base name of another device is refused', () => {
  assert.match(refusalsOf([{ bn: 'dev-2:', n: 'a', v: 1 }]).join(), /dev-2:a is not a metric of this device/);
  for (const n of ['a/b', 'a: b']) assert.match(refusalsOf([{ n, v: 1 }]).join(), /is not a valid metric name/, n);
});

test('an empty record is refused, not passed over', () => {
  assert.match(refusalsOf([{ n: 'a', v: 1 }, {}]).join(), /^\/1\/n: the record has no name/);
});

test('the version with secondary units is known, and each record may repeat it', () => {
  assert.deepEqual(refusalsOf(['a', 'b'].map((n) => ({ bver: 26, n, v: 1 }))), []);
});

test('a refusal names at most 16 members of a wrong type', () => {
  assert.equal(refusalsOf(Array(20).fill({ n: 'a', v: '1' })).length, 16);
});

test('an unknown base unit is refused once, where it stands', () => {
  const refusals = refusalsOf([
    { n: 'a', u: 'm', v: 1 },
    { n: 'a', bu: 'furlong', v: 1, t: 1 },
  ]);
  assert.equal(refusals.length, 1);
  assert.match(refusals.join(), /^\/1\/bu: /);
});

test('a text is refused only when it has a unit and stands for a number', () => {
  assert.deepEqual(refusalsOf([{ n: 'a', u: 'm', vs: 'dry' }]), []);
  assert.match(refusalsOf([{ n: 'a', u: 'm', vs: 'none' }]).join(), /^\/0\/vs: a has no value/);
});
