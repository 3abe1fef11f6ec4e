import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { SignJWT } from 'jose';
import { WebSocket } from 'ws';
import { AlertBoard, AlertClient } from '../../../clients/js/src/index.ts';
import { loadOrCreateSigningKeys, type TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { quorumOf } from '../../../testbed/alerts/quorums.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis } from '../../support/redis.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';
import { seededRandom } from '../../support/seeded.ts';

let folder: string;
let keys: TokenSigningKeys;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-token-access-'));
  keys = await loadOrCreateSigningKeys(folder, false);
});
after(() => rm(folder, { recursive: true }));

const sign = (zones?: readonly string[]): Promise<string> =>
  new SignJWT({ sub: 'app', aud: 'telltale-alerts', exp: Date.now() / 1000 + 600, zones })
    .setProtectedHeader({ alg: 'ES256', kid: keys.keyId })
    .sign(keys.privateKey);
const unavailable = (): Promise<string> => Promise.reject(new Error('backend down'));
const flood = (subject: string, zone = 'south') => ({ subject, status: 'Actual' as const, zones: [zone] });

/** A client with a board on a real broadcaster. Tests replace its `token` function. */
async function openApp(token: () => Promise<string | null>, mode = 'earthquakes') {
  const redis = await startRedis();
  const log = new TestAlertLog(redis.url);
  await projectQuorums(log.redis);
  const settings = { TELLTALE_BROADCASTER_PUBLIC: mode, TELLTALE_BROADCASTER_JWKS_PATH: keys.jwksPath };
  const broadcaster = await startBroadcasterHere(redis.url, settings);
  const sockets: WebSocket[] = [];
  class TrackedSocket extends WebSocket {
    constructor(url: string, protocols?: string[]) {
      super(url, protocols);
      sockets.push(this);
    }
  }
  const client = new AlertClient({ url: broadcaster.url, WebSocket: TrackedSocket, token: () => app.token() });
  const board = new AlertBoard(client, () => undefined);
  const app = {
    token,
    log,
    client,
    board,
    events: [] as string[],
    /** Cuts the connection, runs `meanwhile` and waits until the client is live again. */
    async interrupt(meanwhile?: () => Promise<unknown>): Promise<void> {
      const socket = sockets.at(-1);
      socket?.removeAllListeners('message');
      await meanwhile?.();
      socket?.terminate();
      await new Promise((resolve) => client.on('state', resolve));
      client.reconnectNow();
      await eventually(() => assert.equal(client.state, 'live'));
    },
    shows: (rules: readonly string[], isComplete: boolean) =>
      eventually(() => {
        const shown = [...board.alerts.values()].map(nameOf).sort();
        assert.deepEqual({ shown, isComplete: board.isComplete }, { shown: rules, isComplete });
      }),
    async [Symbol.asyncDispose](): Promise<void> {
      board.close();
      client.close();
      log[Symbol.dispose]();
      await broadcaster[Symbol.asyncDispose]();
      await redis[Symbol.asyncDispose]();
    },
  };
  client.on('alert', (alert) => app.events.push(`${alert.kind} ${nameOf(alert)}`));
  await app.shows([], true);
  return app;
}

const nameOf = ({ rule, subject }: { rule: string; subject: string }): string =>
  rule === 'earthquake' ? rule : subject;

for (const failure of ['slow', 'failing'] as const) {
  test(`with a ${failure} token, earthquakes arrive first and missed private changes follow once, in order`, async () => {
    await using app = await openApp(sign);
    await app.log.append('raised', flood('old'));
    await app.shows(['old'], true);
    const { place } = app.client;
    let supply = (_token: string): void => undefined;
    const late = new Promise<string>((resolve) => (supply = resolve));
    app.token = failure === 'slow' ? () => late : unavailable;
    await app.interrupt(async () => {
      await app.log.append('cleared', flood('old'));
      await app.log.append('raised', quorumOf('earthquake', '1-0'));
      await app.log.append('raised', flood('new'));
    });
    assert.equal(app.board.isComplete, false);
    // A second anonymous connection must neither repeat the earthquake nor move the position.
    await app.interrupt(() => app.log.append('updated', flood('new')));
    await app.log.append('updated', quorumOf('earthquake', '1-0'));
    const early = ['raised old', 'raised earthquake', 'updated earthquake'];
    await eventually(() => assert.deepEqual(app.events, early));
    await app.shows(['earthquake'], false);
    assert.deepEqual(app.client.place, place);

    // The board must not depend on another call of the slow function.
    app.token = failure === 'slow' ? unavailable : sign;
    supply(await sign());
    await app.shows(['earthquake', 'new'], true);
    await app.log.append('cleared', quorumOf('earthquake', '1-0'));
    await app.shows(['new'], true);
    assert.deepEqual(app.events, [...early, 'cleared old', 'raised new', 'updated new', 'cleared earthquake']);
  });
}

test('a function whose every token is rejected still gets earthquakes, and the rest once one is accepted', async () => {
  await using app = await openApp(sign);
  app.token = () => Promise.resolve(`invalid-${seededRandom()}`);
  await app.interrupt(() => app.log.append('raised', flood('missed')));
  await app.log.append('raised', quorumOf('earthquake', '1-0'));
  await app.shows(['earthquake'], false);
  app.token = sign;
  app.client.refreshToken();
  await app.shows(['earthquake', 'missed'], true);
  assert.deepEqual(app.events, ['raised earthquake', 'raised missed']);
});

test('the board follows zones that changed while the client was offline', async () => {
  await using app = await openApp(() => sign(['south']));
  await app.log.append('raised', flood('northern', 'north'));
  await app.log.append('raised', flood('southern'));
  await app.shows(['southern'], true);
  app.token = () => sign(['north']);
  await app.interrupt();
  await app.shows(['northern'], true);
});

test('the stream and the board follow a user who signs in, changes zones and signs out', async () => {
  const signedOut = () => Promise.resolve(null);
  await using app = await openApp(signedOut);
  await app.log.append('raised', flood('northern', 'north'));
  await app.log.append('raised', flood('southern'));
  app.token = () => sign(['south']);
  app.client.reconnectNow();
  await app.shows(['southern'], true);
  await app.log.append('raised', flood('southern-2'));
  await app.shows(['southern', 'southern-2'], true);

  app.token = () => sign(['north']);
  assert.equal((await app.client.active()).alerts.length, 2, 'the request must use the token of the stream');
  app.client.refreshToken();
  await app.shows(['northern'], true);

  app.token = signedOut;
  app.client.refreshToken();
  await app.shows([], true);
  await app.log.append('updated', flood('northern', 'north'));
  await app.log.append('raised', quorumOf('earthquake', '1-0'));
  await eventually(() => assert.deepEqual(app.events, ['raised southern-2', 'raised earthquake']));
});

test('on a fully public server, a late token repeats nothing and an invalid one restricts nothing', async () => {
  await using app = await openApp(sign, 'true');
  app.token = unavailable;
  await app.interrupt(() => app.log.append('raised', flood('first')));
  app.token = () => Promise.resolve('invalid');
  await app.shows(['first'], true);
  await app.interrupt(() => app.log.append('raised', flood('second')));
  await app.shows(['first', 'second'], true);
  assert.deepEqual(app.events, ['raised first', 'raised second']);
});
