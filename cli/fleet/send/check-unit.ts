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
import { resolveStoreUrls } from '../../stores/find-stores.ts';
import { withRedis } from '../../stores/with-stores.ts';
import type { ReadingArguments } from './parse-value.ts';

const NOTHING_SENT = 'nothing was sent';

/** Asks for confirmation if the unit looks unintended, because a metric's first reading fixes its unit. */
export async function confirmUnit(reading: ReadingArguments, value: unknown): Promise<void> {
  const { metric, unit } = reading;
  if (typeof value !== 'number') return;
  const ambiguity = unit === undefined ? undefined : explainCoulombOrFarad(unit, value);
  // Ingest rejects this unit unless the metric has always used it.
  const isRejected = ambiguity !== undefined && explainTemperatureUnit(metric, unit ?? '', value) !== undefined;
  if (isRejected && (await isFirstReading(reading))) throw new UsageFailure(ambiguity);
  if (ambiguity !== undefined) await confirm(`${ambiguity}. Did you mean ${unit ?? ''}?`, NOTHING_SENT);
  if (unit !== undefined || !nameImpliesUnit(metric) || !(await isFirstReading(reading))) return;
  const question = `${metric} has no unit, so later readings in Cel or any other unit would be rejected. Continue?`;
  await confirm(question, NOTHING_SENT);
}

/** Whether this is the metric's first reading. Returns false if Redis is not configured or the device is unknown. */
async function isFirstReading({ device, metric }: ReadingArguments): Promise<boolean> {
  const { redisUrl } = await resolveStoreUrls();
  if (redisUrl === undefined) return false;
  return await withRedis(redisUrl, async (redis) => {
    const record = await redis.hget(redisKeys.devices, device);
    if (record === null || parseDeviceRecord(record).metrics.has(metric)) return false;
    const shards = Number(await redis.get(redisKeys.shardCount));
    return shards > 0 && (await redis.hexists(redisKeys.metrics(shardOf(device, shards), device), metric)) === 0;
  });
}
