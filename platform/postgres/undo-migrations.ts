import pg from 'pg';
import { CommandFailure } from '../lifecycle/command-failure.ts';
import { installFunctions } from './install-functions.ts';
import { readFunctions, readMigration, splitMigration } from './migration-files.ts';

const DEPENDENT_OBJECTS = '2BP01';

/**
 * Runs the down sections in the given order, and restores the release's SQL functions. Avoids node-pg-migrate,
 * which would commit the caller's transaction.
 */
export async function undoMigrations(session: pg.Client, names: readonly string[], release: string): Promise<void> {
  const released = await readFunctions(release);
  const releasedNames = functionNamesOf(released);
  const added = functionNamesOf(await readFunctions()).filter((name) => !releasedNames.includes(name));
  try {
    for (const name of added) await session.query(`DROP FUNCTION IF EXISTS ${name}`);
    for (const name of names) await undoMigration(session, name);
  } catch (error) {
    if (!(error instanceof pg.DatabaseError) || error.code !== DEPENDENT_OBJECTS) throw error;
    throw new CommandFailure(
      `${error.message}:\n${error.detail}\nNothing was changed. Drop or change these objects, and run the command again.`,
    );
  }
  await installFunctions(session, released);
}

async function undoMigration(session: pg.Client, name: string): Promise<void> {
  const { down } = splitMigration(await readMigration(name));
  if (down === undefined) throw new Error(`the migration ${name} has no down section`);
  await session.query(down);
  await session.query('DELETE FROM schema_migrations WHERE name = $1', [name]);
}

function functionNamesOf(sql: string): string[] {
  return Array.from(sql.matchAll(/^CREATE OR REPLACE FUNCTION (\w+)/gm), ([, name = '']) => name);
}
