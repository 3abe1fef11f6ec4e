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
  readonly oid: string;
  /** The table itself, or that of an index, and the path of its file. */
  readonly table: string;
  readonly tablePath: string;
  readonly pages: number;
  /** Fails, or returns a row with a message, if the relation is damaged. */
  readonly sql: string;
}

const CHECK_TABLE = `SELECT msg FROM verify_heapam(%1$s, on_error_stop => true, check_toast => true)`;
/** A B-tree must be in order, and have an entry for each row. */
const CHECK_INDEX = `SELECT NULL AS msg FROM bt_index_check(%1$s, true)`;
/** Each entry must also lead to a page of its table. amcheck does not notice a table that has been cut short. */
const FOLLOW_INDEX = ` UNION ALL (SELECT NULL FROM %2$s ORDER BY %3$I OFFSET ${Number.MAX_SAFE_INTEGER})`;
const BEGIN = `BEGIN; CREATE EXTENSION IF NOT EXISTS amcheck; SET LOCAL statement_timeout = 0;
  SET LOCAL enable_sort = off; SET LOCAL enable_indexonlyscan = off`;

const CHECKS = `
  SELECT c.oid::int8, c.oid::regclass::text AS name, c.relkind = 'i' AS "isIndex",
    coalesce(i.indrelid, c.oid)::regclass::text AS table, pg_relation_filepath(coalesce(i.indrelid, c.oid)) AS "tablePath",
    (coalesce(pg_relation_size(coalesce(i.indrelid, c.oid)), 0) / 8192)::int + 10 AS pages,
    format(CASE WHEN c.relkind <> 'i' THEN '${CHECK_TABLE}'
                WHEN i.indpred IS NULL AND first.attname IS NOT NULL THEN '${CHECK_INDEX}${FOLLOW_INDEX}'
                ELSE '${CHECK_INDEX}' END, c.oid, i.indrelid::regclass, first.attname) AS sql
  FROM pg_class c LEFT JOIN pg_index i ON i.indexrelid = c.oid LEFT JOIN pg_am a ON a.oid = c.relam
    LEFT JOIN pg_attribute first ON first.attrelid = i.indrelid AND first.attnum = i.indkey[0]
  WHERE c.relpersistence = 'p' AND (c.relkind IN ('r', 't') OR c.relkind = 'i' AND a.amname = 'btree' AND i.indisvalid)
  ORDER BY "isIndex", name`;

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
      await session.query(BEGIN);
      damage.push(...(await checkSome(session, checks)));
    } finally {
      await session.query('ROLLBACK');
    }
  }
  return [...new Map(damage.map((each) => [each.name, each])).values()];
}

/** Takes checks from the list until one finds damage, or the transaction has read its share. */
async function checkSome(session: Queryable, checks: Check[]): Promise<readonly Damage[]> {
  for (let pages = 0; pages < PAGES_PER_TRANSACTION;) {
    const check = checks.shift();
    if (check === undefined) break;
    pages += check.pages;
    // Retention may have dropped it meanwhile.
    if ((await selectRows(session, `SELECT FROM pg_class WHERE oid = ${check.oid}`)).length === 0) continue;
    const message = await selectRows<{ msg: string | null }>(session, check.sql).then(
      (rows) => rows[0]?.msg,
      (error: unknown) => toLoggableError(error).message,
    );
    if (typeof message !== 'string') continue;
    const isIndex = check.isIndex && !message.includes(`"${check.tablePath}"`);
    return [{ name: isIndex ? check.name : check.table, isIndex, message }];
  }
  return [];
}
