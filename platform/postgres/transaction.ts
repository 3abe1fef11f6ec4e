import type { Pool, PoolClient } from 'pg';
import { isConnectionError, isClientReadTimeout } from './data-error.ts';

/** Runs `work` in a transaction: commits if it resolves, rolls back if it rejects. */
export async function inTransaction<T>(pool: Pool, work: (client: PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  let broken = false;
  // The pool handles errors only on idle connections; an unhandled error between two statements would crash the
  // process.
  const onError = (): void => {
    broken = true;
  };
  client.on('error', onError);
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    return result;
  } catch (error) {
    // After a read timeout, ROLLBACK would time out too. Closing the connection aborts the transaction.
    if (isClientReadTimeout(error)) broken = true;
    else await client.query('ROLLBACK').catch(onError);
    // Discard the connection, or it would fail the pool's next user too.
    if (isConnectionError(error)) broken = true;
    throw error;
  } finally {
    client.off('error', onError);
    client.release(broken);
  }
}
