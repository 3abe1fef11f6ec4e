import type { PoolClient } from 'pg';
import { MAX_ACTIVE_KEYS } from '../../../core/identity/key-validity.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';

/** SQL equivalent of the check in core/identity/key-validity.ts: a key is still valid at exactly `not_after`. */
export const IS_NOT_EXPIRED = `(revoked_at IS NULL OR revoked_at > now()) AND (not_after IS NULL OR not_after >= now())`;

/** Call after writing the keys. A device may have two active keys: the current one and its successor. */
export async function checkActiveKeyLimit(client: PoolClient, device: string): Promise<OperationError | undefined> {
  const { rowCount } = await client.query(`SELECT FROM device_keys WHERE device_id = $1 AND ${IS_NOT_EXPIRED}`, [
    device,
  ]);
  const active = rowCount ?? 0;
  if (active <= MAX_ACTIVE_KEYS) return undefined;
  const detail = `${device} would have ${active} active keys, but the maximum is ${MAX_ACTIVE_KEYS}: revoke one first`;
  return errorOutcome('too-many-keys', detail).error;
}
