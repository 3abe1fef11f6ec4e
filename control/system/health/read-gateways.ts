import type { Pool } from 'pg';
import { UNKNOWN_METRICS, type GatewayDeviceState } from '../../../core/health/device-states.ts';
import type { GatewayFeeds } from '../../../core/health/feeds.ts';
import { GATEWAY_OFFLINE_AFTER_MS, type GatewayHealth } from '../../../core/health/gateways.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import {
  findRefusedDevices,
  readGatewayInventory,
  readGatewayReports,
  type GatewayReport,
} from '../../fleet/gateways/gateway-reports.ts';
import { GATEWAY_KEY_REVOKED_SQL } from '../../fleet/gateways/stored-gateway.ts';
import type { TtlCache } from '../../ttl-cache.ts';

/** A gateway's public stations by sensor id, each with its measured delay in seconds. */
export type StationDelays = ReadonlyMap<string, number | undefined>;

export interface ActiveGateway {
  readonly id: string;
  readonly enrolled_at: Date;
  readonly revoked: boolean;
  readonly devices: readonly string[];
  readonly adoptions: readonly { readonly device: string; readonly sensor: string; readonly key_revoked: boolean }[];
}

/** Includes a revoked gateway while devices of it are enabled again without a key, as those cannot send. */
export async function loadActiveGateways(database: Pool): Promise<readonly ActiveGateway[]> {
  const { rows } = await database.query<ActiveGateway>(
    `SELECT g.id, g.enrolled_at, g.revoked_at IS NOT NULL AS revoked,
       ARRAY(SELECT d.id FROM gateway_devices a JOIN devices d ON d.id = a.device_id
             WHERE a.gateway_id = g.id AND NOT d.disabled AND (g.revoked_at IS NULL
               OR NOT EXISTS (SELECT FROM device_keys k WHERE k.device_id = d.id AND k.revoked_at IS NULL))) AS devices,
       (SELECT coalesce(json_agg(json_build_object(
                 'device', a.device_id, 'sensor', a.sensor, 'key_revoked', ${GATEWAY_KEY_REVOKED_SQL})), '[]')
        FROM gateway_devices a WHERE a.gateway_id = g.id AND g.revoked_at IS NULL) AS adoptions
     FROM gateways g WHERE g.enrolled_at IS NOT NULL ORDER BY g.id`,
  );
  return rows.filter(({ revoked, devices }) => !revoked || devices.length > 0);
}

export async function readGatewayHealth(
  redis: Redis,
  gateways: readonly ActiveGateway[],
  stationCache: TtlCache<StationDelays>,
): Promise<readonly GatewayHealth[]> {
  if (gateways.length === 0) return [];
  const reports = await readGatewayReports(redis);
  const feeds = new Map<string, GatewayFeeds>();
  for (const gateway of gateways) {
    const inputs = reports.get(gateway.id)?.status.inputs.filter(isFeed) ?? [];
    if (inputs.length === 0) continue;
    const delays = await stationCache.get(gateway.id, () => readStations(redis, gateway.id));
    feeds.set(gateway.id, { stations: adoptedStations(gateway, delays), down: inputs.find((each) => !each.connected) });
  }
  return gateways.map(({ id, enrolled_at: enrolledAt, revoked: isRevoked, devices, adoptions }) => {
    const { at_ms: lastSeenMs = enrolledAt.getTime(), status } = reports.get(id) ?? {};
    const { bytes = 0, max_bytes: maxBytes = 0, dropped = 0, last_dropped_at: droppedS = null } = status?.queue ?? {};
    const input = status?.inputs.find((each) => !isFeed(each) && (!each.connected || each.refused === true));
    return {
      id,
      isRevoked,
      devices,
      lastSeenMs,
      version: status?.version,
      adopted: toGatewayDeviceStates({ id, adoptions }, reports.get(id), Date.now()),
      misreadings: reports.get(id)?.misreadings,
      feeds: feeds.get(id),
      brokenInput: input && { address: input.address, error: input.error, ...(input.connected && { isRefused: true }) },
      hasWorkingInput: status?.inputs.some((each) => !isFeed(each) && each.connected),
      ingestError: status?.ingest_error ?? null,
      queueShare: maxBytes === 0 ? 0 : bytes / maxBytes,
      dropped: droppedS === null ? undefined : { readings: dropped, lastMs: droppedS * 1000 },
    };
  });
}

const isFeed = ({ kind }: { readonly kind: string }): boolean => kind === 'seedlink';

async function readStations(redis: Redis, gateway: string): Promise<StationDelays> {
  // An unreadable inventory must not look like an outage of Redis.
  const inventory = await readGatewayInventory(redis, gateway).catch(() => undefined);
  const stations = inventory?.sensors.filter(({ station }) => station !== undefined);
  return new Map(stations?.map(({ sensor, station }) => [sensor, station?.delay_s ?? undefined]));
}

function adoptedStations({ devices, adoptions }: ActiveGateway, delays: StationDelays): GatewayFeeds['stations'] {
  const enabled = new Set(devices);
  return adoptions
    .filter(({ device, sensor }) => enabled.has(device) && delays.has(sensor))
    .map(({ device, sensor }) => ({ device, delayS: delays.get(sensor) }));
}

/** A gateway names only two refused devices, and only once they send, so revoked keys count without its report. */
export function toGatewayDeviceStates(
  { id: gateway, adoptions }: Pick<ActiveGateway, 'id' | 'adoptions'>,
  report: GatewayReport | undefined,
  nowMs: number,
): ReadonlyMap<string, GatewayDeviceState> {
  const isFresh = report !== undefined && report.at_ms >= nowMs - GATEWAY_OFFLINE_AFTER_MS;
  const refused = findRefusedDevices(isFresh ? report.status.notes : []);
  return new Map(
    adoptions.map(({ device, sensor, key_revoked: isKeyRevoked }) => {
      const refusal = isKeyRevoked ? 'unauthorized' : refused.get(device);
      const dropped = report?.dropped_values?.filter((value) => value.device === device) ?? [];
      const discardReason = isFresh ? dropped.find(({ metric }) => metric === UNKNOWN_METRICS)?.reason : undefined;
      return [device, { gateway, sensor, refusal, discardReason, dropped }];
    }),
  );
}
