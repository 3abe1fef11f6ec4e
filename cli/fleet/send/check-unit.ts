import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRecord } from '../../../contracts/redis/registry.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import {
  explainTemperatureUnit,
  explainCoulombOrFarad,
  nameImpliesUnit,
} from '../../../core/telemetry/senml/errors/unit-errors.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { confirm } from '../../options/confirm.ts';
import { lookForStores } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import type { TypedReading } from './typed-record.ts';

const NOTHING_SENT = 'nothing is sent';

/** Asks back where the unit of a first reading, which stays that of the metric, is probably not the one that is meant. */
export async function checkUnit(reading: TypedReading, value: unknown): Promise<void> {
  const { metric, unit } = reading;
  if (typeof value !== 'number') return;
  const letter = unit === undefined ? undefined : explainCoulombOrFarad(unit, value);
  // Ingest takes it from nobody who has not always sent it so.
  const isRefused = letter !== undefined && explainTemperatureUnit(metric, unit ?? '', value) !== undefined;
  if (isRefused && (await isFirst(reading))) throw new UsageFailure(letter);
  if (letter !== undefined) await confirm(`${letter}. Is ${unit ?? ''} meant?`, NOTHING_SENT);
  if (unit !== undefined || !nameImpliesUnit(metric) || !(await isFirst(reading))) return;
  const question = `${metric} has no unit here, and keeps that: later readings in Cel or another unit would be refused. Go on?`;
  await confirm(question, NOTHING_SENT);
}

/** As far as the platform is known from here. */
async function isFirst({ device, metric }: TypedReading): Promise<boolean> {
  const { redisUrl } = await lookForStores();
  if (redisUrl === undefined) return false;
  return await withRedis(redisUrl, async (redis) => {
    const record = await redis.hget(redisKeys.devices, device);
    if (record === null || parseDeviceRecord(record).metrics.has(metric)) return false;
    const shards = Number(await redis.get(redisKeys.shardCount));
    return shards > 0 && (await redis.hexists(redisKeys.metrics(shardOf(device, shards), device), metric)) === 0;
  });
}
