import type { SensorHealth, SensorProblemFields } from '../../../contracts/api/sensor-health.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseSensorProblems, parseSensorStates } from '../../../contracts/redis/sensor-health.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { explainSensorProblem, explainSkippedReadings } from '../../../core/sensor-health/explain-problem.ts';
import { sampleGapStatsOf, noiseFloorOf } from '../../../core/sensor-health/accelerometer-health.ts';
import { clockBehindMs } from '../../../core/sensor-health/clock-monitor.ts';
import type { SensorHealthState } from '../../../core/sensor-health/sensor-monitor.ts';
import type { SensorProblem } from '../../../core/sensor-health/sensor-problems.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/**
 * The problems of all devices that have any, as of each device's last message. The cost grows with the number of such devices,
 * not with the fleet. Callers filter by zone and leave out disabled devices. `explainSensorProblem` gives cause and fix.
 */
export async function readSensorProblems(redis: Redis): Promise<ReadonlyMap<string, readonly SensorProblem[]>> {
  const shards = await readShardCount(redis);
  const hashes = await Promise.all(
    Array.from({ length: shards }, (_, shard) => redis.hgetall(redisKeys.sensorProblems(shard))),
  );
  return new Map(hashes.flatMap((hash) => [...parseSensorProblems(hash)]));
}

export async function readSensorProblemsForDevices(
  redis: Redis,
  devices: readonly string[],
): Promise<ReadonlyMap<string, readonly SensorProblem[]>> {
  return parseSensorProblems(await readFields(redis, redisKeys.sensorProblems, devices));
}

/** Returns the metrics whose last value was a boolean, by device id. Omits devices that have none. */
export async function readBooleanMetricNames(
  redis: Redis,
  devices: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const states = parseSensorStates(await readFields(redis, redisKeys.sensors, devices));
  return new Map(
    [...states].flatMap(([device, { switches }]) => (switches === undefined ? [] : [[device, switches] as const])),
  );
}

async function readFields(
  redis: Redis,
  keyOf: (shard: number) => string,
  devices: readonly string[],
): Promise<Record<string, string>> {
  const shards = devices.length === 0 ? 0 : await readShardCount(redis);
  const found = await Promise.all(
    Array.from({ length: shards }, async (_, shard) => {
      const own = devices.filter((device) => shardOf(device, shards) === shard);
      const values = own.length === 0 ? [] : await redis.hmget(keyOf(shard), ...own);
      return own.flatMap((device, index) => (values[index] ? [[device, values[index]] as const] : []));
    }),
  );
  return Object.fromEntries(found.flat());
}

/** Undefined for a device that has not sent anything. */
export async function readSensorState(redis: Redis, device: string): Promise<SensorHealthState | undefined> {
  const shards = await readShardCount(redis);
  const json = shards === 0 ? null : await redis.hget(redisKeys.sensors(shardOf(device, shards)), device);
  return json === null ? undefined : parseSensorStates({ [device]: json }).get(device);
}

async function readShardCount(redis: Redis): Promise<number> {
  return Number((await redis.get(redisKeys.shardCount)) ?? 0);
}

const toIsoTime = (us: number): string => new Date(us / 1000).toISOString();

export function toApiSensorProblems(problems: readonly SensorProblem[]): SensorProblemFields {
  const fields: SensorProblemFields = { problems: [] };
  for (const problem of problems) {
    const explained = { ...problem, ...explainSensorProblem(problem) };
    if (explained.kind === 'skipped') fields.problems.push(explained);
    else if (explained.kind === 'battery') fields.low_battery = { ...explained, kind: explained.kind };
    else fields.problems.push({ ...explained, kind: explained.kind });
  }
  return fields;
}

export function toApiSensorHealth(state: SensorHealthState): SensorHealth {
  const { atUs, motion, skipped } = state;
  return {
    measured_at: toIsoTime(atUs),
    accelerometer:
      motion === undefined
        ? null
        : {
            noise_m_s2: noiseFloorOf(motion),
            sample_rate_hz: motion.rateHz,
            gaps: sampleGapStatsOf(motion).count,
            at_rest_m_s2: motion.gravity ?? null,
            tilt_degrees: motion.tilt?.degrees ?? null,
          },
    clock_behind_ms: clockBehindMs(state) ?? null,
    skipped: skipped.map(({ rule, reason, metric, count, lastUs }) => ({
      rule,
      reason,
      metric,
      count,
      last_at: toIsoTime(lastUs),
      ...explainSkippedReadings({ rule, reason, metric }),
    })),
  };
}
