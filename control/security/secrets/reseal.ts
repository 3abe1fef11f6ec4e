import type { Pool } from 'pg';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { AccountStores } from '../../identity/accounts/stored-account.ts';
import type { JobDesk } from '../../system/jobs/job-desk.ts';

/** A column that the key ring seals. Its name ends with `sealed`, and what is in it is bound to the `id` of its row. */
interface SealedColumn {
  readonly table: string;
  readonly column: string;
}

const SEALED_COLUMNS = `
  SELECT table_name AS table, column_name AS column FROM information_schema.columns
  WHERE table_schema = 'public' AND column_name ~ '(^|_)sealed$' ORDER BY 1, 2`;

/** Few enough that nobody waits for them. */
const ROWS_AT_ONCE = 100;

export interface Resealed {
  /** Name of the key that everything is sealed with now. */
  readonly key: string;
  readonly secrets: number;
}

/**
 * Seals everything with the newest key of the ring, in small steps while everything runs. What somebody changes meanwhile is sealed
 * with it already, as long as the services have the same ring.
 *
 * @param jobs undefined where it is not known where they are
 */
export async function resealSecrets(
  { database, keyRing }: AccountStores,
  actor: Actor,
  jobs?: Pick<JobDesk, 'reseal'>,
): Promise<Outcome<Resealed>> {
  let secrets = (await jobs?.reseal()) ?? 0;
  const { rows: columns } = await database.query<SealedColumn>(SEALED_COLUMNS);
  for (const column of columns) secrets += await resealColumn(database, keyRing, column);
  const result = { key: keyRing.newest, secrets };
  return await changeWithAudit(database, actor, 'admin', () => {
    const fact = { action: 'secrets.rotate', subject: 'platform:secrets', before: null, after: result } as const;
    return Promise.resolve({ ok: true, value: { result, facts: [fact] } });
  });
}

async function resealColumn(database: Pool, keyRing: KeyRing, { table, column }: SealedColumn): Promise<number> {
  let count = 0;
  for (let after = ''; ;) {
    const { rows } = await database.query<{ row: string; sealed: string }>(
      `SELECT id::text AS row, ${column} AS sealed FROM ${table}
       WHERE ${column} IS NOT NULL AND NOT starts_with(${column}, $1) AND id::text > $2 ORDER BY id::text LIMIT ${ROWS_AT_ONCE}`,
      [`${keyRing.newest}.`, after],
    );
    const last = rows.at(-1);
    if (last === undefined) return count;
    after = last.row;
    const resealed = rows.map(({ row, sealed }) => {
      const place = { table, column, row };
      return keyRing.seal(keyRing.open(sealed, place), place);
    });
    // What has changed since it was read is new, and stays.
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
