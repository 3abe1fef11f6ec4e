import { serialiseLastSeen } from '../../../contracts/redis/ingest-counts.ts';
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import type { ProbeRecord } from '../../../contracts/redis/probe-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { DeviceRecordJson } from '../../../contracts/redis/registry.ts';
import { DEFAULT_SHARD_COUNT, shardOf } from '../../../contracts/redis/shard.ts';
import { serialiseRouteDefinition } from '../../../control/notifications/routes/stored-route.ts';
import type { Stores } from '../../../control/stores.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { PIPELINE_SERVICES, WORKER_STREAMS } from '../../../core/health/finding.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

export const DEVICE_COUNT = 10_000;
export const RULE_COUNT = 1000;
const ZONES = 100;
const TAGS = 300;
const OFFLINE_EVERY = 97;
const VALID = { not_before_ms: null, not_after_ms: null, revoked_at_ms: null };

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
/** Zones are squares of 0.2° in a grid. */
const cornerOf = (zone: number) => ({ lat: 18 + 0.2 * Math.floor(zone / 10), lon: -100 + 0.2 * (zone % 10) });

/** Every device has an accelerometer and a thermometer. */
function deviceOf(index: number): DeviceRecordJson {
  const { lat, lon } = cornerOf(index % ZONES);
  const place = Math.floor(index / ZONES);
  return {
    id: `d${index}`,
    class: 'fixed',
    disabled: false,
    site: null,
    owner: `o${index % 5000}`,
    position: { lat: lat + 0.02 * Math.floor(place / 10), lon: lon + 0.02 * (place % 10), alt_m: null },
    zones: [`z${index % ZONES}`],
    tags: [`t${index % TAGS}`],
    keys: { 1: { public_key: 'k'.repeat(87), thumbprint: 't'.repeat(43), ...VALID } },
    metrics: { acc_x: 'm/s2', acc_y: 'm/s2', acc_z: 'm/s2', temperature: 'Cel' },
  };
}

/** The earthquake template, plus threshold rules scoped to all devices, a zone, a tag or one device. */
function createRules(): readonly Readonly<Record<string, unknown>>[] {
  const earthquake = RULE_TEMPLATES.find(({ id }) => id === 'earthquake-dense')?.rules ?? [];
  const thresholds = range(RULE_COUNT - earthquake.length).map((index) => ({
    kind: 'threshold',
    id: `r${index}`,
    headline: 'Too warm',
    severity: 'Severe',
    unit: 'Cel',
    when: 'above',
    limit: 8 + index,
    clear_limit: 7,
    scope: {
      metrics: ['temperature'],
      ...[
        {},
        { zones: [`z${(index >> 2) % ZONES}`] },
        { tags: [`t${index % TAGS}`] },
        { devices: [`d${OFFLINE_EVERY * (index % 100) + 1 + (index >> 4)}`] },
      ][index % 4],
    },
  }));
  return [...earthquake, ...thresholds].map((rule) => ({ ...rule, version: 1 }));
}

/** Writes the health check's inputs: the registry projection, clock offsets, and an account and a route per zone. */
export async function seedLargeInstallation({ database, redis }: Stores): Promise<void> {
  const write = (key: string, records: readonly Readonly<Record<string, unknown>>[]) =>
    redis.hset(key, new Map(records.map((record) => [String(record['id']), JSON.stringify(record)])));
  const zones = range(ZONES).map((zone) => {
    const { lat, lon } = cornerOf(zone);
    const ring = [
      [lon, lat],
      [lon + 0.2, lat],
      [lon + 0.2, lat + 0.2],
      [lon, lat + 0.2],
      [lon, lat],
    ];
    return { id: `z${zone}`, name: `Zone ${zone}`, area: { type: 'MultiPolygon', coordinates: [[ring]] } };
  });
  await write(redisKeys.devices, range(DEVICE_COUNT).map(deviceOf));
  await write(redisKeys.rules, createRules());
  await write(redisKeys.zones, zones);
  await redis.mset(redisKeys.registryVersion, 1, redisKeys.shardCount, DEFAULT_SHARD_COUNT);
  await database.query(
    `INSERT INTO devices (id, class, registry_version) SELECT 'd' || n, 'fixed', 1 FROM generate_series(0, ${DEVICE_COUNT - 1}) n;
     INSERT INTO device_clocks (device_id, offset_ms, lowest_ms, highest_ms, samples_ms, envelopes, updated_at)
       SELECT id, 200 * random(), 0, 200, array_fill(100, ARRAY[15]), 100, now() FROM devices;
     INSERT INTO channels (id, kind, name, settings, sealed) VALUES ('mail', 'email', 'Mail', '{}', '');
     INSERT INTO accounts (id, handle, role, zones, name, email_sealed, email_hash)
       SELECT gen_random_uuid(), 'a' || n, 'operator', ARRAY['z' || n], 'A', 'sealed', int4send(n) FROM generate_series(0, ${ZONES - 1}) n`,
  );
  for (const { id } of zones) {
    const route = notificationRouteSchema.parse({ zones: [id], to: { roles: ['operator'] }, channels: ['mail'] });
    await database.query('INSERT INTO routes (id, definition) VALUES ($1, $2)', [id, serialiseRouteDefinition(route)]);
  }
}

/** Refreshes the state that running services maintain. About 1 % of devices are offline, spread over all zones. */
export async function seedRuntimeState(redis: Redis): Promise<void> {
  const nowMs = Date.now();
  const shards = range(DEFAULT_SHARD_COUNT).map(() => new Map<string, string>());
  for (const index of range(DEVICE_COUNT)) {
    const atUs = (index % OFFLINE_EVERY === 0 ? nowMs - 3_600_000 : nowMs) * 1000;
    const contact = serialiseLastSeen({ atUs, newestUs: atUs, periodUs: 10e6, packs: 1000, readings: 100_000 });
    shards[shardOf(`d${index}`, shards.length)]?.set(`d${index}`, contact);
  }
  await Promise.all(shards.map((contacts, shard) => redis.hset(redisKeys.contacts(shard), contacts)));
  for (const tag of [...shards.keys(), ...WORKER_STREAMS])
    await redis.hset(redisKeys.lease(tag), { owner: 'bench', until: nowMs + 60_000 });
  const links = PIPELINE_SERVICES.map((link) => ({ link, passed_ms: nowMs, failure: null }));
  const probe: ProbeRecord = { checked_ms: nowMs, links, write_failure: null, stream_only: false };
  await redis.set(redisKeys.probe, JSON.stringify(probe));
}
