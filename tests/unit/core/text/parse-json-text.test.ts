import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseJsonText } from '../../../../core/text/parse-json-text.ts';

test('what is no JSON is refused with its place, what is there, and what is needed', () => {
  for (const [text, why] of [
    ['', 'it is empty'],
    ['{"a": [1, 2', 'it ends too early: it is truncated, or a quote or bracket is missing'],
    ['{"a": "b', 'it ends too early: it is truncated, or a quote or bracket is missing'],
    ['{\n "a": 1,\n}', 'line 3, column 1: not JSON from "}" on; remove the comma before it'],
    ['{"value": 21,5}', 'line 1, column 14: not JSON from "5}" on; a decimal point is needed, not a comma'],
    ['{“a”: 1}', 'line 1, column 2: not JSON from "“a”: 1}" on; names and strings need straight double quotes'],
    ['{"a": NaN}', 'line 1, column 7: not JSON from "NaN}" on; leave out what has no value'],
    ['// a\n{}', 'line 1, column 1: not JSON from "// a" on; JSON has no comments'],
    ['{"a": "b\nc"}', 'line 1: the line ends inside a string; write \\n there'],
    ['{"a": tt_0123456789_secret}', 'line 1, column 8: not JSON from "t_01234567…" on'],
  ] as const) {
    assert.deepEqual(parseJsonText(text), { ok: false, error: why });
  }
  assert.deepEqual(parseJsonText('{"a": [1, "NaN"]}'), { ok: true, value: { a: [1, 'NaN'] } });
});

test('advice is about the place of the mistake, not about what stands near it', () => {
  for (const [text, why] of [
    [' \n', 'it is empty'],
    ['[1,]', 'line 1, column 4: not JSON from "]" on; remove the comma before it'],
    ['[1,x2]', 'line 1, column 4: not JSON from "x2]" on'],
    ['[1,2 3]', 'line 1, column 6: not JSON from "3]" on'],
    ['[1,2}', 'line 1, column 5: not JSON from "}" on'],
    ["[x'#NaN]", `line 1, column 2: not JSON from "x'#NaN]" on`],
    ['[10] x', 'line 1, column 6: not JSON from "x" on'],
  ] as const) {
    assert.deepEqual(parseJsonText(text), { ok: false, error: why });
  }
});
