import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { openClientPage } from '../../support/chromium.ts';
import { standBefore, type CutOffServer } from '../../support/cut-off-server.ts';
import { eventually } from '../../support/eventually.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';
import { startBroadcasterHere, type RunningBroadcaster } from '../../support/running-broadcaster.ts';
import { TestAlertLog } from '../../support/alert-log.ts';

/** At least so many alerts are raised while the network is silent, and while it breaks connections. */
const ALERTS = { silent: 50, broken: 100 };

let server: TestRedis;
let broadcaster: RunningBroadcaster;
let log: TestAlertLog;
let network: CutOffServer;
let url: string;

before(async () => {
  server = await startRedis();
  broadcaster = await startBroadcasterHere(server.url, {
    TELLTALE_BROADCASTER_PUBLIC: 'true',
    TELLTALE_BROADCASTER_ORIGINS: '*',
    TELLTALE_BROADCASTER_HEARTBEAT_S: '1',
  });
  log = new TestAlertLog(server.url);
  ({ server: network, url } = await standBefore(broadcaster.url));
});
after(async () => {
  log[Symbol.dispose]();
  await network[Symbol.asyncDispose]();
  await broadcaster[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

/** What a client saw. */
interface Seen {
  readonly subjects: readonly string[];
  readonly states: readonly string[];
  readonly gaps: number;
}

interface Runner extends AsyncDisposable {
  readonly look: () => Promise<Seen>;
}

function inNode(): Runner {
  const client = new AlertClient({ url, WebSocket, filters: [{ status: ['Test'] }] });
  const seen = { subjects: [] as string[], states: [] as string[], gaps: 0 };
  client.on('alert', ({ subject }) => seen.subjects.push(subject));
  client.on('state', (state) => seen.states.push(state));
  client.on('gap', () => (seen.gaps += 1));
  return {
    look: () => Promise.resolve(seen),
    [Symbol.asyncDispose]: async () => Promise.resolve(client.close()),
  };
}

async function inChromium(): Promise<Runner> {
  const opened = await openClientPage();
  // The text is the page's: nothing of it is compiled here.
  await opened.page.evaluate(`(async () => {
    const { AlertClient } = await import('/client/index.js');
    const client = new AlertClient({ url: ${JSON.stringify(url)}, filters: [{ status: ['Test'] }] });
    const seen = { subjects: [], states: [], gaps: 0 };
    client.on('state', (state) => seen.states.push(state));
    client.on('gap', () => (seen.gaps += 1));
    globalThis.seen = seen;
    globalThis.client = client;
    (async () => {
      for await (const { subject } of client) seen.subjects.push(subject);
    })();
  })()`);
  return {
    look: async () => (await opened.page.evaluate('globalThis.seen')) as Seen,
    [Symbol.asyncDispose]: () => opened[Symbol.asyncDispose](),
  };
}

let alerts = 0;

async function raise(count: number): Promise<readonly string[]> {
  const subjects = Array.from({ length: count }, () => `alert-${(alerts += 1)}`);
  for (const subject of subjects) await log.append('raised', { subject });
  return subjects;
}

test('a client in Node or Chromium that has no network for seconds loses no alert and gets none twice', async () => {
  await using node = inNode();
  await using chromium = await inChromium();
  const expected: string[] = [];
  const assertOfBoth = async (check: (seen: Seen, where: 'node' | 'chromium') => void): Promise<void> => {
    check(await node.look(), 'node');
    check(await chromium.look(), 'chromium');
  };
  const untilUpToDate = () =>
    eventually(
      () => assertOfBoth(({ subjects, states }) => assert.deepEqual([subjects, states.at(-1)], [expected, 'live'])),
      60_000,
    );
  /** Raises alerts until there are enough, and each client has gone through these states. */
  const raiseUntil = async (count: number, course: RegExp, disturb = (): void => undefined): Promise<void> => {
    const total = expected.length + count;
    const earlier = { node: (await node.look()).states.length, chromium: (await chromium.look()).states.length };
    await eventually(async () => {
      disturb();
      expected.push(...(await raise(2)));
      assert.ok(expected.length >= total, 'too few alerts were raised');
      await assertOfBoth(({ states }, where) => assert.match(states.slice(earlier[where]).join(), course, where));
    }, 60_000);
  };
  await untilUpToDate();
  expected.push(...(await raise(3)));
  await untilUpToDate();

  // Nothing passes, and nobody is told: a phone that is out of reach. It notices, and tries again.
  network.cutOff = true;
  await raiseUntil(ALERTS.silent, /waiting,connecting/);
  network.cutOff = false;
  await untilUpToDate();

  // Connections break, and so do new ones.
  await raiseUntil(ALERTS.broken, /waiting.*waiting/, () => network.drop());
  expected.push(...(await raise(2)));
  await untilUpToDate();
  await assertOfBoth(({ gaps }, where) => assert.equal(gaps, 0, where));
});

test('a page asks a server of another origin what is active', async () => {
  await using opened = await openClientPage();
  const [subject] = await raise(1);
  const active = (await opened.page.evaluate(`(async () => {
    const { AlertClient } = await import('/client/index.js');
    const client = new AlertClient({ url: ${JSON.stringify(url)}, filters: [{ status: ['Test'] }] });
    const { alerts } = await client.active();
    client.close();
    return alerts.map(({ subject }) => subject);
  })()`)) as readonly string[];
  assert.ok(active.includes(subject!));
});
