import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { openNotifying } from '../../support/notifying.ts';
import { startService } from '../../support/process.ts';

test('every message arrives although receivers fail three times and the notifier is killed, always with the same id', async () => {
  await using platform = await openNotifying();
  await using server = await new MailServer().start();
  await using receiver = await new HookReceiver().start();
  await platform.addPerson('marta');
  await platform.addMailChannel(server.port);
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ to: { people: ['marta'] }, channels: ['mail', 'siren'], every_channel: true });
  // The fourth is taken, and its sender is killed before it hears of it.
  server.replies.push('refuse', 'refuse', 'refuse', 'never');
  receiver.replies.push({ status: 503 }, { status: 503 }, { status: 503 }, 'never');
  const first = await startService('notifier', platform.settings);
  const { alert_id: alert } = await platform.tell('raised');
  await eventually(() => assert.deepEqual([server.mails.length, receiver.posts.length], [1, 4]));
  first.running.kill('SIGKILL');
  await first.running.exited;
  await platform.tell('raised', { subject: 'dev-2' });

  await using _second = await startService('notifier', platform.settings);
  const find = async (choice: object) =>
    valueOf(await listDeliveries(platform.accounts, ADMIN, { limit: 10, ...choice })).items;
  const told = await eventually(async () => {
    const items = await find({});
    assert.deepEqual(
      items.map(({ state }) => state),
      ['delivered', 'delivered', 'delivered', 'delivered'],
    );
    return items;
  }, 60_000);
  const idsBy = (kind: string) => new Set(told.flatMap(({ id, channel }) => (channel.kind === kind ? [id] : [])));
  assert.deepEqual(new Set(server.ids.map((id) => id.slice(1, id.indexOf('@')))), idsBy('email'));
  assert.deepEqual(new Set(receiver.posts.map(({ headers }) => headers['webhook-id'])), idsBy('webhook'));
  assert.deepEqual(
    [server.mails.length, receiver.posts.length],
    [3, 6],
    'what was taken before the kill comes once more',
  );
  for (const { attempts } of await find({ alert })) {
    assert.deepEqual(
      attempts.map(({ failure }) => failure === null),
      [false, false, false, true],
    );
  }
});
