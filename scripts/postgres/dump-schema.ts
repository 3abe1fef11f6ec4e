import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';
import { findPostgresInstallations } from './find-postgres.ts';

/** Pinned, because pg_dump's output differs between major versions. */
export const SCHEMA_DUMP_MAJOR = 15;

/** Dumps the schema that the migrations produce; undefined if PostgreSQL 15 is not installed. */
export async function dumpSchema(guard: OrphanProcessGuard): Promise<string | undefined> {
  const installation = findPostgresInstallations().find(({ major }) => major === SCHEMA_DUMP_MAJOR);
  if (installation === undefined) return undefined;
  await using cluster = await startPostgresServer({ installation }, { guard });
  return await dumpSchemaAt(await cluster.createDatabase(), installation.bin);
}

/** @param bin the folder of `pg_dump` */
export async function dumpSchemaAt(url: string, bin: string): Promise<string> {
  const run = promisify(execFile);
  const pgDump = join(bin, 'pg_dump');
  const help = await run(pgDump, ['--help']);
  // Releases from August 2025 on write a random \restrict token unless they are given one.
  const restrict = help.stdout.includes('--restrict-key') ? ['--restrict-key=telltale'] : [];
  const { stdout } = await run(
    pgDump,
    [
      '--schema-only',
      '--no-owner',
      '--no-privileges',
      // Partition names depend on the current date.
      '--exclude-table=*_p[0-9]{6,8}',
      // Exists only if the cluster has Grafana's role.
      '--exclude-schema=telltale_reader',
      ...restrict,
      url,
    ],
    { maxBuffer: 64 * 1024 * 1024 },
  );
  return withoutVersions(stdout);
}

/** Strips the lines that differ between minor releases: version comments and \restrict. */
function withoutVersions(dump: string): string {
  return dump
    .split('\n')
    .filter((line) => !/^(-- Dumped (from|by) |\\(un)?restrict )/.test(line))
    .join('\n')
    .replaceAll(/\n{3,}/g, '\n\n')
    .trim()
    .concat('\n');
}
