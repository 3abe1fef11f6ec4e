import assert from 'node:assert/strict';
import { join } from 'node:path';
import { createProgram } from '../../cli/program.ts';
import { runCommandLine } from '../../cli/run-command-line.ts';
import { openBackupStores } from '../../runtime/backup-stores.ts';
import { auditReadings } from '../../testbed/load/audit-readings.ts';
import { createScratchFolder } from './backups.ts';
import { runHere } from './command-line.ts';
import { ApiClient } from './compat/api-client.ts';
import { Town } from './compat/town.ts';
import { eventually } from './eventually.ts';
import { npmStart } from './npm-start.ts';
import { findPlatformPorts } from './platform-ports.ts';
import type { ServiceSettings } from './process.ts';

export type SmallInstallation = Awaited<ReturnType<typeof openSmallInstallation>>;

/** Runs `npm start -- --small` in a new folder, with a town that has had an earthquake. The caller stops `firstRun`. */
export async function openSmallInstallation() {
  await using resources = new AsyncDisposableStack();
  const scratch = resources.use(await createScratchFolder());
  const data = join(scratch.path, 'data');
  const ports = await findPlatformPorts();
  const settings = { ...ports, TELLTALE_DEV_DIR: data, TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' };
  const databaseUrl = `postgres://postgres@127.0.0.1:${ports['TELLTALE_DEV_POSTGRES_PORT']}/postgres`;
  const start = (changes: ServiceSettings = {}) => npmStart(['--no-sim', '--small'], { ...settings, ...changes });
  const firstRun = resources.use(await start());
  const admin = await new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`).signInByLink(firstRun.link);
  const town = resources.use(new Town('town', admin, Number(ports['TELLTALE_INGEST_PORT'])));
  const assertWhole = (): Promise<void> =>
    eventually(async () => {
      await town.assertIntact();
      const { lost, altered, duplicated } = await auditReadings(databaseUrl, town.network.acknowledged);
      assert.deepEqual({ lost, altered, duplicated }, { lost: 0, altered: 0, duplicated: 0 });
    });
  await town.create(10);
  await town.network.shake();
  await assertWhole();
  const opened = resources.move();
  return {
    /** For the test's own files. It contains `data`. */
    folder: scratch.path,
    data,
    settings,
    databaseUrl,
    admin,
    firstRun,
    start,
    /** Fails unless the running installation has all of the town, and each of its readings once. */
    assertWhole,
    /** A command line that opens the embedded stores if they do not run. */
    telltale: (args: readonly string[], changes: ServiceSettings = {}) =>
      runHere((io) => runCommandLine(args, io, createProgram(openBackupStores)), { ...settings, ...changes }),
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
