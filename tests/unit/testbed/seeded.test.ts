import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reseed, seededUuid, withOwnSequence } from '../../support/seeded.ts';

const COUNT = 1000;
const VERSION_4 = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;

function idsOf(name: string): string[] {
  reseed(name);
  return Array.from({ length: COUNT }, seededUuid);
}

test('a name always gets the same version 4 UUIDs, and none of those of another name', () => {
  const ids = idsOf('one');
  for (const id of ids) assert.match(id, VERSION_4);
  assert.equal(new Set([...ids, ...idsOf('other')]).size, 2 * COUNT);
  assert.deepEqual(idsOf('one'), ids);
});

test('building a scene changes neither its ids nor those of the file', async () => {
  const [inScene] = idsOf('scene');
  const [first, second] = idsOf('file');
  reseed('file');
  const drawn = [seededUuid()];
  await withOwnSequence('scene', async () => void drawn.push(await Promise.resolve(seededUuid())));
  assert.deepEqual([...drawn, seededUuid()], [first, inScene, second]);
});
