import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { findProgram } from '../../support/other-programs.ts';

const actionlint = findProgram('actionlint');
const shellcheck = findProgram('shellcheck');

test(
  'actionlint accepts the GitHub workflows, and ShellCheck their scripts',
  { skip: actionlint === undefined || shellcheck === undefined ? 'actionlint or ShellCheck is not installed' : false },
  () => {
    for (const [program = '', ...args] of [
      [
        actionlint,
        '-shellcheck',
        shellcheck ?? '',
        ...['ci', 'firmware', 'release'].map((name) => `.github/workflows/${name}.yml`),
      ],
      [shellcheck, '.ci/run', '.ci/release', '.ci/build-release', '.ci/try-compose', 'deploy/docker/ready.sh'],
    ]) {
      const { status, stdout, stderr } = spawnSync(program, args as string[], { encoding: 'utf8' });
      assert.equal(status, 0, stdout + stderr);
    }
  },
);
