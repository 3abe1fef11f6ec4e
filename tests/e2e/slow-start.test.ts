import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEADLINE_FACTOR_VARIABLES } from '../../platform/lifecycle/deadlines.ts';
import { createScratchFolder } from '../support/backups.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';

test('a first start outlasts a worker that is slower than its deadline', async () => {
  await using scratch = await createScratchFolder();
  const hasty = { [DEADLINE_FACTOR_VARIABLES.projection]: '0', TELLTALE_DEV_DIR: scratch.path };
  await using running = await npmStart(['--small'], { ...(await findPlatformPorts()), ...hasty });
  assert.match(running.output(), /demo +12 simulated sensors/);
});
