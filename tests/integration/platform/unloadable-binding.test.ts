import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { eventually } from '../../support/eventually.ts';
import { installWithBinding, type InstalledTree } from '../../support/other-binding.ts';
import { startService, type TestService } from '../../support/process.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';

let installed: InstalledTree;
let redis: TestRedis;
before(async () => {
  // As uWebSockets.js does where no file of it fits.
  const source = `throw new Error('This version of uWS.js supports other systems.\\n\\n' + new Error('glibc').toString());`;
  installed = await installWithBinding(source);
  redis = await startRedis();
});
after(async () => {
  await redis[Symbol.asyncDispose]();
  await installed[Symbol.asyncDispose]();
});

function assertSaysOnce({ running }: TestService): void {
  const said = running.lastLines(Infinity).filter((line) => line.includes('uWebSockets.js'));
  assert.equal(said.length, 1, said.join('\n'));
  assert.match(said[0] ?? '', /"level":30.*using node:http instead of uWebSockets\.js.*supports other systems/);
}

test('where uWebSockets.js cannot be loaded ingest serves all the same, and says so in one line', async () => {
  const port = await findFreePort();
  const settings = { REDIS_URL: redis.url, TELLTALE_INGEST_PORT: String(port) };
  await using ingest = await startService('ingest', settings, installed.tree);
  assert.equal((await fetch(`http://127.0.0.1:${port}/v1/time`)).status, 200);
  assertSaysOnce(ingest);
});

test('the broadcaster as well, with its sockets', async () => {
  const port = await findFreePort();
  const settings = { TELLTALE_BROADCASTER_PORT: String(port), TELLTALE_BROADCASTER_PUBLIC: 'true' };
  await using broadcaster = await startService('broadcaster', { REDIS_URL: redis.url, ...settings }, installed.tree);
  const client = new AlertClient({ url: `ws://127.0.0.1:${port}/ws/alerts`, WebSocket });
  await eventually(() => assert.equal(client.state, 'live'));
  client.close();
  assertSaysOnce(broadcaster);
});
