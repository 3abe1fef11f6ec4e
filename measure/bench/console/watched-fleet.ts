import type { Redis } from 'ioredis';
import type { Pool } from 'pg';
import { formatContact } from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis as ServiceRedis } from '../../../platform/redis/open-redis.ts';

const FENCE = { lease: 'operator', token: 0 } as const;
/** Reporting period longer than the bench, so that devices stay online without sending. */
const PERIOD_US = 600_000_000;
const OFFLINE_EVERY = 50;
const SEVERITIES = ['Severe', 'Moderate', 'Minor'] as const;

const idOf = (device: number): string => `map-${String(device).padStart(5, '0')}`;
/** Clusters the devices into towns. */
const positionOf = (device: number): { readonly lat: number; readonly lon: number } => {
  const [town, turn, far] = [device % 97, device * 2.4, Math.sqrt((device * 0.618) % 1)];
  return {
    lat: 15 + (town * 7) / 97 + far * Math.sin(turn),
    lon: -104 + ((town * 31) % 97) / 8 + far * Math.cos(turn),
  };
};

export async function registerConsoleFleet(database: Pool, redis: Redis, count: number): Promise<void> {
  const devices = Array.from({ length: count }, (_, device) => ({ id: idOf(device), ...positionOf(device) }));
  await database.query(
    `INSERT INTO devices (id, position, registry_version)
     SELECT id, ST_SetSRID(ST_MakePoint(lon, lat), 4326)::geography, 1
     FROM unnest($1::text[], $2::float8[], $3::float8[]) AS device (id, lon, lat)`,
    [devices.map(({ id }) => id), devices.map(({ lon }) => lon), devices.map(({ lat }) => lat)],
  );
  await database.query('ANALYZE devices');
  const atUs = Date.now() * 1000;
  const contact = formatContact({ atUs, newestUs: atUs, periodUs: PERIOD_US, packs: 10, readings: 300 });
  const online = devices.filter((_, device) => device % OFFLINE_EVERY !== 0).flatMap(({ id }) => [id, contact]);
  await redis.hset(redisKeys.contacts(0), online);
}

/** Appends alerts for the fleet's devices to the alert log, as the worker would. */
export class AlertStorm {
  readonly #log: AlertLog;
  #count = 0;

  constructor(redis: ServiceRedis) {
    this.#log = new AlertLog(redis);
  }

  get count(): number {
    return this.#count;
  }

  async raise(): Promise<void> {
    const alert = (this.#count += 1);
    const device = alert * 7;
    const nowUs = Date.now() * 1000;
    await this.#log.append(
      {
        cause: { entryMs: Date.now(), entrySeq: alert, index: 0 },
        transition: {
          rule: 'strong-motion',
          rule_kind: 'threshold',
          subject: idOf(device),
          kind: 'raised',
          severity: SEVERITIES[alert % SEVERITIES.length] ?? 'Minor',
          status: 'Actual',
          headline: 'Strong ground motion',
          at_us: nowUs,
          actor: 'detection',
          position: positionOf(device),
          zones: [],
          evidence: {
            rule_version: 1,
            limit: 0.3,
            readings: [{ device: idOf(device), metric: 'acc_z', time_us: nowUs, value: 0.4 }],
          },
        },
      },
      FENCE,
    );
  }
}
