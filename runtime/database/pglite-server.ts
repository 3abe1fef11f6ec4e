import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { toLoggableError } from '../../platform/log/loggable-error.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { CommandFailure, runMain } from '../process/failure.ts';
import { runPgliteMaintenance } from './database-maintenance.ts';
import { serveDatabase } from './database-listener.ts';
import { openPgliteFolder } from './embedded-database.ts';
import { freeLibrariesOnceCompiled } from './free-compiled-libraries.ts';

const MAINTENANCE_INTERVAL_MS = 10_000;
/** The first vacuum of a large table can take minutes. */
const MAINTENANCE_TIMEOUT_MS = 3_600_000;

/** The next start recovers from the write-ahead log. */
function exitAtOnce(reason: string): never {
  console.error(`PostgreSQL has stopped: ${reason}`);
  process.exit(1);
}

/** Serves the embedded database on a port: `node pglite-server.js <folder> <port> [--small]`, until SIGTERM. */
await runMain(async () => {
  const [folder, port, flag] = process.argv.slice(2);
  if (folder === undefined || port === undefined)
    throw new CommandFailure('usage: pglite-server <folder> <port> [--small]');
  const stop = new Promise((resolve) => process.once('SIGTERM', resolve).once('SIGINT', resolve));
  freeLibrariesOnceCompiled();
  const db = await openPgliteFolder(folder, { isSmall: flag === '--small', onPanic: exitAtOnce });
  const onFault = (error: unknown): never => exitAtOnce(toLoggableError(error).message);
  // The open database would keep this process alive without a port, and the supervisor would wait for it for ever.
  const server = await serveDatabase(db, Number(port), onFault).catch(onFault);
  const log = createLogger('pglite', 'info');
  const url = `postgres://postgres@127.0.0.1:${port}/postgres`;
  const pool = openPostgresPool(
    { url, name: 'maintenance', maxConnections: 1, statementTimeoutMs: MAINTENANCE_TIMEOUT_MS },
    log,
  );
  let doneAt: number | undefined;
  const pass = async (signal: AbortSignal) => (doneAt = await runPgliteMaintenance(pool, signal, doneAt));
  const maintenance = new RunLoop({ name: 'maintenance', log, pauseMs: MAINTENANCE_INTERVAL_MS, pass });
  maintenance.start();
  await stop;
  await maintenance.close();
  await closePostgresPool(pool);
  await server.close();
  await db.close();
  return 0;
});
