import type { Pool } from 'pg';
import type { Trouble } from '../../contracts/api/platform.ts';
import { mayDo, type Actor } from '../actor.ts';
import { IS_FAILING, isChannelSeenBy } from '../channels/channel-scope.ts';

/** Ways to tell people by which nothing arrives. Viewers can do nothing about it. */
export async function findFailingChannels(database: Pool, actor: Actor): Promise<readonly Trouble[]> {
  if (!mayDo(actor, 'operator')) return [];
  const { rows } = await database.query<{ id: string; name: string; failing_since: Date; failure: string }>(
    `SELECT id, name, failing_since, failure FROM channels c WHERE ${IS_FAILING}
       AND ${isChannelSeenBy('$1')} ORDER BY failing_since LIMIT 20`,
    [actor.zones],
  );
  return rows.map(({ id, name, failing_since: since, failure }) => ({
    kind: 'channel-fails',
    since: since.toISOString(),
    channel: { id, name },
    failure,
  }));
}
