import type { PoolClient } from 'pg';
import { MAX_ACTIVE_KEYS } from '../../../core/identity/key-validity.ts';
import { refuse, type Refusal } from '../../outcome.ts';

/** Has the meaning of `hasFuture` in core/identity/key-validity.ts: the end of a key is the last moment in which it is good. */
const HAS_FUTURE = `(revoked_at IS NULL OR revoked_at > now()) AND (not_after IS NULL OR not_after >= now())`;

/** Once its keys are written: a device has one to sign with and one to change to. */
export async function refuseTooManyKeys(client: PoolClient, device: string): Promise<Refusal | undefined> {
  const { rowCount } = await client.query(`SELECT FROM device_keys WHERE device_id = $1 AND ${HAS_FUTURE}`, [device]);
  const active = rowCount ?? 0;
  if (active <= MAX_ACTIVE_KEYS) return undefined;
  const detail = `${device} would have ${active} active keys, and ${MAX_ACTIVE_KEYS} is the most: revoke one first`;
  return refuse('too-many-keys', detail).error;
}
