import type pg from 'pg';
import { errorMessageOf } from '../../cli/explain-failure.ts';
import { explainTimeout } from '../../platform/lifecycle/explain-timeout.ts';
import { isDatabaseClosed } from '../../platform/postgres/data-error.ts';
import { PrimaryClient } from '../../platform/postgres/primary-client.ts';

const CONNECT_TIMEOUT_MS = 3000;
/** Network errors and SQLSTATE 57P0x: the server is shutting down, starting or recovering. */
const OUTAGE_CODE = /^(ECONNREFUSED|ECONNRESET|ETIMEDOUT|E(HOST|NET)UNREACH|ENOTFOUND|EAI_AGAIN|57P0[123])$/;
/** Timeouts and disconnects, which have no code in `pg`, and a missing Unix socket. */
const OUTAGE_MESSAGE = /^(timeout expired|Connection terminated|connect ENOENT)/;

/** Returns why the server is unreachable. Undefined if it responds, even with a login error that waiting would not fix. */
export async function findDatabaseUnreachableReason(databaseUrl: string): Promise<string | undefined> {
  let client: pg.Client | undefined;
  try {
    client = new PrimaryClient({ connectionString: databaseUrl, connectionTimeoutMillis: CONNECT_TIMEOUT_MS });
    await client.connect();
    return undefined;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    const isOutage = ('code' in error && OUTAGE_CODE.test(String(error.code))) || OUTAGE_MESSAGE.test(error.message);
    if (!isOutage && !isDatabaseClosed(error)) return undefined;
    return explainTimeout(error) === undefined
      ? errorMessageOf(error)
      : `no answer within ${CONNECT_TIMEOUT_MS / 1000} s`;
  } finally {
    await client?.end();
  }
}
