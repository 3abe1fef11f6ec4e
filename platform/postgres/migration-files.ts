import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const DOWN_HEADING = /^\s*--[\s-]*down\s+migration.*/im;

export interface MigrationSql {
  readonly up: string;
  readonly down: string | undefined;
}

const migrationPath = (name: string): string => join(migrationsDirectory(), `${name}.sql`);

export const readMigration = (name: string): Promise<string> => readFile(migrationPath(name), 'utf8');

export const findUnknownMigration = (names: readonly string[]): string | undefined =>
  names.find((name) => !existsSync(migrationPath(name)));

export function splitMigration(sql: string): MigrationSql {
  const [up = '', down] = sql.split(DOWN_HEADING);
  return { up, down };
}

/** Reads this version's SQL functions, or the copy of an earlier release's. */
export function readFunctions(release = ''): Promise<string> {
  return readFile(join(migrationsDirectory(), '../functions', release, 'calibrated-readings.sql'), 'utf8');
}

/** Locates sql/migrations, which is one level further up when running from the compiled tree. */
export function migrationsDirectory(): string {
  const here = dirname(fileURLToPath(import.meta.url));
  const candidates = [join(here, '../../sql/migrations'), join(here, '../../../sql/migrations')];
  const found = candidates.find((path) => existsSync(path));
  if (found === undefined)
    throw new Error(`the folder sql/migrations is missing; looked at ${candidates.join(' and ')}`);
  return found;
}
