import type { Pool } from 'pg';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { AccountStores } from '../../identity/accounts/stored-account.ts';
import type { JobService } from '../../system/jobs/job-service.ts';

/** An encrypted column. Its name ends in `sealed`, and each value is bound to the `id` of its row. */
interface SealedColumn {
  readonly table: string;
  readonly column: string;
}

const SEALED_COLUMNS = `
  SELECT table_name AS table, column_name AS column FROM information_schema.columns
  WHERE table_schema = 'public' AND column_name ~ '(^|_)sealed$' ORDER BY 1, 2`;

/** Small batches keep row locks short. */
const BATCH_SIZE = 100;

export interface ResealResult {
  /** Name of the key that now encrypts all secrets. */
  readonly key: string;
  readonly secrets: number;
}

/**
 * Re-encrypts all secrets with the newest key, in batches and without downtime. Concurrent writes already use that key,
 * provided that the services have the same key ring.
 * @param jobs undefined if the job queue is not reachable
 */
export async function resealSecrets(
  { database, keyRing }: AccountStores,
  actor: Actor,
  jobs?: Pick<JobService, 'reseal'>,
): Promise<Outcome<ResealResult>> {
  let secrets = (await jobs?.reseal()) ?? 0;
  const { rows: columns } = await database.query<SealedColumn>(SEALED_COLUMNS);
  for (const column of columns) secrets += await resealColumn(database, keyRing, column);
  const result = { key: keyRing.newest, secrets };
  return await changeWithAudit(database, actor, 'admin', () => {
    const event = { action: 'secrets.rotate', subject: 'platform:secrets', before: null, after: result } as const;
    return Promise.resolve({ ok: true, value: { result, audit: [event] } });
  });
}

export async function hasSealedSecrets(database: Pool): Promise<boolean> {
  for (const { table, column } of (await database.query<SealedColumn>(SEALED_COLUMNS)).rows)
    if ((await database.query(`SELECT FROM ${table} WHERE ${column} IS NOT NULL LIMIT 1`)).rowCount === 1) return true;
  return false;
}

async function resealColumn(database: Pool, keyRing: KeyRing, { table, column }: SealedColumn): Promise<number> {
  let count = 0;
  for (let after = ''; ;) {
    const { rows } = await database.query<{ row: string; sealed: string }>(
      `SELECT id::text AS row, ${column} AS sealed FROM ${table}
       WHERE ${column} IS NOT NULL AND NOT starts_with(${column}, $1) AND id::text > $2 ORDER BY id::text LIMIT ${BATCH_SIZE}`,
      [`${keyRing.newest}.`, after],
    );
    const last = rows.at(-1);
    if (last === undefined) return count;
    after = last.row;
    const resealed = rows.map(({ row, sealed }) => {
      const context = { table, column, row };
      return keyRing.seal(keyRing.open(sealed, context), context);
    });
    // Skip rows that changed since they were read: they already use the new key.
    count += await inTransaction(database, async (client) => {
      const { rowCount } = await client.query(
        `UPDATE ${table} SET ${column} = new.resealed FROM unnest($1::text[], $2::text[], $3::text[]) AS new (row, sealed, resealed)
         WHERE ${table}.id::text = new.row AND ${table}.${column} = new.sealed`,
        [rows.map(({ row }) => row), rows.map(({ sealed }) => sealed), resealed],
      );
      return rowCount ?? 0;
    });
  }
}
