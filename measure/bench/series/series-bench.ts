import { setTimeout as delay } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERIES_PREFIX } from '../../../contracts/redis/series-checkpoint.ts';
import { pace, waitUntil } from '../../../testbed/load/timing.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { median, round, sum } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack, readLongestFsyncMs, waitForRegistryVersion } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { fleetDeviceId, LargeFleet } from './large-fleet.ts';

const DEVICES = 100_000;
/** Each device reports once a minute. */
const REPORTS = { everyMs: 30, devices: 50 };
const PROBE = { device: 'probe', everyMs: 20 };
/** Sends one value, which only the edited rule finds too warm. It is the last that the worker reaches. */
const SLEEPER = 'sleeper';
const QUIET_MS = 10_000;
const WAIT = { withinMs: 180_000, everyMs: 200 };
const CLASSES = {
  correctness: { series_mb: { atMost: 60 } },
  regression: { alert_median_ms: {} },
  information: { added_delay_signatures: { atMost: referenceSignatures(100) } },
};

const fleetRule = (version: number, limit: number) =>
  thresholdRule({
    id: 'fleet',
    version,
    scope: { metrics: ['temperature'], tags: ['fridge'] },
    limit,
    clear_limit: limit,
  });
const probeRule = () =>
  thresholdRule({
    id: 'probe',
    scope: { metrics: ['temperature'], devices: [PROBE.device] },
    limit: 2,
    clear_limit: 2,
  });

export async function runSeriesBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  await using stack = await openBenchStack(context);
  const { redis } = stack;
  await stack.start('worker');
  await waitForRegistryVersion(redis, '1', stop);
  // The projector would remove the fleet, which the database does not know.
  await stack.member('postgres').stop();
  const shards = Array.from({ length: Number(await redis.get(redisKeys.shardCount)) }, (_, shard) => shard);
  const fleet = new LargeFleet(redis, shards.length);
  const ids = Array.from({ length: DEVICES }, (_, index) => fleetDeviceId(index));

  progress(`${DEVICES} devices send four metrics each`);
  await fleet.register([...ids, PROBE.device, SLEEPER]);
  await fleet.saveRule(fleetRule(1, 8));
  await fleet.saveRule(probeRule());
  for (let first = 0; first < DEVICES; first += 1000) {
    await Promise.all(ids.slice(first, first + 1000).map((id) => fleet.report(id, 4.25)));
  }
  await fleet.report(SLEEPER, 7.5);
  const countSeen = async () => sum(await Promise.all(shards.map((shard) => redis.hlen(redisKeys.contacts(shard)))));
  if (!(await waitUntil(async () => (await countSeen()) > DEVICES, { ...WAIT, stop })))
    throw new Error('detection is stuck');

  progress('timing the alerts of another rule, before and after an edit');
  const timed = await timeAlertsAroundEdit(fleet, ids, stack.connectRedis(), stop);
  await stack.member('worker').stop();
  const seriesMb = (await measureSeriesBytes(redis, shards)) / 1e6;
  const addedMs = Math.max(0, timed.editedMaxMs - timed.quietMaxMs);
  const fields = {
    devices: DEVICES,
    series_mb: round(seriesMb, 1),
    alert_median_ms: round(timed.medianMs, 1),
    alert_max_ms: round(timed.quietMaxMs, 1),
    alert_max_after_edit_ms: round(timed.editedMaxMs, 1),
    added_delay_signatures: calibration.toSignatures(addedMs),
    edit_applied_s: round(timed.appliedMs / 1000, 1),
    longest_fsync_ms: await readLongestFsyncMs(redis),
    ...calibration.fields,
  };
  return reportFields({ fields, problems: unless(timed.isApplied, 'the edit raised no alert') }, CLASSES);
}

/** The fleet keeps reporting, and the probe raises and clears its alert in turn. */
async function timeAlertsAroundEdit(fleet: LargeFleet, ids: readonly string[], subscriber: Redis, stop: AbortSignal) {
  const sentAtMs: number[] = [];
  let latenciesMs: number[] = [];
  let appliedAtMs: number | undefined;
  await subscriber.subscribe(redisChannels.alerts);
  subscriber.on('message', (_channel, message) => {
    const nowMs = performance.now();
    const { subject } = publishedTransitionSchema.parse(JSON.parse(message));
    if (subject === SLEEPER) appliedAtMs = nowMs;
    else latenciesMs.push(nowMs - (sentAtMs.shift() ?? NaN));
  });
  const ended = new AbortController();
  const load = Promise.allSettled([
    repeat(REPORTS.everyMs, ended.signal, (step) => {
      const first = (step * REPORTS.devices) % ids.length;
      return Promise.all(ids.slice(first, first + REPORTS.devices).map((id) => fleet.report(id, 4.5)));
    }),
    repeat(PROBE.everyMs, ended.signal, (step) => {
      sentAtMs.push(performance.now());
      return fleet.report(PROBE.device, step % 2 === 0 ? 3 : 1);
    }),
  ]);
  try {
    await delay(QUIET_MS, undefined, { signal: stop });
    latenciesMs = [];
    await delay(QUIET_MS, undefined, { signal: stop });
    const quietMs = latenciesMs.splice(0);
    const editedAtMs = performance.now();
    await fleet.saveRule(fleetRule(2, 7));
    const isApplied = await waitUntil(() => appliedAtMs !== undefined, { ...WAIT, stop });
    return {
      isApplied,
      appliedMs: (appliedAtMs ?? Infinity) - editedAtMs,
      medianMs: median(quietMs),
      quietMaxMs: Math.max(...quietMs),
      editedMaxMs: Math.max(...latenciesMs),
    };
  } finally {
    ended.abort();
    await load;
  }
}

/** A step never shares its millisecond with the previous one, or its readings would count as repeated. */
async function repeat(everyMs: number, stop: AbortSignal, send: (step: number) => Promise<unknown>): Promise<void> {
  for await (const step of pace({ everyMs, stop })) await Promise.all([send(step), delay(2)]);
}

/** Deletes the series, and returns how much smaller that has made the checkpoints. */
async function measureSeriesBytes(redis: Redis, shards: readonly number[]): Promise<number> {
  let bytes = 0;
  for (const key of shards.map(redisKeys.detect)) {
    const readSize = async () => Number(await redis.call('MEMORY', 'USAGE', key, 'SAMPLES', 0));
    const before = await readSize();
    await redis.hdel(key, ...(await redis.hkeys(key)).filter((field) => field.startsWith(SERIES_PREFIX)));
    bytes += before - (await readSize());
  }
  return bytes;
}
