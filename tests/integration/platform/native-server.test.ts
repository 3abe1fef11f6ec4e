import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { writeTestRunners } from '../../../scripts/test/write-programs.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { INSTALLATIONS } from '../../support/other-programs.ts';

const run = promisify(execFile);
const GLIBC = 'x86_64-conda-linux-gnu/sysroot/lib64';
const installation = INSTALLATIONS.find((folder) =>
  [GLIBC, 'bin/patchelf'].every((part) => existsSync(join(folder, part))),
);
const skip = installation === undefined && 'no Node that loads uWebSockets.js is installed';

/** What holds for node:http must hold for uWebSockets.js. The socket opener's test needs a process of its own. */
const PROCESSES = [
  [
    'platform/http-servers',
    'ingest/framing',
    'ingest/connections',
    'ingest/content-size',
    'ingest/shutdown',
    'ingest/floods',
    'http-and-mqtt/tls',
    'broadcaster/frames',
    'broadcaster/event-stream',
    'broadcaster/hostile-subscribers',
  ],
  ['platform/socket-opener'],
];

/** The copy of uWebSockets.js from npm loads in Node 24 with glibc 2.38 or newer. */
async function prepareNode(source: string, folder: string): Promise<string> {
  const glibc = join(source, GLIBC);
  const node = join(folder, 'node');
  await copyFile(join(source, 'bin/node'), node);
  const loader = ['--set-interpreter', join(glibc, 'ld-linux-x86-64.so.2')];
  await run(join(source, 'bin/patchelf'), [...loader, '--force-rpath', '--set-rpath', `${glibc}:${source}/lib`, node]);
  return node;
}

test('ingest and the broadcaster pass their HTTP and WebSocket tests on uWebSockets.js', { skip }, async () => {
  await using folder = await openScratchFolder(tmpdir(), 'telltale-native-');
  const node = await prepareNode(installation ?? '', folder.path);
  await run(node, ['-e', `require('uWebSockets.js')`]);
  const processes = PROCESSES.map((names) => names.map((name) => `tests/integration/${name}.test.ts`));
  const runners = await writeTestRunners(
    folder.path,
    processes.map((files) => ({ files, isSpare: false })),
  );
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TELLTALE_TEST_FOLDER: folder.path };
  const args = ['--test', '--test-concurrency=1', '--test-reporter=spec', ...runners];
  const { stdout } = await run(node, args, { env }).catch((error: { stdout: string }) => assert.fail(error.stdout));
  for (const file of processes.flat()) assert.ok(stdout.includes(`✔ ${file}`), `${file} did not pass:\n${stdout}`);
});
