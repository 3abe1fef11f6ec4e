import type { Redis } from '../../platform/redis/open-redis.ts';
import { defineLuaScript } from '../../platform/redis/script.ts';
import { consumerGroups, redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { ApiKeyRecord, DeviceRecordJson } from '../../contracts/redis/registry.ts';
import { serialiseShardEpoch } from '../../contracts/redis/shard-epoch.ts';
import type { DeviceRegistration } from '../../control/fleet/devices/register-devices.ts';
import type { FleetDevice } from '../../firmware-sim/fleet/fleet-device.ts';
import { ProjectionWriter, type HashFieldUpdate } from '../../services/worker/project/projection-writer.ts';
import { BENCH_METRIC, BENCH_UNIT } from './bench-fleet.ts';
import { toRegistrations } from './register-fleet.ts';

const ALWAYS_VALID = { not_before_ms: null, not_after_ms: null, revoked_at_ms: null };
const REGISTRY_VERSION = '1';

/** Initialises every shard's stream and epoch, as a worker does before ingest can admit packs. */
export async function initShardStreams(redis: Redis, shardCount: number): Promise<void> {
  const epoch = serialiseShardEpoch({ createdMs: Date.now(), rejectAtOrBeforeMs: 0 });
  for (let shard = 0; shard < shardCount; shard += 1) {
    await redis.xgroup('CREATE', redisKeys.readings(shard), consumerGroups.persist, '0', 'MKSTREAM');
    await redis.setnx(redisKeys.epoch(shard), epoch);
  }
}

/** Writes the fleet into the registry projection, using the worker's Lua script. */
export async function writeFleetProjection(redis: Redis, devices: readonly FleetDevice[]): Promise<void> {
  const folder = new URL('../../services/worker/project/', import.meta.url);
  const script = defineLuaScript(redis, 'ttProject', 'project.lua', folder.href);
  const write = new ProjectionWriter(script, redisChannels.registryChanged, 'bench', '');
  const triples = toRegistrations(devices).flatMap((device): HashFieldUpdate[] => [
    [1, device.id, JSON.stringify(deviceRecord(device))],
    ...device.apiKeys.map(({ id, hash }): HashFieldUpdate => {
      const apiKey: ApiKeyRecord = { device: device.id, hash: toBase64Url(hash), ...ALWAYS_VALID };
      return [2, id, JSON.stringify(apiKey)];
    }),
  ]);
  if (!(await write.apply(triples)) || !(await write.finish(REGISTRY_VERSION))) {
    throw new Error('this Redis has a projection already');
  }
}

const toBase64Url = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');

function deviceRecord({ id, site = null, owner = null, position, keys }: DeviceRegistration): DeviceRecordJson {
  return {
    id,
    class: 'fixed',
    disabled: false,
    site,
    owner,
    position: position && { lat: position.lat, lon: position.lon, alt_m: null },
    zones: [],
    keys: Object.fromEntries(
      keys.map((key) => [
        key.id,
        { public_key: toBase64Url(key.publicKey), thumbprint: key.thumbprint, ...ALWAYS_VALID },
      ]),
    ),
    metrics: { [BENCH_METRIC]: BENCH_UNIT },
  };
}

export async function countStreamEntries(redis: Redis, shardCount: number): Promise<number> {
  let entries = 0;
  for (let shard = 0; shard < shardCount; shard += 1) entries += await redis.xlen(redisKeys.readings(shard));
  return entries;
}
