import { setTimeout as delay } from 'node:timers/promises';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { savedLimitSchema } from '../../../contracts/api/limits.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { median, round } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { startAlertPipeline } from '../alerts/alert-timer.ts';
import { compareAlertDelay } from '../alerts/compare-alert-delay.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack, waitForRegistryVersion } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { findCompiledTree, resolveReleaseOption } from '../find-compiled-tree.ts';
import { reportFields } from '../report-fields.ts';
import { LargeFleet } from '../series/large-fleet.ts';
import { addSitesAndLimits, siteIdOf, SITES } from './add-sites.ts';

const DEVICES = 10_000;
const EXCEPTIONS = 5000;
const ALERTING_DEVICES = 100;
const PHASE_S = 30;
const SAVE_PAUSE_MS = 1000;
const SETTLE_MS = 5000;
const LIST_ROUNDS = 20;
const CLASSES = {
  correctness: { saves_without_effect: { atMost: 0 } },
  regression: { effect_ms: {} },
  information: {
    effect_max_signatures: { atMost: referenceSignatures(5000) },
    added_delay_signatures: { atMost: referenceSignatures(100) },
    list_ratio: { atMost: 1.2 },
  },
};

export async function runSitesBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const tree = findCompiledTree(context.release ?? (await resolveReleaseOption(PREVIOUS_RELEASE)));
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context);
  const { database, redis } = stack;
  const devices = createBenchFleet(DEVICES + ALERTING_DEVICES);
  const alerting = devices.splice(DEVICES);
  const ids = devices.map(({ id }) => id);
  progress(`${DEVICES} devices send four metrics each`);
  await registerFleet(database, devices, [], stop);
  const timeAlerts = await startAlertPipeline(stack, stop, alerting);
  const fleet = new LargeFleet(redis, Number(await redis.get(redisKeys.shardCount)));
  await Promise.all(ids.map((id) => fleet.report(id, 4.25)));
  const isStored = async () =>
    (await database.query(`SELECT FROM metrics WHERE name = 'battery'`)).rowCount === DEVICES;
  await waitUntil(isStored, { withinMs: 120_000, everyMs: 1000, stop });
  await database.query('ANALYZE');

  progress('listing devices beside the previous release, before there are sites');
  const api = await startBenchApi(stack, {}, 'operator');
  const release = await startBenchApi(stack, { name: 'release', tree });
  // Both listings follow the same load, which leaves alerts and sensor states behind.
  const settle = () => timeAlerts(PHASE_S / 2).then(() => delay(SETTLE_MS));
  await settle();
  const [withoutSitesMs = NaN, releaseMs = NaN] = await timeListing([api, release]);
  progress(`adding ${SITES} sites with a limit each, and ${EXCEPTIONS} limits of devices`);
  await waitForRegistryVersion(redis, await addSitesAndLimits(database, ids, EXCEPTIONS), stop);
  await database.query('ANALYZE');
  await release.stop();
  await settle();
  const [listMs = NaN] = await timeListing([api]);
  await stack.start('notifier');

  progress('timing alerts, and then again while limits are saved');
  const saveNext = await createLimitSaver(stack, api, ids, stop);
  const { p99, max, results: saves, problems } = await compareAlertDelay(timeAlerts, PHASE_S, saveNext);
  const effectsMs = saves.map(({ effectMs }) => effectMs).filter(Number.isFinite);
  const fields = {
    saves: saves.length,
    saves_without_effect: saves.length - effectsMs.length,
    effect_ms: round(median(effectsMs), 0),
    effect_max_ms: round(Math.max(...effectsMs), 0),
    effect_max_signatures: calibration.toSignatures(Math.max(...effectsMs)),
    reply_ms: round(median(saves.map(({ replyMs }) => replyMs)), 0),
    alert_p99_ms: round(p99.idleMs, 1),
    alert_p99_with_saves_ms: round(p99.busyMs, 1),
    alert_max_ms: round(max.idleMs, 1),
    alert_max_with_saves_ms: round(max.busyMs, 1),
    added_delay_signatures: calibration.toSignatures(Math.max(0, max.busyMs - max.idleMs)),
    list_release_ms: round(releaseMs, 1),
    list_without_sites_ms: round(withoutSitesMs, 1),
    list_ms: round(listMs, 1),
    list_ratio: round(listMs / releaseMs, 2),
    ...calibration.fields,
  };
  return reportFields({ fields, problems }, CLASSES);
}

/** The median time of each API for a page of 2,000 devices. They take turns. */
async function timeListing(apis: readonly BenchApi[]): Promise<number[]> {
  const times = apis.map((): number[] => []);
  for (let turn = 0; turn < LIST_ROUNDS; turn += 1) {
    for (const [index, api] of apis.entries()) {
      const startedMs = performance.now();
      await api.get('/v1/devices?limit=2000');
      times[index]?.push(performance.now() - startedMs);
    }
  }
  return times.map((each) => median(each));
}

/** Each call lowers the limit of another device or site below its value, and times the first alert of that limit. */
async function createLimitSaver(stack: Stack, { url, token }: BenchApi, ids: readonly string[], stop: AbortSignal) {
  const raisedMs = new Map<string, number>();
  const subscriber = stack.connectRedis();
  await subscriber.subscribe(redisChannels.alerts);
  subscriber.on('message', (_channel: string, message: string) => {
    const { rule } = publishedTransitionSchema.parse(JSON.parse(message));
    if (!raisedMs.has(rule)) raisedMs.set(rule, performance.now());
  });
  let count = 0;
  return async () => {
    count += 1;
    const target = count % 2 === 0 ? { site: siteIdOf(count) } : { device: ids.at(-count) };
    const startedMs = performance.now();
    const response = await fetch(`${url}/v1/limits`, {
      method: 'PUT',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ metric: 'temperature', above: 3, ...target }),
    });
    if (!response.ok) throw new Error(`a limit was answered ${response.status}: ${await response.text()}`);
    const { rule } = savedLimitSchema.parse(await response.json());
    const replyMs = performance.now() - startedMs;
    await waitUntil(() => raisedMs.has(rule), { withinMs: 30_000, everyMs: 50, stop });
    await delay(SAVE_PAUSE_MS);
    return { replyMs, effectMs: (raisedMs.get(rule) ?? Infinity) - startedMs };
  };
}
