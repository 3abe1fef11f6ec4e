import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseDeviceRejections } from '../../../contracts/redis/rejection.ts';
import { accept } from '../../../core/result.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { deviceNotFound } from './stored-device.ts';

/** Ingest rejections of one device with the same error code. The field names are public; times are ISO 8601. */
export interface DeviceRejectionSummary {
  readonly code: string;
  readonly detail: string;
  readonly count: number;
  readonly since: string;
  readonly last: string;
}

/** Lists a device's recent ingest rejections. */
export async function listDeviceRejections(
  { database, redis }: Stores,
  actor: Actor,
  id: string,
): Promise<Outcome<readonly DeviceRejectionSummary[]>> {
  const { rowCount } = await database.query(`SELECT FROM devices d WHERE d.id = $1 AND ${deviceVisibleSql('$2')}`, [
    id,
    actor.zones,
  ]);
  if (rowCount === 0) return deviceNotFound(id);
  return accept(
    parseDeviceRejections(await redis.hget(redisKeys.rejections, id)).map(
      ({ code, detail, count, at_ms: at, since_ms: since }) => {
        return { code, detail, count, since: new Date(since).toISOString(), last: new Date(at).toISOString() };
      },
    ),
  );
}
