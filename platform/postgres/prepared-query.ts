import { createHash } from 'node:crypto';
import { DatabaseError, type Pool, type PoolClient, type QueryResult, type QueryResultRow } from 'pg';

/** Each statement takes up to a few hundred kilobytes in its server process. Further ones are not prepared. */
export const MAX_PREPARED_PER_CONNECTION = 32;
/** SQLSTATEs of a prepared statement that a schema change has outdated, or that its session has lost. */
const OUTDATED = /^(0A000|26000|42)/;

/** The names of each connection's statements, by text; null if the connection has no session of its own. */
const statementsOf = new WeakMap<PoolClient, Map<string, string> | null>();

/**
 * Runs a frequent read as a prepared statement, so that PostgreSQL can keep its plan. Nulls and integers become part of
 * the statement, because a plan depends on them: use integers for limits, not for ids or times.
 *
 * Do not use it for partitioned tables: a kept plan locks every partition on each execution.
 */
export async function queryPrepared<Row extends QueryResultRow>(
  pool: Pool,
  text: string,
  values: readonly unknown[] = [],
): Promise<QueryResult<Row>> {
  const statement = withLiterals(text, values);
  const client = await pool.connect();
  let wasPrepared = false;
  try {
    wasPrepared = (await findStatements(client))?.has(statement.text) === true;
    const result = await queryPreparedOn<Row>(client, statement.text, statement.values);
    client.release();
    return result;
  } catch (error) {
    // As `pool.query` does. The connection's statements end with it.
    client.release(true);
    if (!(wasPrepared && error instanceof DatabaseError && OUTDATED.test(error.code ?? ''))) throw error;
    return await pool.query<Row>(statement);
  }
}

/**
 * Prepares a statement on one connection, such as a transaction's. It cannot be repeated there after a schema change, so
 * its result must not depend on the types of columns.
 */
export async function queryPreparedOn<Row extends QueryResultRow>(
  client: PoolClient,
  text: string,
  values: unknown[],
): Promise<QueryResult<Row>> {
  const names = await findStatements(client);
  if (names !== null && !names.has(text) && names.size < MAX_PREPARED_PER_CONNECTION) {
    names.set(text, createHash('sha256').update(text).digest('base64url'));
  }
  const name = names?.get(text);
  return await client.query<Row>(name === undefined ? { text, values } : { name, text, values });
}

/**
 * Poolers and the embedded database share sessions between clients. A pooler gives itself away by announcing
 * a process id that is not the server's.
 */
async function findStatements(client: PoolClient): Promise<Map<string, string> | null> {
  if (!statementsOf.has(client)) {
    const { rows } = await client.query<{ pid: number }>(
      `SELECT pg_backend_pid() AS pid WHERE version() NOT LIKE '%emscripten%'`,
    );
    statementsOf.set(client, 'processID' in client && client.processID === rows[0]?.pid ? new Map() : null);
  }
  return statementsOf.get(client) ?? null;
}

/** Writes nulls and integers into the text, and renumbers the other parameters. */
function withLiterals(text: string, given: readonly unknown[]): { text: string; values: unknown[] } {
  const values: unknown[] = [];
  const replacements = given.map((value) => {
    if (value === null) return 'NULL';
    return typeof value === 'number' && Number.isSafeInteger(value) ? `(${value})` : `$${values.push(value)}`;
  });
  return { text: text.replace(/\$(\d+)/g, (all, place: string) => replacements[Number(place) - 1] ?? all), values };
}
