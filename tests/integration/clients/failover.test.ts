import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { standBefore } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis } from '../../support/redis.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';

/** A broadcaster whose links to its clients and to Redis can be cut. Its heartbeats are too rare to reveal a fault. */
async function openMachine(redisUrl: string) {
  const redis = await standBefore(redisUrl);
  const settings = { TELLTALE_BROADCASTER_PUBLIC: 'true', TELLTALE_BROADCASTER_HEARTBEAT_S: '50' };
  const broadcaster = await startBroadcasterHere(redis.url, settings);
  const front = await standBefore(broadcaster.url);
  return {
    url: front.url,
    front: front.server,
    redis: redis.server,
    [Symbol.asyncDispose]: async () => {
      for (const part of [front.server, broadcaster, redis.server]) await part[Symbol.asyncDispose]();
    },
  };
}

test('a client leaves a dead, a frozen and a cut-off server, and gets each alert once', async (t) => {
  await using redis = await startRedis();
  using log = new TestAlertLog(redis.url);
  await using one = await openMachine(redis.url);
  await using two = await openMachine(redis.url);
  const dead = await standBefore(one.url);
  await dead.server[Symbol.asyncDispose]();
  const client = new AlertClient({ url: [dead.url, one.url, two.url], WebSocket, filters: [{ status: ['Test'] }] });
  using _ = { [Symbol.dispose]: () => client.close() };
  const seen: string[] = [];
  client.on('alert', ({ subject }) => seen.push(subject));
  client.on('gap', () => seen.push('gap'));
  const expected: string[] = [];
  const raise = async (subject: string) => {
    const startedMs = performance.now();
    expected.push(subject);
    await log.append('raised', { subject });
    await eventually(() => assert.deepEqual(seen, expected));
    t.diagnostic(`${subject}: ${Math.round(performance.now() - startedMs)} ms`);
  };
  await eventually(() => assert.equal(client.state, 'live'));
  await raise('first');

  one.front.cutOff = true;
  await raise('frozen');
  one.front.cutOff = false;

  two.redis.cutOff = true;
  await raise('cut-off');
  two.redis.cutOff = false;
  assert.equal((await client.active()).alerts.length, 3);

  // With no better server, the client keeps its connection.
  await eventually(() => assert.equal(two.front.open.length, 0));
  const states: string[] = [];
  client.on('state', (state) => states.push(state));
  two.front.cutOff = one.front.cutOff = true;
  await eventually(() => assert.equal(two.front.open.length, 1));
  one.front.cutOff = false;
  await raise('slow');
  two.front.cutOff = false;
  await eventually(() => assert.equal(two.front.open.length, 0));
  assert.deepEqual(states, []);

  one.front.drop();
  await raise('dropped');
});

test('a list of addresses is checked at once', () => {
  for (const url of [[], ['ws://127.0.0.1:1/ws/alerts', 'b.example.org']]) {
    assert.throws(() => new AlertClient({ url, WebSocket }), /start with wss/);
  }
});
