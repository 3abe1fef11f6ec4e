import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { CROWD_SIZE, MAX_WAIT_MS, ReadRounds } from '../../../../services/api/http/read-rounds.ts';

function join(rounds: ReadRounds) {
  const read = { response: new EventEmitter(), hasStarted: false };
  rounds.join(read.response, () => (read.hasStarted = true));
  return read;
}

async function joinBehind(unanswered: number) {
  const rounds = new ReadRounds();
  const earlier = Array.from({ length: unanswered }, () => join(rounds));
  await nextTurn();
  const late = join(rounds);
  await nextTurn();
  return { earlier, late };
}

test('a few slow reads hold nobody back', async () => {
  const { late } = await joinBehind(CROWD_SIZE - 1);
  assert.equal(late.hasStarted, true);
});

test('a read waits until the crowd before it has thinned', async () => {
  const { earlier, late } = await joinBehind(CROWD_SIZE);
  assert.ok(earlier.every((read) => read.hasStarted));
  assert.equal(late.hasStarted, false);
  earlier[0]?.response.emit('close');
  await nextTurn();
  assert.equal(late.hasStarted, true);
});

test('a crowd that is never answered holds a read back only until the deadline', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const { late } = await joinBehind(CROWD_SIZE);
  mock.timers.tick(MAX_WAIT_MS);
  assert.equal(late.hasStarted, true);
});
