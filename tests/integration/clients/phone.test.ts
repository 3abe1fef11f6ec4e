import assert from 'node:assert/strict';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { AlertBoard, AlertClient, type AlertClientOptions, type Transition } from '../../../clients/js/src/index.ts';
import { AlarmScreen } from '../../support/alarm-screen.ts';
import { createTransition } from '../../support/create-transition.ts';
import { eventually } from '../../support/eventually.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { ScriptedAlerts, type ScriptedConnection } from '../../support/scripted-alerts.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';

const HERE = { lat: 35.4, lon: -119 };
const START = { epoch: 'e1', cursor: '1-0' };

const transition = (kind: Transition['kind'], alert: number, version: number, ageS = 0): Transition =>
  createTransition(kind, { rule: 'r', alert, version, atUs: (Date.now() - ageS * 1000) * 1000 });

/** An earthquake under the phone. */
function earthquake(given: Transition, magnitude = 6, originUs = given.at_us): Transition {
  const origin = { ...HERE, depth_m: 10_000, time_us: originUs, error_m: 1000 };
  const evidence = { rule_version: 1, readings: [], origin, shaking: shakingOfMagnitude(HERE, magnitude) };
  return { ...given, actor: given.kind === 'cancelled' ? 'operator:ana' : given.actor, evidence };
}

/** Accepts the connection's subscription, replays `missed` and goes live. */
async function goLive(server: ScriptedAlerts, index: number, ...missed: Transition[]): Promise<ScriptedConnection> {
  const connection = await server.connection(index);
  connection.hello();
  await eventually(() => assert.equal(connection.said.length, 1));
  connection.tell({ type: 'subscribed', ...START });
  for (const [at, alert] of missed.entries()) {
    connection.tell({ type: 'alert', epoch: 'e1', cursor: `${at + 2}-0`, ...alert });
  }
  connection.live(`${missed.length + 1}-0`);
  await connection.flush();
  return connection;
}

async function listActive(server: ScriptedAlerts, index: number, ...alerts: Transition[]): Promise<void> {
  await eventually(() => assert.ok(server.requests.length > index, 'active alerts were not requested'));
  server.requests[index]?.end(JSON.stringify({ ...START, alerts }));
}

function openBoard(
  url: string,
  options: Partial<AlertClientOptions> = {},
): { client: AlertClient; board: AlertBoard } & Disposable {
  const client = new AlertClient({ url, WebSocket, ...options });
  const board = new AlertBoard(client, () => undefined);
  const close = (): void => {
    board.close();
    client.close();
  };
  return { client, board, [Symbol.dispose]: close };
}

test('waking keeps a connection that responds, and replaces a dead one after a second', async () => {
  using clock = new ManualClock('setTimeout');
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url);
  const connection = await goLive(server, 0);
  app.client.reconnectNow();
  await eventually(() => assert.equal(connection.said.length, 2));
  connection.tell({ type: 'subscribed', ...START });
  await connection.flush();
  clock.advance(1000);
  assert.equal(app.client.state, 'live');

  app.client.reconnectNow();
  // Buffered before the connection died.
  connection.tell({ type: 'heartbeat', ...START, live: true });
  await connection.flush();
  clock.advance(1000);
  assert.equal(app.client.state, 'connecting');
  const [request] = (await goLive(server, 1)).said;
  assert.deepEqual(request?.type === 'subscribe' && request.resume, START);
});

test('filters that change while disconnected refresh the board', async () => {
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url);
  const [before, after] = [transition('raised', 1, 1), transition('raised', 2, 1)];
  const first = await goLive(server, 0);
  await listActive(server, 0, before);
  await eventually(() => assert.ok(app.board.isComplete, 'the board is incomplete'));
  first.socket.terminate();
  await server.connection(1);
  app.client.subscribe([{ zones: ['there'] }]);
  await goLive(server, 1);
  assert.equal(app.board.isComplete, false);
  await listActive(server, 1, after);
  await eventually(() => assert.deepEqual([...app.board.alerts.keys()], [after.alert_id]));
});

test('a request for active alerts that gets no response is repeated', async () => {
  using clock = new ManualClock('setTimeout');
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url);
  const connection = await goLive(server, 0);
  await eventually(() => assert.equal(server.requests.length, 1));
  clock.advance(5000);
  await connection.flush();
  clock.advance(1000);
  await listActive(server, 1, transition('raised', 1, 1));
  await eventually(() => assert.equal(app.board.alerts.size, 1));
});

test('an expired optional token gives way to the public alerts, on the stream and on the board', async () => {
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url, { token: 'expired' });
  const first = await server.connection(0);
  first.hello();
  await eventually(() => assert.equal(first.said[0]?.type, 'authenticate'));
  first.tell({ type: 'error', code: 'token-expired', detail: 'the token has expired' });
  first.socket.close(1008);
  const second = await goLive(server, 1);
  assert.equal(second.said[0]?.type, 'subscribe');
  await listActive(server, 0, transition('raised', 1, 1));
  assert.equal(server.requests[0]?.req.headers.authorization, undefined);
  await eventually(() => assert.equal(app.board.alerts.size, 1));
});

test('public alerts keep arriving while a late token is being checked, and after it is rejected', async () => {
  using clock = new ManualClock('setTimeout');
  await using server = await ScriptedAlerts.open();
  let supply = (_token: string): void => undefined;
  const token = new Promise<string>((resolve) => (supply = resolve));
  using app = openBoard(server.url, { token: () => token });
  const problems: string[] = [];
  app.client.on('problem', ({ code }) => problems.push(code));
  const anonymous = await server.connection(0);
  anonymous.hello();
  await anonymous.flush();
  clock.advance(500);
  await eventually(() => assert.equal(anonymous.said[0]?.type, 'subscribe'));
  clock.advance(2500);
  assert.deepEqual(problems, ['no-token']);
  anonymous.live(START.cursor);
  supply('late');
  const second = await server.connection(1);
  second.hello();
  await eventually(() => assert.equal(second.said[0]?.type, 'authenticate'));
  anonymous.alert(2);
  await eventually(() => assert.equal(app.board.alerts.size, 1));
  second.tell({ type: 'error', code: 'unauthorized', detail: 'unknown key' });
  await second.closed;
  anonymous.alert(3);
  await eventually(() => assert.equal(app.board.alerts.size, 2));
  assert.deepEqual([app.client.state, app.client.isRestricted, problems], ['live', true, ['no-token', 'no-token']]);
});

test('a token function that never returns is called again', async (context) => {
  using clock = new ManualClock('setTimeout');
  await using server = await ScriptedAlerts.open();
  const token = context.mock.fn(() => new Promise<string>(() => undefined));
  using _app = openBoard(server.url, { token });
  const connection = await server.connection(0);
  connection.hello();
  await connection.flush();
  clock.advance(30_000);
  assert.equal(token.mock.callCount(), 2);
});

test('a token function that fails is retried with back-off', async (context) => {
  context.mock.method(Math, 'random', () => 0.999);
  using clock = new ManualClock('setTimeout');
  await using server = await ScriptedAlerts.open();
  const token = context.mock.fn(() => Promise.reject(new Error('backend down')));
  using app = openBoard(server.url, { token });
  app.board.close();
  const connection = await goLive(server, 0);
  for (let second = 0; second < 20; second += 1) {
    clock.advance(1000);
    await connection.flush();
  }
  assert.equal(token.mock.callCount(), 5, 'at 0, 1, 3, 7 and 15 s');
});

test('the alarm screen vibrates once for an alert that began before its start, until it is cancelled', async () => {
  await using server = await ScriptedAlerts.open();
  using phone = new AlarmScreen(server.url, HERE);
  const connection = await goLive(server, 0);
  await listActive(server, 0, earthquake(transition('updated', 1, 5)), earthquake(transition('raised', 2, 1, 3600)));
  await eventually(() => assert.ok(phone.isComplete && phone.isConnected, 'the board is incomplete'));
  assert.equal(phone.vibratedAtMs.length, 1);
  connection.tell({ type: 'alert', epoch: 'e1', cursor: '2-0', ...earthquake(transition('updated', 1, 6)) });
  await connection.flush();
  assert.deepEqual([phone.vibratedAtMs.length, phone.isVibrating], [1, true]);
  connection.tell({ type: 'alert', epoch: 'e1', cursor: '3-0', ...earthquake(transition('cancelled', 1, 7)) });
  await connection.flush();
  assert.deepEqual([phone.vibratedAtMs.length, phone.isVibrating], [2, false], 'one signal tells of the false alarm');
});

test("the alarm screen goes by the server's clock: it vibrates when the class rises, but not after the shaking", async () => {
  await using server = await ScriptedAlerts.open();
  using phone = new AlarmScreen(server.url, HERE);
  // The phone's clock is an hour ahead.
  const serverUs = (Date.now() - 3_600_000) * 1000;
  const version = (alert: number, number: number, magnitude: number, ageS: number): Transition =>
    earthquake(transition('updated', alert, number, 3600), magnitude, serverUs - ageS * 1e6);
  const connection = await server.connection(0);
  connection.hello({ time_us: serverUs });
  connection.live(START.cursor);
  await listActive(server, 0, version(1, 1, 2.5, 0), version(2, 1, 5, 120));
  await eventually(() => assert.ok(phone.isComplete, 'the board is incomplete'));
  const counts = [phone.vibratedAtMs.length];
  for (const [at, alert] of [version(1, 2, 2.5, 0), version(1, 3, 7, 0), version(2, 2, 7, 120)].entries()) {
    connection.tell({ type: 'alert', epoch: 'e1', cursor: `${at + 2}-0`, ...alert });
    await connection.flush();
    counts.push(phone.vibratedAtMs.length);
  }
  assert.deepEqual(counts, [1, 1, 2, 2]);
});

test("the server's time allows for the round trip, and survives sleep and changes of the device's clock", async () => {
  using wall = new ManualClock('Date.now');
  using monotonic = new ManualClock('performance.now');
  let serverMs = Date.now() + 120_000;
  const pass = (ms: number): void => {
    for (const clock of [wall, monotonic]) clock.advance(ms);
    serverMs += ms;
  };
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url);
  app.board.close();
  const errorMs = (): number => app.client.now() - serverMs;
  /** Each direction takes 200 ms. */
  const greet = async (index: number): Promise<ScriptedConnection> => {
    const connection = await server.connection(index);
    pass(400);
    connection.hello({ time_us: (serverMs - 200) * 1000 });
    return connection;
  };
  const connection = await greet(0);
  await eventually(() => assert.equal(connection.said.length, 1));
  pass(400);
  connection.tell({ type: 'subscribed', ...START });
  connection.live(START.cursor);
  await connection.flush();
  assert.equal(errorMs(), 0);
  pass(60_000);
  assert.equal(errorMs(), 0);

  for (const [index, [jumpMs, sleptMs, errorBeforeMs]] of (
    [
      [-3_600_000, 0, 0],
      [600_000, 600_000, 0],
      [120_000, 0, 120_000],
    ] as const
  ).entries()) {
    wall.advance(jumpMs);
    serverMs += sleptMs;
    assert.equal(errorMs(), errorBeforeMs);
    await (
      await greet(index + 1)
    ).closed;
    assert.equal(errorMs(), 0);
  }
  assert.deepEqual([app.client.state, server.connections.length], ['live', 4]);
});

test("a client that stalled while connecting measures the server's time again by itself, until it succeeds", async () => {
  using clock = new ManualClock('Date.now', 'performance.now', 'setTimeout');
  using wall = new ManualClock('Date.now');
  const serverMs = (): number => Date.now() - 600_000;
  await using server = await ScriptedAlerts.open();
  using app = openBoard(server.url);
  app.board.close();
  const greet = async (index: number, stallMs: number): Promise<ScriptedConnection> => {
    const connection = await server.connection(index);
    const sentUs = serverMs() * 1000;
    // A suspended page runs no timers.
    wall.advance(stallMs);
    connection.hello({ time_us: sentUs });
    return connection;
  };
  (await greet(0, 11_000)).live(START.cursor);
  await (
    await greet(1, 11_000)
  ).closed;
  assert.deepEqual([app.client.state, app.client.hasServerTime], ['live', false]);
  clock.advance(5000);
  await (
    await greet(2, 0)
  ).closed;
  assert.deepEqual([app.client.hasServerTime, app.client.now()], [true, serverMs()]);
});

test('after a reconnect the alarm screen vibrates only for missed alerts that are still active', async () => {
  await using server = await ScriptedAlerts.open();
  using phone = new AlarmScreen(server.url, HERE);
  const first = await goLive(server, 0);
  await listActive(server, 0);
  await eventually(() => assert.ok(phone.isComplete, 'the board is incomplete'));
  first.socket.terminate();
  const missed = [transition('raised', 1, 1), transition('cancelled', 1, 2), transition('raised', 2, 1)];
  await goLive(server, 1, ...missed.map((each) => earthquake(each)));
  assert.deepEqual([phone.vibratedAtMs.length, phone.isVibrating], [1, true]);
});
