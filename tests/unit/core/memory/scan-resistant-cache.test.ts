import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ScanResistantCache } from '../../../../core/memory/scan-resistant-cache.ts';

/** Asks for each in turn, offers what is not there, and counts what was. */
function takeTurns(cache: ScanResistantCache<number>, from: number, to: number): number {
  let found = 0;
  for (let index = from; index < to; index += 1) {
    if (cache.find(String(index)) === index) found += 1;
    else cache.offer(String(index), index);
  }
  return found;
}

describe('a steady cache', () => {
  test('finds everything while there is room', () => {
    const cache = new ScanResistantCache<number>(100);
    takeTurns(cache, 0, 100);
    assert.equal(takeTurns(cache, 0, 100), 100);
  });

  test('finds as many as it holds when more take turns', () => {
    const cache = new ScanResistantCache<number>(100);
    for (let turn = 0; turn < 10; turn += 1) takeTurns(cache, 0, 300);
    assert.equal(takeTurns(cache, 0, 300), 100);
  });

  test('forgets those that come no more for those that do', () => {
    const cache = new ScanResistantCache<number>(100);
    takeTurns(cache, 0, 100);
    for (let turn = 0; turn < 20; turn += 1) takeTurns(cache, 100, 200);
    assert.equal(takeTurns(cache, 100, 200), 100);
    assert.equal(cache.size, 100);
  });

  test('finds room behind an oldest one that is still in use', () => {
    const cache = new ScanResistantCache<number>(2);
    takeTurns(cache, 1, 3);
    for (let turn = 0; turn < 20; turn += 1) takeTurns(cache, 0, 2);
    assert.equal(takeTurns(cache, 0, 2), 2);
  });

  test('holds nothing when it has no room at all', () => {
    const cache = new ScanResistantCache<number>(0);
    cache.offer('a', 1);
    assert.equal(cache.size, 0);
  });

  test('leaves nothing in memory when it is emptied', async () => {
    const cache = new ScanResistantCache<object>(10);
    const offered = Array.from({ length: 20 }, (_, index) => {
      const value = { index };
      cache.offer(String(index), value);
      return new WeakRef(value);
    });
    cache.clear();
    await nextTurn();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
    assert.deepEqual([offered.filter((each) => each.deref() !== undefined).length, cache.size], [0, 0]);
  });

  test('holds what comes after it was emptied', () => {
    const cache = new ScanResistantCache<number>(10);
    takeTurns(cache, 0, 30);
    cache.clear();
    assert.equal(cache.size, 0);
    takeTurns(cache, 0, 10);
    assert.equal(takeTurns(cache, 0, 10), 10);
  });
});
