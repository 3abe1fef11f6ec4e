import { ADMITTED_PACK_FIELD } from '../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../contracts/redis/shard.ts';
import { parseMetricName, type Reading } from '../../core/telemetry/reading.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { serialiseReadingsAsPack } from '../readings/serialise-readings.ts';

export interface StreamFillPlan {
  readonly devices: number;
  readonly readingsPerEntry: number;
  readonly entriesPerDevice: number;
  readonly shardCount: number;
}

const ENTRIES_PER_PIPELINE = 1000;
const SECOND_US = 1_000_000;

/** Writes one reading per device per second directly to the Redis streams, bypassing ingest. */
export async function fillStreams(redis: Redis, plan: StreamFillPlan): Promise<void> {
  const metric = parseMetricName('acc_z');
  if (metric === undefined) throw new Error('acc_z is not a metric name');
  const { devices, entriesPerDevice, readingsPerEntry, shardCount } = plan;
  const startUs = Date.now() * 1000 - entriesPerDevice * readingsPerEntry * SECOND_US;
  let pipeline = redis.pipeline();
  for (let entry = 0; entry < entriesPerDevice; entry += 1) {
    for (let number = 0; number < devices; number += 1) {
      const device = `bench-${String(number).padStart(4, '0')}`;
      const readings = Array.from({ length: readingsPerEntry }, (_, index): Reading => {
        const second = entry * readingsPerEntry + index;
        return { metric, timeUs: startUs + second * SECOND_US + number, unit: 'm/s2', value: Math.sin(second) + 9.8 };
      });
      const receivedUs = startUs + (entry + 1) * readingsPerEntry * SECOND_US;
      const origin = { device, key: 'bench', nonce: receivedUs, createdUs: receivedUs, receivedUs };
      const shard = shardOf(device, shardCount);
      pipeline.xadd(redisKeys.readings(shard), '*', ADMITTED_PACK_FIELD, serialiseReadingsAsPack(origin, readings));
      if (pipeline.length < ENTRIES_PER_PIPELINE) continue;
      await pipeline.exec();
      pipeline = redis.pipeline();
    }
  }
  await pipeline.exec();
}
