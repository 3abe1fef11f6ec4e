import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { hasDuplicateJsonKey } from '../../../../core/telemetry/json-duplicate-keys.ts';
import { unicodeStringArbitrary } from '../../../../measure/fuzz/arbitraries/any-text.ts';

test('a member that is named twice in one object is found, at any depth and in escaped form', () => {
  for (const json of [
    '{"a":1,"a":2}',
    '[{"x":[{"b":1,"c":{},"b":2}]}]',
    '{"bn":1,"\\u0062n":2}',
    '{"":1,"":2}',
    '{"a\\"":1 , "a\\"" : 2}',
  ]) {
    assert.equal(hasDuplicateJsonKey(json), true, json);
  }
});

test('the same name in other objects and the same text as a value are no duplicates', () => {
  for (const json of [
    '[{"a":1},{"a":2}]',
    '{"a":{"a":"a"},"b":"a"}',
    '["a","a"]',
    '{"a":["b","b"],"b":"{\\"b\\":1}"}',
    '"a"',
    '1',
  ]) {
    assert.equal(hasDuplicateJsonKey(json), false, json);
  }
});

test('no JSON that was written by JSON.stringify has a duplicate, and one that is added is found', async () => {
  await fc.assert(
    fc.property(fc.dictionary(unicodeStringArbitrary(), fc.jsonValue(), { minKeys: 1 }), fc.nat(), (object, seed) => {
      const json = JSON.stringify(object);
      assert.equal(hasDuplicateJsonKey(json), false, json);
      const names = Object.keys(object);
      const again = JSON.stringify(names[seed % names.length]);
      assert.equal(hasDuplicateJsonKey(`${json.slice(0, -1)},${again}:0}`), true, json);
    }),
    { numRuns: 1000 },
  );
});

test('one object with as many members as a message can hold costs about as much as many small objects', () => {
  const members = Array.from({ length: 37_000 }, (_, index) => `"${index.toString(36)}":1`);
  const cpuUs = (text: string): number => {
    const before = process.cpuUsage();
    assert.equal(hasDuplicateJsonKey(text), false);
    const { user, system } = process.cpuUsage(before);
    return user + system;
  };
  // A garbage collection can fall into any one attempt.
  const large = Math.min(...[1, 2, 3].map(() => cpuUs(`{${members.join(',')}}`)));
  const small = cpuUs(`[{${members.join('},{')}}]`);
  // Comparing each key with all earlier ones would cost hundreds of times as much.
  assert.ok(large < 30 * small, `${large} and ${small} µs`);
});
