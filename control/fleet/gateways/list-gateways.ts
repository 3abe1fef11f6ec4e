import type { AdoptedSensor, DiscoveredSensor, Gateway, GatewayDetails } from '../../../contracts/api/gateways.ts';
import { GATEWAY_OFFLINE_AFTER_MS } from '../../../core/health/gateways.ts';
import { successResult } from '../../../core/result.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { readGatewayReports, watchGatewayInventory } from './gateway-reports.ts';
import { findResumable } from './sensor-origins.ts';
import { gatewayNotFound } from './stored-gateway.ts';

interface GatewayRow {
  readonly id: string;
  readonly trusted: boolean;
  readonly devices: number;
  readonly created_at: Date;
  readonly token_expires_at: Date;
  readonly enrolled_at: Date | null;
  readonly revoked: boolean;
}

interface AdoptionRow extends AdoptedSensor {
  readonly origin: string | null;
  readonly is_own: boolean;
  readonly is_older: boolean;
}

export async function listGateways({ database, redis }: Stores, actor: Actor): Promise<Outcome<Gateway[]>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const { rows } = await database.query<GatewayRow>(
    `SELECT g.id, g.trusted, g.created_at, g.token_expires_at, g.enrolled_at, g.revoked_at IS NOT NULL AS revoked,
       (SELECT count(*)::int FROM gateway_devices a JOIN devices d ON d.id = a.device_id
        WHERE a.gateway_id = g.id AND d.retired_at IS NULL) AS devices
     FROM gateways g ORDER BY revoked, g.id`,
  );
  const reports = await readGatewayReports(redis);
  return successResult(
    rows.map((row): Gateway => {
      const report = reports.get(row.id);
      const lastSeenMs = report?.at_ms ?? row.enrolled_at?.getTime();
      const state = stateOf(row, lastSeenMs);
      return {
        id: row.id,
        state,
        trusted: row.trusted,
        devices: row.devices,
        created_at: row.created_at.toISOString(),
        token_expires_at: state === 'pending' ? row.token_expires_at.toISOString() : null,
        last_seen_at: report === undefined ? null : new Date(report.at_ms).toISOString(),
        status: report?.status ?? null,
      };
    }),
  );
}

function stateOf({ revoked }: GatewayRow, lastSeenMs: number | undefined): Gateway['state'] {
  if (revoked) return 'revoked';
  if (lastSeenMs === undefined) return 'pending';
  return Date.now() - lastSeenMs > GATEWAY_OFFLINE_AFTER_MS ? 'offline' : 'online';
}

export async function loadGatewayDetails(stores: Stores, actor: Actor, id: string): Promise<Outcome<GatewayDetails>> {
  const gateways = await listGateways(stores, actor);
  if (!gateways.ok) return gateways;
  const gateway = gateways.value.find((each) => each.id === id);
  if (gateway === undefined) return gatewayNotFound(id);
  return successResult({ ...gateway, ...(await loadHeardSensors(stores, gateway)) });
}

export async function loadHeardSensors(stores: Stores, gateway: Gateway): Promise<Omit<GatewayDetails, keyof Gateway>> {
  const { id } = gateway;
  const { sensors, topics } =
    gateway.state === 'revoked' ? { sensors: [], topics: [] } : await watchGatewayInventory(stores.redis, id);
  const { rows } = await stores.database.query<AdoptionRow>(
    `SELECT a.sensor, a.device_id AS device, a.model, a.fields, a.key_id, d.name, d.disabled, a.origin, g.id = $1 AS is_own,
       g.created_at < (SELECT created_at FROM gateways WHERE id = $1) AS is_older
     FROM gateway_devices a JOIN gateways g ON g.id = a.gateway_id JOIN devices d ON d.id = a.device_id
     WHERE d.retired_at IS NULL AND (g.id = $1 OR g.revoked_at IS NOT NULL) ORDER BY g.revoked_at DESC, a.device_id`,
    [id],
  );
  const own = rows.filter((row) => row.is_own);
  const revoked = rows.filter((row) => !row.is_own);
  const heard = sensors.map((sensor) => {
    const found = findResumable(sensor, revoked, sensors);
    return { ...sensor, resumes: found?.isCertain === true ? found.adoption.device : null };
  });
  const awaited = gateway.state === 'revoked' ? [] : listAwaited(revoked, heard, own);
  return {
    adopted: own.map(({ is_own: _isOwn, is_older: _isOlder, origin: _origin, ...adopted }) => adopted),
    sensors: [...heard, ...awaited],
    topics,
  };
}

/** Sensors of a gateway that this one may replace are listed before they wake up. */
function listAwaited(
  revoked: readonly AdoptionRow[],
  heard: readonly DiscoveredSensor[],
  own: readonly AdoptionRow[],
): DiscoveredSensor[] {
  const listed = new Set([...heard, ...own].map(({ sensor }) => sensor));
  const resumed = new Set(heard.map(({ resumes }) => resumes));
  const awaited: DiscoveredSensor[] = [];
  for (const { sensor, device, name, is_older: isOlder } of revoked) {
    if (isOlder && !listed.has(sensor) && !resumed.has(device))
      awaited.push({ sensor, name, source: '', product: null, last_seen: null, values: [], resumes: device });
    listed.add(sensor);
  }
  return awaited;
}
