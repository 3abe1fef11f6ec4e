import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { writeTestRunners } from '../../../scripts/test/write-programs.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { lacksNativeNode, prepareNativeNode } from '../../support/native-node.ts';

const run = promisify(execFile);
/** Set by the release workflow, which has installed that upstream release. Otherwise the copy from npm is tested. */
const wantsUpstream = process.env['UWS_ARCHIVE'] !== undefined;
const skip = !wantsUpstream && lacksNativeNode;
/** The name of a test to skip: the header limit of uWebSockets.js is slightly lower (see docs/protocol.md). */
const KNOWN_DIFFERENCE = 'header fields may have 4,096 bytes';

/** The test files to repeat on uWebSockets.js, grouped by process. The socket opener's test must run alone. */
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

test('ingest and the broadcaster pass their HTTP and WebSocket tests on uWebSockets.js', { skip }, async () => {
  await using folder = await openScratchFolder(tmpdir(), 'telltale-native-');
  const node = wantsUpstream ? process.execPath : await prepareNativeNode(folder.path);
  // These tests would also pass on node:http, to which the services fall back.
  if (wantsUpstream) assert.match(loadUwsBinding('auto').description, /^the upstream release /);
  else await run(node, ['-e', `require('uWebSockets.js')`]);
  const processes = PROCESSES.map((names) => names.map((name) => `tests/integration/${name}.test.ts`));
  const runners = await writeTestRunners(
    folder.path,
    processes.map((files) => ({ files, isSpare: false })),
  );
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined, TELLTALE_TEST_FOLDER: folder.path };
  const args = [
    '--test',
    '--test-concurrency=1',
    '--test-reporter=spec',
    `--test-skip-pattern=${KNOWN_DIFFERENCE}`,
    ...runners,
  ];
  const { stdout } = await run(node, args, { env }).catch((error: unknown) =>
    assert.fail((error as { stdout: string }).stdout),
  );
  for (const file of processes.flat()) assert.ok(stdout.includes(`✔ ${file}`), `${file} did not pass:\n${stdout}`);
});
