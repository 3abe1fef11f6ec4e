import { toLoggableError } from '../log/loggable-error.ts';
import { selectRows, type Queryable } from './catalog.ts';

/** The embedded database serves nobody else during a transaction, so each checks about this many pages. */
const PAGES_PER_TRANSACTION = 2000;

export interface Damage {
  /** Quoted for SQL. */
  readonly name: string;
  readonly isIndex: boolean;
  readonly message: string;
}

interface Check extends Omit<Damage, 'message'> {
  readonly pages: number;
  /** Fails, or returns a row with a message, if the relation is damaged. */
  readonly sql: string;
}

/** Tables are read in full. A B-tree must be in order, and have an entry for each row. */
const CHECKS = `
  SELECT c.oid::regclass::text AS name, c.relkind = 'i' AS "isIndex",
    (coalesce(pg_relation_size(coalesce(i.indrelid, c.oid)), 0) / 8192)::int + 10 AS pages,
    format(CASE c.relkind WHEN 'i' THEN 'SELECT NULL AS msg FROM bt_index_check(%1$s, true)'
                          ELSE 'SELECT msg FROM verify_heapam(%1$s, on_error_stop => true, check_toast => true)' END
           || ' WHERE EXISTS (SELECT FROM pg_class WHERE oid = %1$s)', c.oid) AS sql
  FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid LEFT JOIN pg_am a ON a.oid = c.relam
  WHERE c.relpersistence = 'p' AND (c.relkind IN ('r', 't') OR c.relkind = 'i' AND a.amname = 'btree' AND i.indisvalid)
  ORDER BY c.relkind = 'i', 1`;

/**
 * Checks every table and B-tree index with amcheck, and returns the damaged ones. The extension is created
 * in transactions that are rolled back, so the schema stays as it is.
 * @param session one connection, as a superuser
 */
export async function findDamage(session: Queryable): Promise<readonly Damage[]> {
  const checks = [...(await selectRows<Check>(session, CHECKS))];
  const damage: Damage[] = [];
  while (checks.length > 0) {
    try {
      await session.query('BEGIN; SET LOCAL statement_timeout = 0; CREATE EXTENSION IF NOT EXISTS amcheck');
      damage.push(...(await checkSome(session, checks)));
    } finally {
      await session.query('ROLLBACK');
    }
  }
  return damage;
}

/** Takes checks from the list until one finds damage, or the transaction has read its share. */
async function checkSome(session: Queryable, checks: Check[]): Promise<readonly Damage[]> {
  for (let pages = 0; pages < PAGES_PER_TRANSACTION;) {
    const check = checks.shift();
    if (check === undefined) break;
    pages += check.pages;
    const message = await selectRows<{ msg: string | null }>(session, check.sql).then(
      (rows) => rows[0]?.msg,
      (error: unknown) => toLoggableError(error).message,
    );
    if (typeof message === 'string') return [{ name: check.name, isIndex: check.isIndex, message }];
  }
  return [];
}
