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
import { Latencies } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { startPipeline } from '../bench-stack.ts';
import { createAlertRequests, ALERT_THRESHOLD, READINGS_PER_PACK, type AlertTriggeringPack } from './alert-load.ts';

/** Each device sends one pack of ten readings per second. */
const DEVICES = 200;
const LAST_ALERT_MS = 3000;
export const WARM_UP_S = 5;

export type LatencyRun = Awaited<ReturnType<typeof measureAlertLatency>>;
/** Lets a fleet raise and clear alerts for this long, and times each from the sending of its pack. */
export type AlertTimer = (seconds: number) => Promise<LatencyRun>;

/** Registers the fleet and its rule, and starts a worker and ingest. */
export async function startAlertPipeline(
  stack: Stack,
  stop: AbortSignal,
  fleet = createBenchFleet(DEVICES),
): Promise<AlertTimer> {
  const { ingest } = await startPipeline(stack, await registerAlertFleet(stack.database, fleet), stop);
  const subscriber = stack.connectRedis();
  await subscriber.subscribe(redisChannels.alerts);
  return (seconds) => measureAlertLatency(ingest.port, fleet, seconds, subscriber, stop);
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
