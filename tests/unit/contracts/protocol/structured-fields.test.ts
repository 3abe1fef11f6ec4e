import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseStructuredDictionary } from '../../../../contracts/protocol/structured-fields.ts';
import { oracleAnswer, plainOurs } from '../../../../testbed/protocol/dictionary-oracle.ts';
import { unicodeStringArbitrary } from '../../../../measure/fuzz/arbitraries/any-text.ts';

/** RFC 9651 adds dates and display strings to what RFC 8941 has; RFC 9421 is built on the latter. */
const hasNewerType = (text: string): boolean => /@|%"/.test(text);

const pieces = [
  'sig1',
  'a',
  '*b',
  '=',
  '(',
  ')',
  '"@method"',
  '"x\\"y"',
  ';',
  'created',
  '1618884473',
  '-1.5',
  '1.0',
  ':AAEC:',
  ':=:',
  '?1',
  '?0',
  ',',
  ' ',
  '\t',
  'token/x',
  '"',
  '\\',
  '0',
  '999999999999999',
  '1000000000000000',
  '1.1234',
  '()',
  'é',
];

test('a dictionary parses to what an independent implementation makes of it', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 14 }), (parts) => {
      const text = parts.join('');
      fc.pre(!hasNewerType(text));
      const ours = parseStructuredDictionary(text);
      const theirs = oracleAnswer(text);
      // The oracle decodes base64 loosely, so only ours may refuse a byte sequence.
      if (ours === undefined && text.includes(':')) return;
      assert.deepEqual(ours === undefined ? undefined : plainOurs(ours), theirs, text);
    }),
    { numRuns: 1000 },
  );
});

test('well-formed dictionaries of every type parse to what an independent implementation makes of them', async () => {
  const key = fc.stringMatching(/^[a-z*][a-z0-9_.*-]{0,8}$/);
  const bare = fc.oneof(
    fc.integer({ min: -999_999_999_999_999, max: 999_999_999_999_999 }).map(String),
    fc.stringMatching(/^[ !#-[\]-~]{0,12}$/).map((text) => `"${text}"`),
    fc.stringMatching(/^[A-Za-z*][A-Za-z0-9:/]{0,8}$/),
    fc.uint8Array({ maxLength: 12 }).map((bytes) => `:${Buffer.from(bytes).toString('base64')}:`),
    fc.constantFrom('?0', '?1', '0.5', '-12.125'),
  );
  const parameters = fc
    .array(fc.tuple(key, bare), { maxLength: 3 })
    .map((list) => list.map(([k, v]) => `;${k}=${v}`).join(''));
  const item = fc.tuple(bare, parameters).map((parts) => parts.join(''));
  const innerList = fc
    .tuple(fc.array(item, { maxLength: 4 }), parameters)
    .map(([items, p]) => `(${items.join(' ')})${p}`);
  const member = fc.tuple(key, fc.oneof(item, innerList)).map(([k, v]) => `${k}=${v}`);
  await fc.assert(
    fc.property(fc.array(member, { maxLength: 4 }), (members) => {
      const text = members.join(', ');
      const ours = parseStructuredDictionary(text);
      assert.ok(ours !== undefined, text);
      assert.deepEqual(plainOurs(ours), oracleAnswer(text), text);
    }),
    { numRuns: 1000 },
  );
});

test('any text is answered without an exception', async () => {
  await fc.assert(
    fc.property(unicodeStringArbitrary({ maxLength: 200 }), (text) => {
      parseStructuredDictionary(text);
    }),
    { numRuns: 1000 },
  );
});

test('duplicates are kept, for the caller to refuse, and each member keeps its text as received', () => {
  const members = parseStructuredDictionary('a=1;x;x=2, b=("@method"  "@path");p="q", a=:AA==:');
  assert.deepEqual(
    members?.map(({ key, text }) => [key, text]),
    [
      ['a', '1;x;x=2'],
      ['b', '("@method"  "@path");p="q"'],
      ['a', ':AA==:'],
    ],
  );
  assert.deepEqual(members[0]?.parameters, [
    ['x', { type: 'boolean', value: true }],
    ['x', { type: 'integer', value: 2 }],
  ]);
  const values = parseStructuredDictionary('a="x\\"y\\\\", b=token/x')?.map(({ value }) => value);
  assert.deepEqual(values, [
    { kind: 'item', bare: { type: 'string', value: 'x"y\\' } },
    { kind: 'item', bare: { type: 'token', value: 'token/x' } },
  ]);
});

test('numbers have as many digits as the standard gives them, and nothing ends with a comma', () => {
  for (const [text, isOne] of [
    ['a=999999999999999', true],
    ['a=-9999999999999999', false],
    ['a=-999999999999.999', true],
    ['a=9999999999999.9', false],
    ['a=1.1234', false],
    ['a=1, b', true],
    ['a=1,', false],
    ['a=1, ', false],
    ['a=1 b', false],
  ] as const) {
    assert.equal(parseStructuredDictionary(text) !== undefined, isOne, text);
  }
});

test('bytes are base64 of a length that base64 has, padded or not', () => {
  for (const base64 of ['', 'YQ', 'YQ==', 'YWI', 'YWI=', 'YWJj']) {
    assert.equal(parseStructuredDictionary(`a=:${base64}:`)?.length, 1, base64);
    assert.ok(oracleAnswer(`a=:${base64}:`), base64);
  }
  for (const base64 of ['=', '==', 'Y', 'YQ=', 'YWI==', 'YWJj=', 'YWJjZ', 'YQ===', 'Y=Q=']) {
    assert.equal(parseStructuredDictionary(`a=:${base64}:`), undefined, base64);
  }
});

test('members need a comma between them, and the items of a list a space', () => {
  for (const text of ['a=1 bc=2', 'a=("x""y")']) assert.equal(parseStructuredDictionary(text), undefined, text);
});
