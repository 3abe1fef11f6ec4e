import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { parseRefusals } from '../../../contracts/redis/refusal.ts';
import { accept } from '../../../core/result.ts';
import { isSeenBy, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { noSuchDevice } from './stored-device.ts';

/** In the words of the wire; times are ISO 8601. */
export interface DeviceRefusal {
  readonly code: string;
  readonly detail: string;
  readonly count: number;
  readonly since: string;
  readonly last: string;
}

/** Why ingest has refused a device lately. */
export async function listDeviceRefusals(
  { database, redis }: Stores,
  actor: Actor,
  id: string,
): Promise<Outcome<readonly DeviceRefusal[]>> {
  const { rowCount } = await database.query(`SELECT FROM devices d WHERE d.id = $1 AND ${isSeenBy('$2')}`, [
    id,
    actor.zones,
  ]);
  if (rowCount === 0) return noSuchDevice(id);
  return accept(
    parseRefusals(await redis.hget(redisKeys.refusals, id)).map(
      ({ code, detail, count, at_ms: at, since_ms: since }) => {
        return { code, detail, count, since: new Date(since).toISOString(), last: new Date(at).toISOString() };
      },
    ),
  );
}
