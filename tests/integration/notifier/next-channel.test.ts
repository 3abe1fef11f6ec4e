import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findChannel } from '../../../control/notifications/channels/list-channels.ts';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { openNotifying } from '../../support/notifying.ts';

test('when the mail server dies the next channel tells it, once, and both are seen', async () => {
  await using platform = await openNotifying();
  await using receiver = await new HookReceiver().start();
  const server = await new MailServer().start();
  const { port } = server;
  const stateOfMail = async () => valueOf(await findChannel(platform.accounts, ADMIN, 'mail'));
  await platform.addPerson('marta');
  await platform.addMailChannel(port);
  await platform.addChannel({ kind: 'webhook', name: 'Siren', url: receiver.url });
  await platform.addRoute({ to: { people: ['marta'] }, channels: ['mail', 'siren'] });
  // No check may find the server dead before a message does.
  const first = await platform.startNotifier({}, { 'check channels': 3_600_000 });
  await platform.tell('raised', { subject: 'dev-1' });
  await eventually(async () => assert.equal((await stateOfMail()).state, 'well'));

  await server[Symbol.asyncDispose]();
  const { alert_id: alert } = await platform.tell('raised', { subject: 'dev-2' });
  const find = async () => valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, limit: 10 })).items;
  await eventually(async () => {
    const told = Object.fromEntries((await find()).map(({ channel, state }) => [channel.id, state]));
    assert.deepEqual(told, { mail: 'skipped', siren: 'delivered' });
  });
  const [failed] = (await find()).filter(({ channel }) => channel.id === 'mail');
  assert.equal(failed?.attempts[0]?.failure, '127.0.0.1 does not answer');
  assert.equal((await stateOfMail()).state, 'failing');

  await first.close();
  await platform.startNotifier({}, { 'check channels': 200 });
  await using again = await new MailServer().start(port);
  await eventually(async () => assert.equal((await stateOfMail()).state, 'well'));
  await eventually(async () => {
    const [mail] = (await find()).filter(({ channel }) => channel.id === 'mail');
    assert.deepEqual(
      [mail?.state, mail?.reason],
      ['skipped', 'not sent to this person: a fallback channel delivered it to its fixed destination'],
    );
  });
  assert.deepEqual([again.mails.length, receiver.posts.length], [0, 1]);
});

test('a mail server that nobody has needed yet shows that it is down, and that it is back', async () => {
  await using platform = await openNotifying();
  const server = await new MailServer().start();
  const { port } = server;
  await server[Symbol.asyncDispose]();
  await platform.addMailChannel(port);
  await platform.startNotifier({}, { 'check channels': 200 });
  const findMail = async () => valueOf(await findChannel(platform.accounts, ADMIN, 'mail'));
  await eventually(async () => {
    const { state, failure } = await findMail();
    assert.deepEqual([state, failure], ['failing', '127.0.0.1 does not answer']);
  });
  await using _again = await new MailServer().start(port);
  await eventually(async () => assert.equal((await findMail()).state, 'untried'));
});

test('the messages about one alert to one recipient share a key', async () => {
  await using platform = await openNotifying();
  await using server = await new MailServer().start();
  for (const handle of ['marta', 'luis']) await platform.addPerson(handle);
  await platform.addMailChannel(server.port);
  await platform.addRoute({ to: { people: ['marta', 'luis'] }, channels: ['mail'] });
  await platform.startNotifier();
  const { alert_id: alert } = await platform.tell('raised', { severity: 'Severe' });
  const find = async () => valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, limit: 10 })).items;
  await eventually(() => assert.equal(server.mails.length, 2));
  await platform.tell('updated', { severity: 'Extreme' });
  await eventually(async () => assert.equal((await find()).length, 4));
  assert.equal(new Set((await find()).map(({ recipient_key: key }) => key)).size, 2);
});
