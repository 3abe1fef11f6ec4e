import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { encodeAdmittedPack, encodeUsualPack } from '../../../../contracts/redis/admitted-pack.ts';
import { parseDeviceId } from '../../../../core/identity/ids.ts';
import { parsePack } from '../../../../core/telemetry/senml-pack.ts';
import { parseUsualPack, type UsualPack } from '../../../../core/telemetry/usual-pack.ts';
import { parseJson } from '../../../../services/ingest/parse-json.ts';

const CREATED_S = 1_734_567_891;
const context = {
  deviceId: parseDeviceId('dev-1')!,
  createdUs: CREATED_S * 1e6,
  maxAgeUs: 604_800e6,
  maxAheadUs: 30e6,
};
const origin = { device: 'dev-1', key: 'key', nonce: 7, createdUs: context.createdUs, receivedUs: context.createdUs };

function parseUsual(text: string): UsualPack | undefined {
  const content = Buffer.from(text);
  return parseUsualPack(content, content.toString('latin1'), context);
}

/** What the usual way admits, and what the long one does; undefined for what is left to the other, or refused. */
function admit(text: string): { readonly usual: unknown; readonly long: unknown } {
  const usual = parseUsual(text);
  const input = parseJson(Buffer.from(text));
  const long = input && parsePack(input.json, context);
  const readings = long?.ok === true ? long.value : undefined;
  const isPlain = readings?.every(
    ({ isRelative, sentIn, warning: doubt }) => isRelative !== true && sentIn === undefined && doubt === undefined,
  );
  return {
    usual: usual && JSON.parse(encodeUsualPack(origin, usual)),
    long: readings && isPlain === true ? JSON.parse(encodeAdmittedPack(origin, readings)) : undefined,
  };
}

test('a pack of an accelerometer is usual', () => {
  const text = `[{"bn":"dev-1:","bt":${CREATED_S - 1}.25,"bu":"m/s2","n":"acc_x","v":-0.01},{"n":"acc_y","v":9},{"n":"acc_x","v":0.5,"t":0.032258}]`;
  const { usual, long } = admit(text);
  assert.ok(usual !== undefined);
  assert.deepEqual(usual, long);
});

/** Often one that is right, at times another one. */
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
    ),
  }),
  { maxLength: 12 },
);

test('what is usual is admitted as it is otherwise', () => {
  let [packs, usualPacks] = [0, 0];
  fc.assert(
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
        const { usual, long } = admit(`[${texts.join(',')}${end}`);
        packs += 1;
        if (usual === undefined) return;
        usualPacks += 1;
        assert.deepEqual(usual, long);
      },
    ),
    { numRuns: 5000 },
  );
  assert.ok(usualPacks > packs / 20, `only ${usualPacks} of ${packs} packs were usual`);
});

test('one thing that is unusual leaves a pack to the long way', () => {
  const text = `[{"bn":"dev-1:","bt":${CREATED_S},"bu":"m/s2","n":"x","v":-1},{"n":"y","v":-0.0},{"n":"x","v":20,"t":1}]`;
  const { usual, long } = admit(text);
  assert.ok(usual !== undefined);
  assert.deepEqual(usual, long);
  for (const [from, to] of [
    [/\]$/, ']]'],
    [/\]$/, '] '],
    [/\]$/, ''],
    [',{"n":"y"', ',"n":"y"'],
    ['"n":"y"', '"n":"a b"'],
    ['"n":"y"', '"n":"\\u0079"'],
    ['"n":"y"', '"n":"y","bu":"m"'],
    ['m/s2","n":"x"', 'km/h","n":"x"'],
    ['m/s2","n":"x"', 'C","n":"temp"'],
    ['m/s2","n":"x"', 'lat","n":"x"'],
    ['"v":20', '"v":.5'],
    ['"v":20', '"v":02'],
    ['"v":20', '"v":-'],
    ['"v":20', '"v":2e1'],
    ['"t":1}', '"t":-1}'],
    ['"t":1}', '"t":31}'],
    ['"t":1}', '"t":0.0000001}'],
    [`"bt":${CREATED_S}`, '"bt":5'],
    [`"bt":${CREATED_S}`, `"bt":${CREATED_S - 604_801}`],
  ] as const) {
    const changed = text.replace(from, to);
    assert.notEqual(changed, text);
    assert.equal(parseUsual(changed), undefined, changed);
  }
});

test('what is unusual is left to the long way', () => {
  const first = `{"bn":"dev-1:","bt":${CREATED_S - 1},"n":"x","v":1}`;
  for (const rest of [
    '',
    ',{"n":"x","v":1}',
    ',{"n":"x","v":1,"t":-1}',
    ',{"n":"x","vs":"a","t":1}',
    ',{"v":1,"t":1}',
  ]) {
    const isUsual = rest === '';
    assert.equal(parseUsual(`[${first}${rest}]`) !== undefined, isUsual, rest);
  }
  const many = Array.from({ length: 1001 }, (_, index) => `,{"n":"x","v":1,"t":${(index + 1) / 1e6}}`);
  assert.equal(parseUsual(`[${first}${many.slice(0, 999).join('')}]`)?.count, 1000);
  assert.equal(parseUsual(`[${first}${many.slice(0, 1000).join('')}]`), undefined);
});

const SMALL = `[{"bn":"dev-1:","bt":${CREATED_S},"bu":"m","n":"x","v":1.5,"t":-2},{"n":"x","v":2}]`;

test('a time before the base time is usual', () => {
  const { usual, long } = admit(SMALL);
  assert.ok(usual !== undefined);
  assert.deepEqual(usual, long);
});

test('a pack that is cut off or damaged at any place is not usual', () => {
  for (let at = 0; at < SMALL.length; at += 1) {
    const start = SMALL.slice(0, at);
    for (const text of [start, `${start}?${SMALL.slice(at + 1)}`]) assert.equal(parseUsual(text), undefined, text);
  }
});

test('a pack with a member twice is not usual', () => {
  for (const member of ['"bn":"dev-1:"', `"bt":${CREATED_S}`, '"bu":"m"', '"n":"x"', '"v":1.5', '"t":-2']) {
    assert.equal(parseUsual(SMALL.replace(member, `${member},${member}`)), undefined, member);
  }
});

test('a value that is missing, half written or infinite is not usual', () => {
  for (const rest of ['"t":0', '"v":2.', `"v":${'9'.repeat(400)}`, '"v":2,"t":', '"v":2,"s":']) {
    assert.equal(parseUsual(SMALL.replace('"v":2', rest)), undefined, rest);
  }
  for (const rest of ['"bu":', '"bv":']) assert.equal(parseUsual(SMALL.replace('"bu":"m"', rest)), undefined, rest);
});

test('a base unit of a later record is not given to those before it', () => {
  assert.equal(parseUsual(`[{"bt":${CREATED_S},"n":"x","v":1},{"bu":"m","n":"y","v":2}]`), undefined);
});

test('a relative time is not taken for one of 1970, however old readings may be', () => {
  const text = '[{"n":"x","v":1,"t":5}]';
  assert.equal(parseUsualPack(Buffer.from(text), text, { ...context, maxAgeUs: Infinity }), undefined);
});

test('a record that is broken behind its name and value is admitted in neither way', () => {
  const begin = `[{"bt":${CREATED_S},"bu":"Cel","n":"air","v":1`;
  assert.notEqual(parseUsual(`${begin}}]`), undefined);
  for (const end of [']', ',]', ',}]', ',"t":]', ',"bu":}]']) {
    assert.deepEqual(admit(begin + end), { usual: undefined, long: undefined }, end);
  }
});
