import assert from 'node:assert/strict';
import { readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { withRedis } from '../../../testbed/stack/clients.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { openStack } from '../../../testbed/stack/stack.ts';
import { eventually } from '../../support/eventually.ts';

test('a replica receives the writes, and a killed master restarts with its port and data', async () => {
  await using stack = await openStack({ parent: tmpdir(), redis: { kind: 'replica' } });
  const [master = '', replica = ''] = stack.urls.directRedisUrls;
  const read = (url: string) => withRedis(url, (redis) => redis.get('key'));
  await withRedis(master, (redis) => redis.set('key', 'value'));
  await eventually(async () => assert.equal(await read(replica), 'value'));
  await stack.member('redis').kill9();
  await assert.rejects(stack.member('redis').kill9(), /redis is not running/);
  await stack.member('redis').start();
  assert.equal(await read(master), 'value');
});

test('only an exit that nobody asked for is a failure, and a frozen child still stops cleanly', async () => {
  const failures: string[] = [];
  {
    await using stack = await openStack({ parent: tmpdir(), onFailure: (problem) => failures.push(problem) });
    const redis = stack.member('redis');
    await redis.kill9();
    await redis.start();
    process.kill(stack.pidOf('redis'), 'SIGKILL');
    await eventually(() => assert.notDeepEqual(failures, []));
    await redis.start();
    await redis.freeze();
  }
  assert.deepEqual(failures, ['redis exited unexpectedly (SIGKILL)']);
});

test('a service that cannot start fails the stack with its output, and nothing is left behind', async () => {
  await using parent = await openScratchFolder(tmpdir());
  const env = { TELLTALE_BROADCASTER_MAX_PER_ADDRESS: 'many' };
  await assert.rejects(
    openStack({ parent: parent.path, services: ['broadcaster'], env }),
    /broadcaster exited before it was ready[^]*TELLTALE_BROADCASTER_MAX_PER_ADDRESS/,
  );
  assert.deepEqual(await readdir(parent.path), []);
});
