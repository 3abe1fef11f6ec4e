import { basename } from 'node:path';
import { runner, type MigrationBuilder } from 'node-pg-migrate';
import type pg from 'pg';
import { grantSelectToReaderRole } from './grant-reader.ts';
import { installFunctions } from './install-functions.ts';
import { migrationsDirectory, readFunctions, readMigration, splitMigration } from './migration-files.ts';
import { LOCK_SCHEMA_SQL } from './migration-retry.ts';
import { withMigrationSession } from './migration-session.ts';
import { lacksMigration, ROLLBACK_TARGETS } from './rollback-target.ts';

type Log = (line: string) => void;

/** How node-pg-migrate begins its report of a failed statement. */
const FAILED_STATEMENT = 'Error executing:';

/** Applies the migrations in sql/migrations that the database does not have yet. Safe to run at every start. */
export async function migrate(databaseUrl: string, log: Log): Promise<void> {
  const logged: string[] = [];
  let failure: string | undefined;
  // A retry repeats no line, and only the last attempt's failure is logged.
  const attempt = (session: pg.Client): Promise<void> => {
    const earlier = new Set(logged);
    failure = undefined;
    return applyMigrations(session, (line) => {
      if (line.startsWith(FAILED_STATEMENT)) failure = line;
      else if (!earlier.has(line)) {
        logged.push(line);
        log(line);
      }
    });
  };
  try {
    await withMigrationSession(databaseUrl, log, attempt);
  } finally {
    if (failure !== undefined) log(failure);
  }
}

async function applyMigrations(session: pg.Client, log: Log): Promise<void> {
  await runner({
    dbClient: session,
    noLock: true,
    dir: migrationsDirectory(),
    migrationLoaderStrategies: [{ extensions: ['.sql'], loader: (paths) => Promise.all(paths.map(loadMigration)) }],
    direction: 'up',
    migrationsTable: 'schema_migrations',
    checkOrder: true,
    verbose: false,
    logger: { debug: () => undefined, info: log, warn: log, error: log },
  });
  await installFunctions(session, await readFunctions());
  await grantSelectToReaderRole(session);
}

async function loadMigration(path: string) {
  const name = basename(path, '.sql');
  const sql = splitMigration(await readMigration(name));
  const up = (builder: MigrationBuilder): void => {
    // Older migrations run only while the services are stopped.
    if (ROLLBACK_TARGETS.some((target) => lacksMigration(target, name))) builder.sql(LOCK_SCHEMA_SQL);
    builder.sql(sql.up);
  };
  return { id: path, filePaths: [path], actions: { up } };
}
