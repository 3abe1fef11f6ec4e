import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openPostgresPool } from '../../../platform/postgres/open-postgres.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { poll } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { Latencies } from '../../../testbed/report/statistics.ts';
import { atMost } from '../../../testbed/report/thresholds.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { startBenchIngest } from '../load/bench-ingest-process.ts';
import { waitForRegistryVersion } from '../load/until-projected.ts';
import { createBenchDatabase, openBenchPostgres } from '../private-database.ts';
import { openTemporaryRedis } from '../private-redis.ts';
import { startBenchService } from '../bench-service-process.ts';
import { createAlertRequests, ALERT_THRESHOLD, READINGS_PER_PACK, type AlertTriggeringPack } from './alert-load.ts';

/** Each device sends one pack of ten readings per second. */
const DEVICES = 200;
const SECONDS = 20;
const WARM_UP_S = 5;
/** Limit of the p99 without PostgreSQL. */
const MAX_P99_SIGNATURES = referenceSignatures(50);
/** Limit of the p99 with PostgreSQL over that without. Equals 50 ms on the reference machine, which has 10 ms without. */
const MAX_P99_RATIO = 5;
const LAST_ALERT_MS = 3000;

type LatencyRun = Awaited<ReturnType<typeof measureAlertLatency>>;

async function runAlertLatency({ guard, folder, stop, progress, durable }: BenchContext): Promise<Report> {
  const calibration = Calibration.measure();
  const own = join(folder, 'alert-latency');
  await mkdir(own);
  const fleet = createBenchFleet(DEVICES);
  await using redis = await openTemporaryRedis(join(own, 'redis'), 'always', guard);
  const cluster = await openBenchPostgres({ guard, durable });
  let isClusterUp = true;
  const endCluster = async (): Promise<void> => {
    if (isClusterUp) await cluster[Symbol.asyncDispose]();
    isClusterUp = false;
  };
  const subscriber = new Redis(redis.url);
  try {
    const databaseUrl = await createBenchDatabase(cluster, 'alerts');
    const version = await registerAlertFleet(databaseUrl, fleet);
    await using worker = await startBenchService({
      name: 'worker',
      stores: { redisUrl: redis.url, databaseUrl },
      folder: own,
      guard,
    });
    await worker.untilReady();
    await waitForRegistryVersion(redis.client, version, stop);
    await using ingest = await startBenchIngest(redis.url, own, guard);
    await subscriber.subscribe(redisChannels.alerts);
    progress(`warming up for ${WARM_UP_S} s`);
    await measureAlertLatency(ingest.port, fleet, WARM_UP_S, subscriber, stop);
    progress(`${DEVICES * READINGS_PER_PACK} readings a second for ${SECONDS} s, with PostgreSQL`);
    const withPostgres = await measureAlertLatency(ingest.port, fleet, SECONDS, subscriber, stop);
    await endCluster();
    progress(`the same for ${SECONDS} s, without PostgreSQL`);
    const withoutPostgres = await measureAlertLatency(ingest.port, fleet, SECONDS, subscriber, stop);
    return report(withPostgres, withoutPostgres, await redis.longestFsyncMs(), calibration);
  } finally {
    subscriber.disconnect();
    await endCluster();
  }
}

/** Registers the fleet and the rule; returns the registry version. */
export async function registerAlertFleet(databaseUrl: string, fleet: readonly FleetDevice[]): Promise<string> {
  const log = createLogger('bench', 'silent');
  const database = openPostgresPool({ url: databaseUrl, name: 'bench', maxConnections: 1 }, log);
  try {
    return await registerFleet(database, fleet, [createBenchRule(ALERT_THRESHOLD)]);
  } finally {
    await database.end();
  }
}

export async function measureAlertLatency(
  port: number,
  devices: readonly FleetDevice[],
  seconds: number,
  subscriber: Redis,
  stop: AbortSignal,
) {
  /** By device id, the packs whose transition has not arrived yet. */
  const awaited = new Map(devices.map(({ id }): [string, AlertTriggeringPack[]] => [id, []]));
  const requests = devices.map((device) => createAlertRequests(device, port, seconds, awaited.get(device.id) ?? []));
  const latencies = new Latencies();
  const onMessage = (_channel: string, message: string): void => {
    const nowMs = performance.now();
    const { subject, kind } = publishedTransitionSchema.parse(JSON.parse(message));
    const causes = awaited.get(subject);
    if (causes?.[0]?.kind !== kind) return;
    latencies.record(nowMs - causes[0].sentAtMs);
    causes.shift();
  };
  subscriber.on('message', onMessage);
  try {
    const startedAtMs = performance.now();
    const load = await runPacedLoad({ connect: overHttp(port), requests, perS: devices.length, afterMs: 500, stop });
    const tookS = Math.max(seconds, (performance.now() - startedAtMs) / 1000 - 1);
    const countMissing = () => [...awaited.values()].flat().length;
    const missing = await poll(countMissing, (count) => count === 0, { withinMs: LAST_ALERT_MS, everyMs: 10 });
    const readingsPerS = (load.accepted * READINGS_PER_PACK) / tookS;
    // An acknowledgement includes the write to disk.
    return { readingsPerS, latencies, acknowledgements: load.sinceSent, missing, rejected: load.rejected };
  } finally {
    subscriber.off('message', onMessage);
  }
}

const msAt = ({ latencies }: LatencyRun, percent: number): number => latencies.percentileMs(percent);

function report(
  withPostgres: LatencyRun,
  withoutPostgres: LatencyRun,
  longestFsyncMs: number,
  calibration: Calibration,
): Report {
  const baselineMs = msAt(withoutPostgres, 99);
  const ratio = msAt(withPostgres, 99) / baselineMs;
  const line = (name: string, run: LatencyRun): string =>
    `${name}  p50 ${msAt(run, 50).toFixed(1)} ms, p99 ${msAt(run, 99).toFixed(1)} ms of ` +
    `${run.latencies.count} transitions at ${Math.round(run.readingsPerS)} readings/s`;
  const problemsOf = (name: string, run: LatencyRun): string[] => [
    ...(run.missing === 0 ? [] : [`${name}: ${run.missing} alerts were not received`]),
    ...(run.latencies.count > 0 ? [] : [`${name}: nothing was measured`]),
    ...[...run.rejected].map(([status, times]) => `${name}: ${times} packs got status ${status}`),
  ];
  return {
    fields: {
      readings_per_s: Math.round(Math.min(withPostgres.readingsPerS, withoutPostgres.readingsPerS)),
      p50_ms: Number(msAt(withPostgres, 50).toFixed(3)),
      p99_ms: Number(msAt(withPostgres, 99).toFixed(3)),
      p99_ms_without_postgres: Number(msAt(withoutPostgres, 99).toFixed(3)),
      acknowledged_p50_ms: Number(withPostgres.acknowledgements.percentileMs(50).toFixed(3)),
      acknowledged_p99_ms: Number(withPostgres.acknowledgements.percentileMs(99).toFixed(3)),
      fsync_longest_ms: longestFsyncMs,
      p99_ratio: Number(ratio.toFixed(2)),
      p99_signatures_without_postgres: calibration.toSignatures(baselineMs),
      ...calibration.fields,
    },
    lines: [
      'from the sending of the pack, before it is verified, to the alert on its channel:',
      line('with PostgreSQL   ', withPostgres),
      line('without PostgreSQL', withoutPostgres),
      `p99                 ${ratio.toFixed(2)} times as long with PostgreSQL (target ${MAX_P99_RATIO}); target without: ${calibration.formatLimit(MAX_P99_SIGNATURES)}`,
      `acknowledgement     p50 ${withPostgres.acknowledgements.percentileMs(50).toFixed(1)} ms, p99 ${withPostgres.acknowledgements.percentileMs(99).toFixed(1)} ms, with PostgreSQL`,
      `disk                longest AOF fsync: ${longestFsyncMs === 0 ? 'below 10' : longestFsyncMs} ms`,
    ],
    problems: [
      ...atMost('p99_ratio', ratio, MAX_P99_RATIO),
      ...calibration.check('the p99 without PostgreSQL', baselineMs, MAX_P99_SIGNATURES),
      ...problemsOf('with PostgreSQL', withPostgres),
      ...problemsOf('without PostgreSQL', withoutPostgres),
    ],
  };
}

export const alertLatencyBench: Bench = {
  name: 'alert-latency',
  description: 'from a reading to its alert at 2,000 readings/s, with PostgreSQL and without',
  run: runAlertLatency,
};
