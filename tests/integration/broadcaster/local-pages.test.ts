import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { serviceSettings } from '../../../runtime/settings/environment.ts';
import { startRedis } from '../../support/redis.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';

type Headers = Readonly<Record<string, string>>;

const ALL_PUBLIC = { TELLTALE_BROADCASTER_PUBLIC: 'true' };

/** A broadcaster with the settings that `npm start` gives it. */
const startAsNpmStart = (redisUrl: string, env: NodeJS.ProcessEnv) =>
  startBroadcasterHere(redisUrl, serviceSettings('broadcaster', env, { redisUrl, databaseUrl: '' }));

const canSubscribe = (broadcaster: RunningBroadcaster, headers: Headers): Promise<boolean> =>
  broadcaster.open([], headers).then(
    () => true,
    () => false,
  );

/** `fetch` cannot set Host. */
async function read({ httpUrl }: RunningBroadcaster, path: string, headers: Headers): Promise<string> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${httpUrl}${path}`, { headers, agent: false }, resolve).on('error', reject);
  });
  if (response.statusCode !== 200) return `${response.statusCode} ${await text(response)}`;
  response.destroy();
  return '200';
}

test('under npm start with every alert public, only local pages, the console and programs read them', async () => {
  await using redis = await startRedis();
  await using broadcaster = await startAsNpmStart(redis.url, {
    ...ALL_PUBLIC,
    TELLTALE_API_PUBLIC_URL: 'https://console.example/',
  });
  const rebound = `other.example:${broadcaster.port}`;
  for (const origin of ['http://localhost:5173', 'http://127.0.0.1:3000', 'http://[::1]', 'https://console.example']) {
    assert.equal(await canSubscribe(broadcaster, { origin }), true, origin);
  }
  assert.equal(await canSubscribe(broadcaster, { host: rebound }), true);
  for (const origin of [
    'https://other.example',
    'null',
    'http://localhost.other.example',
    'http://127.0.0.1.other.example',
  ]) {
    assert.equal(await canSubscribe(broadcaster, { origin }), false, origin);
  }
  assert.equal(await canSubscribe(broadcaster, { host: rebound, origin: `http://${rebound}` }), false);
  for (const path of ['/alerts/stream', '/v1/alerts/active', '/v1/alerts/feed.atom']) {
    for (const headers of [{ origin: 'https://other.example' }, { origin: 'null' }, { host: rebound }]) {
      assert.match(await read(broadcaster, path, headers), /^403 .*TELLTALE_BROADCASTER_ORIGINS/, path);
    }
    for (const headers of [{}, { origin: 'http://localhost:5173' }, { host: 'pi.local:8081' }]) {
      assert.equal(await read(broadcaster, path, headers), '200', path);
    }
  }
});

test('under npm start, another site is admitted if it is listed, or if it gets only public data', async () => {
  await using redis = await startRedis();
  for (const env of [
    { ...ALL_PUBLIC, TELLTALE_BROADCASTER_ORIGINS: 'https://other.example' },
    { ...ALL_PUBLIC, TELLTALE_BROADCASTER_ORIGINS: '*' },
    {},
  ]) {
    await using broadcaster = await startAsNpmStart(redis.url, env);
    for (const origin of ['https://other.example', 'http://localhost:5173']) {
      assert.equal(await canSubscribe(broadcaster, { origin }), true, origin);
    }
  }
});
