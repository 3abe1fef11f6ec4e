/** The sensors that gateways hear and nobody has adopted. */
import type { Pool } from 'pg';
import { isUnheard, type NewSensor, type NewSensors, type NewSensorsQuery } from '../../../contracts/api/gateways.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { effectiveLimitsOf } from '../../alerting/limits/list-limits.ts';
import { ANY_DEVICE, loadRulesSelecting } from '../../alerting/limits/load-limits.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { readGatewayInventory } from './gateway-reports.ts';
import { SHARES_IGNORED_SQL } from './ignore-sensors.ts';
import { listGateways, loadHeardSensors } from './list-gateways.ts';
import { gatewayNotFound } from './stored-gateway.ts';

/** A gateway that nobody looks at renews its inventory no more often. */
const HEARD_TTL_MS = 10_000;

type SensorId = Pick<NewSensor, 'gateway' | 'sensor' | 'origin'>;

/** SQL for the `state` of each sensor in the arrays `$1` (gateways), `$2` (sensors) and `$3` (origins) that is not adopted. */
const UNADOPTED_SQL = `
  SELECT h.place::int - 1 AS index,
    CASE WHEN EXISTS (SELECT FROM gateways o WHERE ${SHARES_IGNORED_SQL} AND o.ignored_sensors && ARRAY[h.sensor, h.origin]) THEN 'ignored'
      WHEN h.sensor IN (SELECT sensor FROM gateway_devices JOIN devices ON id = device_id WHERE retired_at IS NOT NULL) THEN 'retired'
      ELSE 'waiting' END AS state
  FROM unnest($1::text[], $2::text[], $3::text[]) WITH ORDINALITY h (gateway, sensor, origin, place)
    JOIN gateways g ON g.id = h.gateway
  WHERE g.revoked_at IS NULL AND NOT EXISTS (
    SELECT FROM gateway_devices a JOIN devices d ON d.id = a.device_id
    WHERE a.gateway_id = g.id AND a.sensor = h.sensor AND d.retired_at IS NULL)
  ORDER BY h.gateway, h.sensor COLLATE "C"`;

async function keepUnadopted<Sensor extends SensorId>(
  database: Pool,
  heard: readonly Sensor[],
): Promise<(Sensor & Pick<NewSensor, 'state'>)[]> {
  if (heard.length === 0) return [];
  const { rows } = await database.query<{ index: number; state: NewSensor['state'] }>(UNADOPTED_SQL, [
    heard.map(({ gateway }) => gateway),
    heard.map(({ sensor }) => sensor),
    heard.map(({ origin }) => origin),
  ]);
  return rows.flatMap(({ index, state }) => {
    const sensor = heard[index];
    return sensor === undefined ? [] : { ...sensor, state };
  });
}

/** Stations, of which a feed offers far more than anybody wants, and unheard sensors are listed only for one gateway. */
export async function listNewSensors(
  stores: Stores,
  actor: Actor,
  { gateway }: NewSensorsQuery,
): Promise<Outcome<NewSensors>> {
  const gateways = await listGateways(stores, actor);
  if (!gateways.ok) return gateways;
  const chosen = gateways.value.filter(({ id }) => gateway === undefined || id === gateway);
  if (gateway !== undefined && chosen.length === 0) return gatewayNotFound(gateway);
  const heard: Omit<NewSensor, 'state'>[] = [];
  for (const each of chosen.filter(({ state }) => state === 'online' || state === 'offline')) {
    for (const sensor of (await loadHeardSensors(stores, each)).sensors)
      if (gateway !== undefined || (sensor.station === undefined && !isUnheard(sensor)))
        heard.push({ ...sensor, gateway: each.id });
  }
  const limits = effectiveLimitsOf(await loadRulesSelecting(stores.database, ANY_DEVICE), ANY_DEVICE.device);
  return successResult({ items: await keepUnadopted(stores.database, heard), limits: [...limits.values()] });
}

/** Counts for pages that poll. It shares the large inventories between callers, and makes no gateway report more often. */
export class WaitingSensorCounter {
  readonly #stores: Stores;
  readonly #heard = new TtlCache<readonly SensorId[]>(HEARD_TTL_MS);

  constructor(stores: Stores) {
    this.#stores = stores;
  }

  async count(): Promise<number> {
    const heard = await this.#heard.get('', () => this.#readHeard());
    return (await keepUnadopted(this.#stores.database, heard)).filter(({ state }) => state === 'waiting').length;
  }

  async #readHeard(): Promise<readonly SensorId[]> {
    const { database, redis } = this.#stores;
    const { rows } = await database.query<{ id: string }>('SELECT id FROM gateways WHERE revoked_at IS NULL');
    const heard: SensorId[] = [];
    for (const { id } of rows) {
      for (const { sensor, origin, station } of (await readGatewayInventory(redis, id)).sensors)
        if (station === undefined) heard.push({ gateway: id, sensor, origin });
    }
    return heard;
  }
}
