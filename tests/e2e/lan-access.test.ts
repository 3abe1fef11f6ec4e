import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { writeTestRunners } from '../../scripts/test/write-programs.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { findProgram } from '../support/other-programs.ts';

const JOURNEY = 'tests/support/lan-journey.ts';
const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
const ISOLATED = [...asRoot, '--net', 'sh', '-ec', 'PATH=$PATH:/usr/sbin; ip link set lo up; exec "$@"', 'sh'];
const skip =
  (findProgram('ntfy') === undefined || spawnSync('unshare', [...ISOLATED, 'true']).status !== 0) &&
  'needs ntfy and network namespaces: see tests/README.md';

// LAN access listens on all interfaces, so the whole journey runs in a network namespace.
test('from npm start, an alert reaches a private ntfy server and opens on a phone on the LAN', { skip }, async () => {
  await using folder = await openScratchFolder(tmpdir(), 'telltale-lan-');
  const runners = await writeTestRunners(folder.path, [{ files: [JOURNEY], isSpare: false }]);
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TELLTALE_TEST_FOLDER: folder.path };
  const args = [...ISOLATED, process.execPath, '--test', '--test-reporter=spec', ...runners];
  const { stdout } = await promisify(execFile)('unshare', args, { env }).catch((error: unknown) =>
    assert.fail((error as { stdout: string }).stdout),
  );
  assert.ok(stdout.includes(`✔ ${JOURNEY}`), stdout);
});
