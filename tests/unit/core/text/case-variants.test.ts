import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSpellingCheck, findCaseVariants } from '../../../../core/text/case-variants.ts';

test('a variant differs only in case', () => {
  assert.deepEqual(findCaseVariants('almacén', ['almacén', 'ALMACÉN', 'almacen']), ['ALMACÉN']);
});

test('a name is compared with the most common spelling, or else the first one seen', () => {
  const names = ['fridge', 'Fridge', 'Door', 'door', 'Door'];
  const found = names.map(createSpellingCheck(['fridge', 'Fridge']));
  assert.deepEqual(found, [undefined, 'fridge', undefined, 'Door', undefined]);
});
