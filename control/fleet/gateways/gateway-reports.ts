import { z } from 'zod';
import {
  droppedValuesSchema,
  gatewayInventorySchema,
  gatewayStatusSchema,
  misreadingsSchema,
  type GatewayInventory,
  type GatewaySyncRequest,
  type HeardSensor,
} from '../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { writeTransient } from '../../../platform/redis/script.ts';

/** What gateways report about themselves. It is kept only in Redis, because the next sync replaces it. */

const INVENTORY_TTL_S = 7 * 86_400;
/** Maximum age of an inventory that nobody is looking at. */
const INVENTORY_REFRESH_S = 10;
const WATCH_TTL_S = 15;
const MEASURED_DELAY_TTL_S = 3600;

const reportSchema = z.object({
  at_ms: z.number(),
  status: gatewayStatusSchema,
  dropped_values: droppedValuesSchema.optional(),
  misreadings: misreadingsSchema.optional(),
});
export type GatewayReport = z.infer<typeof reportSchema>;

/** Saves a sync request, and returns whether the next one should include the inventory. */
export async function saveGatewayReport(
  redis: Redis,
  gateway: string,
  { status, inventory, dropped_values: dropped, misreadings }: GatewaySyncRequest,
): Promise<boolean> {
  const key = redisKeys.gatewayInventory(gateway);
  const report = JSON.stringify({ at_ms: Date.now(), status, dropped_values: dropped, misreadings });
  const [remainingS, watchers] = await Promise.all([
    inventory === undefined
      ? redis.ttl(key)
      : redis.set(key, JSON.stringify(inventory), 'EX', INVENTORY_TTL_S).then(() => INVENTORY_TTL_S),
    redis.exists(redisKeys.gatewayWatched(gateway)),
    // The reports between two inventories need not survive a crash.
    inventory === undefined
      ? writeTransient(redis, 'hset', redisKeys.gatewayReports, gateway, report)
      : redis.hset(redisKeys.gatewayReports, gateway, report),
  ]);
  return watchers > 0 || INVENTORY_TTL_S - remainingS >= INVENTORY_REFRESH_S;
}

export async function readGatewayReports(redis: Redis): Promise<ReadonlyMap<string, GatewayReport>> {
  const reports = Object.entries(await redis.hgetall(redisKeys.gatewayReports));
  return new Map(reports.map(([gateway, json]) => [gateway, reportSchema.parse(JSON.parse(json))]));
}

/** Ingest's error code for each device that a gateway's notes name as refused. Every release words that note alike. */
export function findRefusedDevices(notes: readonly string[] = []): ReadonlyMap<string, string> {
  return new Map(
    notes.flatMap((note) => {
      const [, device, code] = /^ingest refuses (\S+) \(([\w-]+)/.exec(note) ?? [];
      return device === undefined || code === undefined ? [] : [[device, code] as const];
    }),
  );
}

/** A sensor whose values an adopted device stores. The gateway does not list it as new, but it can be adopted. */
export function findMergedSensor(report: GatewayReport | undefined, sensor: string): HeardSensor | undefined {
  const isMerged = report?.misreadings?.some(({ kind, detail }) => kind === 'sensor' && detail === sensor) === true;
  return isMerged
    ? { sensor, source: 'line-protocol', name: null, product: null, last_seen: null, values: [] }
    : undefined;
}

/** Also asks the gateway to send its inventory with every sync for a while. */
export async function watchGatewayInventory(redis: Redis, gateway: string): Promise<GatewayInventory> {
  const [inventory] = await Promise.all([
    readGatewayInventory(redis, gateway),
    redis.set(redisKeys.gatewayWatched(gateway), '1', 'EX', WATCH_TTL_S),
  ]);
  return inventory;
}

/** The shortest delay in seconds that any gateway has recently measured, by `NET.STA`. */
export async function readStationDelays(redis: Redis): Promise<ReadonlyMap<string, number>> {
  const delays = new Map<string, number>();
  for (const [gateway, { status }] of await readGatewayReports(redis)) {
    if (!status.inputs.some(({ kind }) => kind === 'seedlink')) continue;
    for (const { sensor, station, last_seen: seenS } of (await readGatewayInventory(redis, gateway)).sensors) {
      if (typeof station?.delay_s === 'number' && Date.now() / 1000 - (seenS ?? 0) < MEASURED_DELAY_TTL_S)
        delays.set(sensor, Math.min(station.delay_s, delays.get(sensor) ?? Infinity));
    }
  }
  return delays;
}

export async function readGatewayInventory(redis: Redis, gateway: string): Promise<GatewayInventory> {
  const json = await redis.get(redisKeys.gatewayInventory(gateway));
  return json === null ? { sensors: [], topics: [] } : gatewayInventorySchema.parse(JSON.parse(json));
}
