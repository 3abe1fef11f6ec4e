import { appendFile, cp, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type * as commandLine from '../../../cli/run-command-line.ts';
import { dumpSchemaAt } from '../../../scripts/postgres/dump-schema.ts';
import { findPostgresInstallations } from '../../../scripts/postgres/find-postgres.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import { createScratchFolder } from '../backups.ts';
import { runHere, type CommandRun } from '../command-line.ts';
import { THIS_BUILD, type ServiceSettings } from '../process.ts';

/** Sorts after every real migration. */
export const TEST_MIGRATION = '9000_shelves';
export const TEST_SETTING = 'TELLTALE_SHELVES';

const MIGRATION = `-- Up Migration
CREATE TABLE shelves (id serial PRIMARY KEY, name text NOT NULL);
ALTER TABLE devices ADD COLUMN shelf integer REFERENCES shelves;
ALTER TABLE alerts ADD COLUMN is_shelved boolean NOT NULL DEFAULT false;
CREATE INDEX devices_shelf ON devices (shelf);

-- Down Migration
ALTER TABLE alerts DROP COLUMN is_shelved;
ALTER TABLE devices DROP COLUMN shelf;
DROP TABLE shelves;
`;
const FUNCTIONS = `
CREATE OR REPLACE FUNCTION list_shelves() RETURNS SETOF shelves LANGUAGE sql AS $$ TABLE shelves $$;
CREATE OR REPLACE FUNCTION add_offset(raw double precision, value_offset double precision)
  RETURNS double precision LANGUAGE sql AS $$ SELECT raw + count(*) FROM list_shelves() $$;
`;
const CHECKS = `
ROLLBACK_CHECKS['${PREVIOUS_RELEASE}'].blockers.push({ migration: '${TEST_MIGRATION}', remedy: 'take it off its shelf',
  sql: "SELECT 'device ' || id AS object FROM devices WHERE shelf IS NOT NULL ORDER BY id" });
ROLLBACK_CHECKS['${PREVIOUS_RELEASE}'].losses.push({ migration: '${TEST_MIGRATION}', sql: "SELECT 'shelf ' || name AS object FROM shelves" });
ROLLBACK_CHECKS['${PREVIOUS_RELEASE}'].unknownSettings.push('${TEST_SETTING}');
`;
const NOT_SHIPPED = /^dist\/(tests|testbed|measure|generate|console)$|\.map$/;

export interface ExpandedBuild extends AsyncDisposable {
  readonly tree: string;
  /** The package's `telltale` program. */
  readonly bin: string;
}

/**
 * Copies this build in the layout of the package, and adds a migration, a new and a changed SQL function, a blocker, a
 * warning and a setting. The bundles lack the last three.
 */
export async function createExpandedBuild(): Promise<ExpandedBuild> {
  const scratch = await createScratchFolder();
  for (const part of [THIS_BUILD, 'package.json', 'scripts/telltale.mjs', 'scripts/bootstrap', 'deploy'])
    await cp(part, join(scratch.path, part), { recursive: true, filter: (path) => !NOT_SHIPPED.test(path) });
  await symlink(resolve('node_modules'), join(scratch.path, 'node_modules'));
  const tree = join(scratch.path, THIS_BUILD);
  await writeFile(join(tree, `sql/migrations/${TEST_MIGRATION}.sql`), MIGRATION);
  await appendFile(join(tree, 'sql/functions/calibrated-readings.sql'), FUNCTIONS);
  await appendFile(join(tree, 'cli/system/migrations/rollback-checks.js'), CHECKS);
  return { ...scratch, tree, bin: join(scratch.path, 'scripts/telltale.mjs') };
}

/** Returns a build's command line, which runs in the test's process. */
export function commandLineOf(tree: string, settings: ServiceSettings): (...args: string[]) => Promise<CommandRun> {
  return async (...args) => {
    const { runCommandLine } = (await import(resolve(tree, 'cli/run-command-line.js'))) as typeof commandLine;
    return await runHere((io) => runCommandLine(args, io), settings);
  };
}

export async function readSchema(url: string): Promise<string> {
  const [newest] = findPostgresInstallations().toSorted((a, b) => b.major - a.major);
  return await dumpSchemaAt(url, newest?.bin ?? '');
}
