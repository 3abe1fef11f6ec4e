import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { startService } from '../../support/process.ts';

test('a notifier stops in time although nobody answers it, and another one tells the same message', async () => {
  await using platform = await openNotifying();
  await using receiver = await new HookReceiver().start();
  // Takes connections, and greets nobody.
  const silent = createServer().listen(0, '127.0.0.1');
  await once(silent, 'listening');
  try {
    await platform.addMailChannel((silent.address() as AddressInfo).port);
    await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
    await platform.addRoute({ channels: ['siren'] });
    receiver.replies.push('never');
    const { running } = await startService('notifier', platform.settings);
    await platform.tell('raised');
    await eventually(() => assert.equal(receiver.posts.length, 1));
    const status = await running.stop(10_000);
    assert.equal(status.code, 0, running.lastLines(5).join('\n'));

    await using _next = await startService('notifier', platform.settings);
    await eventually(() => assert.equal(receiver.posts.length, 2));
    const [first, second] = receiver.posts.map(({ headers }) => headers['webhook-id']);
    assert.equal(first, second);
  } finally {
    silent.close();
  }
});

test('a message that arrives while the notifier stops is told by nobody again', async () => {
  await using platform = await openNotifying();
  await using receiver = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ channels: ['siren'] });
  let answer = (): void => undefined;
  receiver.replies.push(new Promise((resolve) => (answer = () => resolve({ status: 204 }))));
  const first = await platform.startNotifier();
  await platform.tell('raised');
  await eventually(() => assert.equal(receiver.posts.length, 1));
  const stopped = first.close();
  await eventually(() => assert.equal(first.names()[0], 'jobs'));
  answer();
  await stopped;

  await platform.startNotifier();
  await platform.tell('raised', { subject: 'dev-2' });
  await eventually(async () => {
    const { rows } = await platform.stores.database.query('SELECT state FROM deliveries');
    assert.deepEqual(rows, [{ state: 'delivered' }, { state: 'delivered' }]);
  });
  assert.equal(receiver.posts.length, 2);
});

test('what somebody has taken who died before it was a job is told within seconds', async () => {
  await using platform = await openNotifying();
  await using receiver = await new HookReceiver().start();
  const { id } = await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.stores.database.query(
    `INSERT INTO deliveries (id, purpose, channel_id, recipient, queued_at) VALUES (gen_random_uuid(), 'test', $1, 'channel', now())`,
    [id],
  );
  await platform.startNotifier();
  await eventually(() => assert.equal(receiver.posts.length, 1));
});
