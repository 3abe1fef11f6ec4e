import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { createApiKey, parseApiKey } from '../../../../core/identity/api-key.ts';
import { unicodeStringArbitrary } from '../../../../measure/fuzz/arbitraries/any-text.ts';
import { seededBytes } from '../../../support/seeded.ts';

test('a created key has the documented form and parses to its id', () => {
  const key = createApiKey(seededBytes);
  assert.match(key.text, /^tt_[0-9A-Za-z]{12}_[0-9A-Za-z]{36}$/);
  assert.deepEqual(parseApiKey(key.text), key);
});

test('one wrong character is caught by the checksum', async () => {
  const { text } = createApiKey(seededBytes);
  await fc.assert(
    fc.property(fc.integer({ min: 3, max: text.length - 1 }), fc.stringMatching(/^[0-9A-Za-z]$/), (at, other) => {
      fc.pre(text[at] !== other && text[at] !== '_');
      assert.equal(parseApiKey(text.slice(0, at) + other + text.slice(at + 1)), undefined);
    }),
  );
});

test('anything else is refused without an exception', async () => {
  await fc.assert(fc.property(unicodeStringArbitrary(), (text) => assert.equal(parseApiKey(text), undefined)));
});
