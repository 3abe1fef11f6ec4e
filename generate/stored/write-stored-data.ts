/**
 * Records what a release stores into tests/fixtures/stored: node generate/stored/write-stored-data.ts <release> [database]
 * Release 0.1.0 needs `--node <path>` with a Node that loads uWebSockets.js.
 */
import { execFileSync } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { buildCheckout, buildRelease, findCommit } from '../../testbed/releases/build-release.ts';
import { PREVIOUS_RELEASE, RELEASES } from '../../testbed/releases/releases.ts';
import { buildOtherTime } from '../../testbed/stack/other-time.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { DATABASE_KINDS, packSet } from '../../testbed/stored/stored-set.ts';
import { findLeaks } from './find-leaks.ts';
import { recordSet } from './record-set.ts';

/** Noon, so that no day ends during a recording. The date is long past, so a test that relied on today's would fail at once. */
const START_MS = Date.parse('2025-01-06T12:00:00Z');
/** The audit log and the health reports name the machine. */
const HIDE_HOST_NAME = `import os from 'node:os';
  import { syncBuiltinESMExports } from 'node:module';
  os.hostname = () => 'recorder';
  syncBuiltinESMExports();`;

const { values, positionals } = parseArgs({
  options: { node: { type: 'string' }, tree: { type: 'string' } },
  allowPositionals: true,
});
const release = z.enum(RELEASES).parse(positionals[0]);
const kinds = positionals[1] === undefined ? DATABASE_KINDS : [z.enum(DATABASE_KINDS).parse(positionals[1])];

/** Builds the release, and runs this program again with `--tree`, and with the recording's clock. */
async function relaunch(): Promise<void> {
  const tree =
    release === PREVIOUS_RELEASE
      ? join(await buildCheckout((await findCommit(release)) ?? release), 'dist')
      : await buildRelease(release);
  for (const kind of kinds) {
    await using time = await buildOtherTime(Math.round((START_MS - Date.now()) / 1000));
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(HIDE_HOST_NAME).replaceAll("'", '%27')}`;
    const env = { ...process.env, ...time.environment, NODE_OPTIONS, NODE_EXTRA_CA_CERTS: undefined };
    const args = [import.meta.filename, release, kind, '--tree', tree, '--node', values.node ?? process.execPath];
    execFileSync(process.execPath, args, { env, stdio: 'inherit' });
  }
}

async function record(tree: string): Promise<void> {
  process.execPath = values.node ?? process.execPath;
  for (const kind of kinds) {
    await using scratch = await openScratchFolder(tmpdir(), 'telltale-stored-');
    const folder = join(scratch.path, 'set');
    await mkdir(folder);
    await recordSet({ release, kind, tree, folder, scratch: scratch.path });
    const leaks = await findLeaks(folder);
    if (leaks.length > 0) throw new Error(`the set names this machine:\n${leaks.join('\n')}`);
    await packSet(folder, release, kind);
    console.log(`Recorded ${release} on the ${kind} database.`);
  }
}

await (values.tree === undefined ? relaunch() : record(values.tree));
