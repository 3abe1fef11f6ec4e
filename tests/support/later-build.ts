import { cp, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type * as commandLine from '../../cli/run-command-line.ts';
import { createScratchFolder } from './backups.ts';
import { runHere, type CommandRun } from './command-line.ts';
import { THIS_BUILD, type ServiceSettings } from './process.ts';

/** Sorts after every real migration. */
export const TEST_MIGRATION = '9000_shelves';

const MIGRATION = `-- Up Migration
CREATE TABLE shelves (id serial PRIMARY KEY, name text NOT NULL);
ALTER TABLE devices ADD COLUMN shelf integer REFERENCES shelves;
ALTER TABLE alerts ADD COLUMN is_shelved boolean NOT NULL DEFAULT false;
CREATE INDEX devices_shelf ON devices (shelf);
`;
const NOT_SHIPPED = /^dist\/(tests|testbed|measure|generate|console|site)$|\.map$/;

export interface LaterBuild extends AsyncDisposable {
  readonly tree: string;
  /** Runs its command line in the test's process. */
  readonly run: (args: readonly string[], settings: ServiceSettings) => Promise<CommandRun>;
}

/** Copies this build in the layout of the package, and adds a migration. */
export async function createLaterBuild(): Promise<LaterBuild> {
  const scratch = await createScratchFolder();
  for (const part of [THIS_BUILD, 'package.json', 'scripts/bootstrap', 'deploy'])
    await cp(part, join(scratch.path, part), { recursive: true, filter: (path) => !NOT_SHIPPED.test(path) });
  await symlink(resolve('node_modules'), join(scratch.path, 'node_modules'));
  const tree = join(scratch.path, THIS_BUILD);
  await writeFile(join(tree, `sql/migrations/${TEST_MIGRATION}.sql`), MIGRATION);
  const { runCommandLine } = (await import(join(tree, 'cli/run-command-line.js'))) as typeof commandLine;
  return { ...scratch, tree, run: (args, settings) => runHere((io) => runCommandLine(args, io), settings) };
}
