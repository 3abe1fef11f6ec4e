import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';
import { countStart } from './file-account.ts';
import { requireVariable } from './require-variable.ts';

/** A PostgreSQL of the test's own, which restarts with the same port and data. */
export interface RestartablePostgres extends AsyncDisposable {
  readonly url: string;
  /** Fast shutdown: connections are closed and open transactions rolled back. */
  stop(): Promise<void>;
  restart(): Promise<void>;
}

/** Starts a server with a migrated database. Commits are durable, so that a test can check that none is lost. */
export function startPostgres(): Promise<RestartablePostgres> {
  return countStart('PostgreSQL', async () => {
    const server = await startPostgresServer({ durable: true, parent: requireVariable('TELLTALE_TEST_DATA') });
    return {
      url: await server.createDatabase(),
      stop: () => server.stop(),
      restart: () => server.restart(),
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    };
  });
}
