import type { Redis } from 'ioredis';
import type { Pool } from 'pg';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createBenchFleet, createBenchRule } from '../../../testbed/load/bench-fleet.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { poll } from '../../../testbed/load/timing.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { Latencies, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { openBenchStack, startPipeline, readLongestFsyncMs } from '../bench-stack.ts';
import type { Bench, BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { createAlertRequests, ALERT_THRESHOLD, READINGS_PER_PACK, type AlertTriggeringPack } from './alert-load.ts';

/** Each device sends one pack of ten readings per second. */
const DEVICES = 200;
const SECONDS = 20;
const WARM_UP_S = 5;
const CLASSES = {
  regression: { p50_ms: {}, acknowledged_p50_ms: {} },
  // The ratio equals 50 ms on the reference machine, which has 10 ms without PostgreSQL.
  information: { p99_ratio: { atMost: 5 }, p99_signatures_without_postgres: { atMost: referenceSignatures(50) } },
};
const LAST_ALERT_MS = 3000;

type LatencyRun = Awaited<ReturnType<typeof measureAlertLatency>>;

async function runAlertLatency(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  const fleet = createBenchFleet(DEVICES);
  await using stack = await openBenchStack(context);
  const { ingest } = await startPipeline(stack, await registerAlertFleet(stack.database, fleet), stop);
  const subscriber = stack.connectRedis();
  await subscriber.subscribe(redisChannels.alerts);
  progress(`warming up for ${WARM_UP_S} s`);
  await measureAlertLatency(ingest.port, fleet, WARM_UP_S, subscriber, stop);
  progress(`${DEVICES * READINGS_PER_PACK} readings a second for ${SECONDS} s, with PostgreSQL`);
  const withPostgres = await measureAlertLatency(ingest.port, fleet, SECONDS, subscriber, stop);
  await stack.member('postgres').stop();
  progress(`the same for ${SECONDS} s, without PostgreSQL`);
  const withoutPostgres = await measureAlertLatency(ingest.port, fleet, SECONDS, subscriber, stop);

  const baselineMs = withoutPostgres.latencies.percentileMs(99);
  const { latencies, acknowledgements } = withPostgres;
  const fields = {
    readings_per_s: Math.round(Math.min(withPostgres.readingsPerS, withoutPostgres.readingsPerS)),
    p50_ms: latencies.percentileMs(50),
    p99_ms: latencies.percentileMs(99),
    p99_ms_without_postgres: baselineMs,
    acknowledged_p50_ms: acknowledgements.percentileMs(50),
    acknowledged_p99_ms: acknowledgements.percentileMs(99),
    fsync_longest_ms: await readLongestFsyncMs(stack.redis),
    p99_ratio: round(latencies.percentileMs(99) / baselineMs, 2),
    p99_signatures_without_postgres: calibration.toSignatures(baselineMs),
    ...calibration.fields,
  };
  const runs = mergeReports([
    reportRun('with PostgreSQL', withPostgres),
    reportRun('without PostgreSQL', withoutPostgres),
  ]);
  return reportFields({ ...runs, fields }, CLASSES);
}

/** Registers the fleet and the rule; returns the registry version. */
export async function registerAlertFleet(database: Pool, fleet: readonly FleetDevice[]): Promise<string> {
  return await registerFleet(database, fleet, [createBenchRule(ALERT_THRESHOLD)]);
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

function reportRun(name: string, { latencies, missing, rejected }: LatencyRun): Partial<Report> {
  return {
    lines: [`${name}: ${latencies.count} transitions, p50 ${latencies.percentileMs(50)} ms from the pack's sending`],
    problems: [
      ...unless(missing === 0, `${name}: ${missing} alerts were not received`),
      ...unless(latencies.count > 0, `${name}: nothing was measured`),
      ...[...rejected].map(([status, times]) => `${name}: ${times} packs got status ${status}`),
    ],
  };
}

export const alertLatencyBench: Bench = {
  name: 'alert-latency',
  description: 'from a reading to its alert at 2,000 readings/s, with PostgreSQL and without',
  run: runAlertLatency,
};
