import { setTimeout as delay } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { readRules } from '../../../cli/rules-file.ts';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ResidentPushPayload } from '../../../contracts/residents/push-payload.ts';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { earthquakeFields } from '../../../testbed/load/earthquake.ts';
import { PushKeys } from '../../../testbed/load/push-keys.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { startThread } from '../../../testbed/load/thread.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { percentile, round } from '../../../testbed/report/statistics.ts';
import { settleAll, type Stack } from '../../../testbed/stack/stack.ts';
import { openBenchStack, startOpenBroadcaster } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { EARTHQUAKE_RULES_PATH } from '../../bench/detection/replay-recording.ts';
import { addRoutedChannel } from '../add-routed-channel.ts';
import { MAX_SIREN_MS, SIREN_MARGIN } from '../siren-limit.ts';
import { createIdentity, openHostNames } from './host-names.ts';
import { runBareLoop, subscribeAll } from './push-load.ts';
import type { PushServiceCommands } from './push-service-thread.ts';

interface ResidentsOptions {
  readonly subscribers: number;
  readonly sockets: number;
}

interface Outside {
  readonly services: readonly string[];
  readonly caPath: string;
  readonly launcher: readonly string[];
}

const EPICENTRE = { lat: 17.5, lon: -99.5 };
const MAGNITUDE = 7.2;
const DETECTED_AFTER_MS = 8000;
const CLASSES = {
  correctness: {
    missed: NONE,
    doubled: NONE,
    open_connections: NONE,
    siren_ms: { atMost: MAX_SIREN_MS, margin: SIREN_MARGIN },
  },
  information: {
    pages_p99_ms: { atMost: 500 },
    last_push_ms: { goal: 3000 },
    pushes_per_s: {},
    push_ratio: { atLeast: 0.5 },
  },
};
/** Time for the services to notice the outage, and for the notifier to load the last subscribers. */
const SETTLE_MS = 3000;

const now = (): number => performance.timeOrigin + performance.now();

/** One earthquake while PostgreSQL is stopped. All times count from just before its transition is appended. */
export async function runResidentsStress(options: ResidentsOptions, context: BenchContext): Promise<Report> {
  const { subscribers, sockets } = options;
  const { progress, stop } = context;
  const patience = { withinMs: 60_000, everyMs: 100, stop };
  await using stack = await openBenchStack(context);
  await using names = await openHostNames(stack.parts.folder);
  const { path: caPath, ...identity } = await createIdentity(stack.parts.folder);
  const serve = (...hosts: string[]) =>
    startThread<PushServiceCommands>('push-service-thread', import.meta.url, {
      ...identity,
      hosts: hosts.map(names.hostOf),
    });
  await using service = await serve('push-1', 'push-2', 'push-3');
  const services = await service.call('origins');
  // On its own thread, or it would wait for the pushes.
  await using siren = await serve('siren');
  const webhook = { kind: 'webhook', url: (await siren.call('origins')).join() };
  await addRoutedChannel(stack, 'siren', webhook, { min_intensity: 5 });
  // The notifier prepares for earthquakes only if a rule can raise one.
  await registerFleet(stack.database, [], readRules(EARTHQUAKE_RULES_PATH));
  await startServices(stack, { services, caPath, launcher: names.launcher }, options);
  const api = `http://127.0.0.1:${stack.ports.api}`;

  progress(`${subscribers} browsers subscribe, and ${sockets} pages connect`);
  const browsers = Array.from({ length: subscribers }, () => new PushKeys());
  await (await fetch(`${api}/v1/public/push/key`)).arrayBuffer();
  await subscribeAll(browsers, { api, services }, EPICENTRE);
  using pages = openPages(api, sockets);
  const isReady = async () => pages.areLive() && (await stack.redis.exists(redisKeys.pushUnsaved)) === 0;
  if (!(await waitUntil(isReady, patience)))
    throw new Error('the pages did not connect, or subscribers were not saved');
  await stack.member('postgres').stop();
  await delay(SETTLE_MS, undefined, { signal: stop });
  const { open: openConnections } = await service.call('connections');

  progress('an earthquake, with PostgreSQL stopped');
  const earthquake = earthquakeFields(EPICENTRE, MAGNITUDE, Date.now() - DETECTED_AFTER_MS);
  const generator = new AlertGenerator(stack.redis, earthquake.rule);
  const raisedMs = now();
  await generator.raise(earthquake);
  const isDone = async () =>
    (await service.call('count')) >= subscribers && pages.warnedMs.size === sockets && (await siren.call('count')) > 0;
  await waitUntil(isDone, patience);
  await delay(1000, undefined, { signal: stop });
  const pushes = await service.call('take');
  const { made: connections } = await service.call('connections');
  const [started] = await siren.call('take');
  const warnings = new Map(
    pushes.flatMap(({ path, body }) => {
      const text = browsers[Number(path.slice(1))]?.decrypt(Buffer.from(body)) ?? '';
      const { warning } = JSON.parse(text) as ResidentPushPayload;
      return warning.purpose === 'actual' && !warning.isCancelled ? [[path, text] as const] : [];
    }),
  );

  progress('the bare loop');
  const bareFromMs = now();
  await runBareLoop(browsers, { services, ca: identity.cert }, [...warnings.values()][0] ?? '');
  const bareMs = ((await service.call('take')).at(-1)?.atMs ?? NaN) - bareFromMs;

  const lastPushMs = (pushes.at(-1)?.atMs ?? NaN) - raisedMs;
  const [rate, bareRate] = [(warnings.size / lastPushMs) * 1000, (subscribers / bareMs) * 1000];
  const fields = {
    subscribers,
    sockets,
    tls: services.every((origin) => origin.startsWith('https:')),
    dns_delay_ms: names.delayMs,
    dns_lookups: await names.countLookups(),
    open_connections: openConnections,
    connections,
    missed: subscribers - warnings.size + (sockets - pages.warnedMs.size) + (started === undefined ? 1 : 0),
    doubled: pushes.length - warnings.size,
    siren_ms: Math.round((started?.atMs ?? NaN) - raisedMs),
    pages_p99_ms: Math.round(percentile([...pages.warnedMs.values()], 99) - raisedMs),
    first_push_ms: Math.round((pushes[0]?.atMs ?? NaN) - raisedMs),
    last_push_ms: Math.round(lastPushMs),
    pushes_per_s: Math.round(rate),
    bare_pushes_per_s: Math.round(bareRate),
    push_ratio: round(rate / bareRate, 2),
  };
  const line =
    names.delayMs === null
      ? 'every host is localhost: a name server needs root'
      : `${connections} TLS connections to push services; ${fields.dns_lookups} name lookups of ${names.delayMs} ms`;
  return withClasses({ fields, lines: [line] }, CLASSES);
}

/** All browsers and pages come from one address here, so the limits per address are raised. */
async function startServices(
  stack: Stack,
  { services, caPath, launcher }: Outside,
  { subscribers, sockets }: ResidentsOptions,
) {
  const settings = {
    TELLTALE_API_PUBLIC_PAGE: 'true',
    TELLTALE_API_PUSH_SERVICES: services.join(),
    TELLTALE_API_PUSH_PER_HOUR: String(subscribers),
    TELLTALE_API_PUSH_MAX_SUBSCRIBERS: String(subscribers),
  };
  await settleAll([
    stack.start('worker'),
    stack.start('api', { settings }),
    stack.start('notifier', {
      launcher,
      settings: { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1,::1', NODE_EXTRA_CA_CERTS: caPath },
    }),
    startOpenBroadcaster(stack, sockets + 1),
  ]);
}

/** The resident's page uses the same client, path and filter, without a token. */
function openPages(api: string, count: number) {
  const warnedMs = new Map<number, number>();
  const clients = Array.from({ length: count }, (_, index) => {
    const url = `${api.replace(/^http/, 'ws')}/ws/alerts`;
    const client = new AlertClient({
      url,
      filters: [{ kinds: ['quorum'], status: ['Actual', 'Exercise'] }],
      WebSocket,
    });
    client.on('alert', () => warnedMs.set(index, warnedMs.get(index) ?? now()));
    return client;
  });
  return {
    warnedMs,
    areLive: () => clients.every(({ state }) => state === 'live'),
    [Symbol.dispose]: () => {
      for (const client of clients) client.close();
    },
  };
}
