import assert from 'node:assert/strict';
import { test } from 'node:test';
import { closestWord } from '../../../../core/text/closest-word.ts';

test('a word that is mistyped is found: a letter too many, too few, another one, or two that have changed places', () => {
  const words = ['threshold', 'absence', 'rate'];
  for (const typed of ['thresshold', 'treshold', 'thresnold', 'thershold', 'THRESHOLD', 'theshodl']) {
    assert.equal(closestWord(typed, words), 'threshold', typed);
  }
  assert.equal(closestWord('arte', words), 'rate');
  assert.equal(closestWord('raet', words), 'rate');
});

test('one mistake in three letters is the most', () => {
  assert.equal(closestWord('abcxyf', ['abcdef']), 'abcdef');
  assert.equal(closestWord('abxyzf', ['abcdef']), undefined);
  assert.equal(closestWord('ab', ['ax']), 'ax');
  assert.equal(closestWord('ab', ['xy']), undefined);
  assert.equal(closestWord('rate', ['rates-of-change']), undefined);
  assert.equal(closestWord('', ['a']), undefined);
  assert.equal(closestWord('a', []), undefined);
});

test('of several like it the one that differs least is meant, and the first of two', () => {
  assert.equal(closestWord('levels', ['bevel', 'level', 'levels']), 'levels');
  assert.equal(closestWord('zone-1', ['zone-2', 'zone-3']), 'zone-2');
  assert.equal(closestWord('zone-3a', ['zone-2', 'zone-3']), 'zone-3');
});

test('two letters that have changed places are one mistake, and each that is missing at the start is one', () => {
  assert.equal(closestWord('ste', ['set']), 'set');
  assert.equal(closestWord('etx', ['set']), undefined);
  assert.equal(closestWord('stx', ['set']), undefined);
});
