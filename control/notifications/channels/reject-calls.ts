import type { PoolClient } from 'pg';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { checkUpgradeFinished } from '../../upgrade-unfinished.ts';

/** Release 0.7.0 would send an SMS instead of calling. @param id undefined for a new channel */
export async function rejectCalls(client: PoolClient, redis?: Redis, id?: string): Promise<Outcome<never> | undefined> {
  const error = await checkUpgradeFinished(redis, '0.8.0', 'a channel that calls');
  if (error !== undefined) return { ok: false, error };
  const { rows } = await client.query<{ id: string }>(`SELECT id FROM routes WHERE definition->'channels' ? $1`, [id]);
  if (rows[0] === undefined) return undefined;
  const cause = `is only for escalation steps, but the route ${rows[0].id} notifies this channel first`;
  return fieldErrorOutcome('call', `${cause}: move it to a step there, or add another channel for calls`);
}
