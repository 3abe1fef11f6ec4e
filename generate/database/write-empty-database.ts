import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, constants } from 'node:zlib';
import { PGlite } from '@electric-sql/pglite';
import { openWithPostgis } from '../../runtime/database/embedded-database.ts';
import { runMain } from '../../runtime/process/failure.ts';

const OUTPUT = 'runtime/database/empty-database.tar.br';
/** A large Brotli window, because the template databases are copies of each other. */
const WINDOW_BITS = 24;

/** Creates the database and returns the only WAL segment that it needs to reopen. */
async function fillDatabase(dataDir: string): Promise<string> {
  // A recycled segment would keep its old content.
  const startParams = [...PGlite.defaultStartParams, '-c', 'wal_recycle=off'];
  const db = await openWithPostgis({ dataDir, startParams });
  await db.exec('CREATE EXTENSION postgis');
  await db.exec('VACUUM (FREEZE, ANALYZE)');
  await db.exec('SELECT pg_switch_wal()');
  await db.exec('CHECKPOINT');
  const { rows } = await db.query<{ segment: string }>(
    'SELECT pg_walfile_name(pg_current_wal_insert_lsn()) AS segment',
  );
  await db.close();
  return rows[0]?.segment ?? '';
}

await runMain(async () => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-empty-database-'));
  try {
    const [data, tar] = [join(folder, 'data'), join(folder, 'data.tar')];
    const segment = await fillDatabase(data);
    const log = join(data, 'pg_wal');
    for (const entry of await readdir(log, { withFileTypes: true }))
      if (entry.isFile() && entry.name !== segment) await rm(join(log, entry.name));
    const format = ['--format=ustar', '--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--directory', data];
    const run = promisify(execFile);
    await run('tar', [...format, '--create', '--file', tar, '.']);
    const params = { [constants.BROTLI_PARAM_LGWIN]: WINDOW_BITS };
    const packed = await promisify(brotliCompress)(await readFile(tar), { params });
    await writeFile(OUTPUT, packed);
    console.log(`${OUTPUT} is written: ${(packed.length / 1e6).toFixed(1)} MB.`);
    return 0;
  } finally {
    await rm(folder, { recursive: true });
  }
});
