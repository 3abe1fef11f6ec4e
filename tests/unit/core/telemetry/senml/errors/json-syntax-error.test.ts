import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { explainJsonSyntaxError } from '../../../../../../core/telemetry/senml/errors/json-syntax-error.ts';

test('what printf makes of a pack is told with its record and what to write', () => {
  const leaveOut = 'is not a value: omit the record until there is one';
  for (const [value, advice] of [
    ['nan', `nan ${leaveOut}`],
    ['-nan(ind)', `-nan(ind) ${leaveOut}`],
    ['1.#INF', `1.#INF ${leaveOut}`],
    ['None', `None ${leaveOut}`],
    ['45,5', '45,5 is not a number: write 45.5'],
    ['\u22125', '\u22125 is not a number: write -5'],
    ['21.5°C', '21.5°C is not a number: write 21.5 with the unit Cel'],
    ['007', '007 is not a number: write 7'],
    ['.5', '.5 is not a number: write 0.5'],
    ['True', 'True is not a JSON value: write true'],
    ['', 'a field has no value: omit the record until there is one'],
    ['0x10', 'invalid JSON at character 33, near 0x10'],
  ] as const) {
    for (const record of [`{"n":"soil","v":1},{"v":${value},"n":"temp"}`, `{"n":"soil"},{"n":"temp","v":${value}}`]) {
      if (value !== '0x10' || record.startsWith('{"n":"soil"}')) {
        assert.equal(
          explainJsonSyntaxError(`[${record}]`).replace(/character \d+/, 'character 33'),
          `the record of temp: ${advice}`,
        );
      }
    }
  }
});

test('what is wrong around the records is told too', () => {
  for (const [text, advice] of [
    ['', 'it is empty'],
    ['[{"n":"a","v":1}', 'it ends too early: is a buffer too small?'],
    ['[{"n":"a","v":1},]', 'there is an extra comma'],
    ['[{"n":"a","v":1}{"v":1}]', 'a comma is missing before character 17'],
    ['[{"n":"a","v":1}] 1', 'unexpected text after the end, at character 19'],
    ["['a']", `strings need double quotes, not single quotes`],
    ['\ufeff[]', 'it begins with a byte order mark: remove it'],
  ] as const) {
    assert.equal(explainJsonSyntaxError(text), advice);
  }
  assert.equal(explainJsonSyntaxError('['.repeat(200_000)), 'it ends too early: is a buffer too small?');
});

test('every text that is no JSON is explained, in a few words', async () => {
  const pieces = fc.constantFrom(
    '[',
    ']',
    '{',
    '}',
    ',',
    ':',
    '"n"',
    '"',
    '1',
    '-',
    '1,5',
    'nan',
    ' ',
    '\\',
    'é',
    '\n',
    "'",
  );
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 12 }), (parts) => {
      const text = parts.join('');
      try {
        JSON.parse(text);
      } catch {
        const explained = explainJsonSyntaxError(text);
        assert.ok(explained !== '' && explained.length < 200, explained);
      }
    }),
    { numRuns: 1500 },
  );
});

test('a mistake in the punctuation is told with its place, and only a short word is repeated', () => {
  for (const [text, advice] of [
    [' \n', 'it is empty'],
    ['{"v"=1}', 'invalid JSON at character 5'],
    ['{"v" "a"}', 'invalid JSON at character 6'],
    ['[1:2]', 'invalid JSON at character 3'],
    ['[}', 'invalid JSON at character 2'],
    ['{"v":1, }', 'there is an extra comma'],
    ['{"v":4,5}', '4,5 is not a number: write 4.5'],
    ['[True ]', 'True is not a JSON value: write true'],
    ['{"v":untrue}', 'invalid JSON at character 6, near untrue'],
    [`[${'x'.repeat(25)}]`, 'invalid JSON at character 2'],
    ['{"n":"a","vs":"b', 'the record of a: a string is unterminated, or contains a line break or an unescaped \\'],
    ['[{"v":True},{"n":"b"}]', 'True is not a JSON value: write true'],
  ] as const) {
    assert.equal(explainJsonSyntaxError(text), advice, text);
  }
});

test('good escapes, numbers and spaces before a mistake are not blamed for it', () => {
  assert.equal(
    explainJsonSyntaxError('["\\n\\u00e9",  1.25e10, 1e-3, {"v":4,25}]'),
    '4,25 is not a number: write 4.25',
  );
});
