import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import type { AccountUpdate } from '../../../contracts/operations/account.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { openSubscriber, type AlertSubscriber } from '../../support/alert-subscriber.ts';
import { startBroadcasterProcess, type BroadcasterProcess } from '../../support/running-broadcaster.ts';
import { expectOk, openApi, operator, type RunningApi } from '../../support/running-api.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';

let clock: ManualClock;
let api: RunningApi;
let broadcaster: BroadcasterProcess;
before(async () => {
  const port = await findFreePort();
  clock = new ManualClock('setInterval');
  api = await openApi({ TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${port}` });
  broadcaster = await startBroadcasterProcess(api.stores.server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    TELLTALE_BROADCASTER_PORT: String(port),
  });
});
after(async () => {
  clock[Symbol.dispose]();
  await broadcaster[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const url = (): string => `${api.url.replace('http', 'ws')}/ws/alerts`;

async function alertsToken(handle: string): Promise<string> {
  const token = await api.signInAs({ handle, role: 'operator' });
  return String((await api.ask('POST', '/v1/sessions/alerts-token', { token })).body['token']);
}

async function listen(token: string): Promise<AlertSubscriber> {
  return await openSubscriber(url(), [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`], { origin: api.url });
}

/** The status with which the server refuses a connection. */
async function refusal(protocols: string[], headers: Readonly<Record<string, string>>): Promise<number | undefined> {
  const socket = new WebSocket(url(), protocols, { headers });
  socket.on('error', () => undefined);
  const [, response] = (await once(socket, 'unexpected-response')) as [unknown, { statusCode?: number }];
  socket.terminate();
  return response.statusCode;
}

test('whoever has signed in hears alerts through the API', async () => {
  using subscriber = await listen(await alertsToken('listener'));
  await subscriber.told('hello');
  subscriber.say({ type: 'subscribe', filters: [{}] });
  await subscriber.told('live');
});

test('nobody else does', async () => {
  const token = await alertsToken('origins');
  const bearer = [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`];
  assert.equal(await refusal([ALERT_STREAM_SUBPROTOCOL], { origin: api.url }), 401);
  assert.equal(await refusal([ALERT_STREAM_SUBPROTOCOL, 'bearer.x.y.z'], { origin: api.url }), 401);
  assert.equal(await refusal(bearer, { origin: 'http://127.0.0.1:1' }), 403);
  assert.equal(await refusal(bearer, { origin: 'http://evil.example' }), 403);
});

test('a refused client that keeps its side open is disconnected', async () => {
  const { hostname, host, port } = new URL(api.url);
  const socket = connect({ host: hostname, port: Number(port), allowHalfOpen: true }).on('error', () => undefined);
  socket.write(`GET /ws/alerts HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n`);
  assert.match(String(await once(socket, 'data')), /^HTTP\/1\.1 401/);
  // Only a write shows that the server has closed its socket.
  await eventually(() => {
    socket.write('.');
    assert.equal(socket.destroyed, true);
  });
});

test('a connection ends with 1008 within five seconds after its account lost a right', async () => {
  const changes: Record<string, AccountUpdate> = {
    disabled: { disabled: true },
    narrowed: { zones: [] },
    lowered: { role: 'viewer' },
  };
  for (const [handle, change] of Object.entries(changes)) {
    using subscriber = await listen(await alertsToken(handle));
    await subscriber.told('hello');
    expectOk(await changeAccount(api.accounts, operator, handle, change));
    // Cached rights expire after four seconds, and connections are checked every second.
    using monotonic = new ManualClock('performance.now');
    monotonic.advance(4000);
    clock.advance(1000);
    await eventually(() => assert.equal(subscriber.socket.readyState, WebSocket.CLOSED, handle));
    assert.equal(await subscriber.closed, 1008);
  }
});

test('without a broadcaster the console is told to come again', async () => {
  const token = await alertsToken('waiting');
  await broadcaster.kill9();
  assert.equal(await refusal([ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`], { origin: api.url }), 503);
  await broadcaster.start();
  using subscriber = await listen(token);
  await subscriber.told('hello');
});
