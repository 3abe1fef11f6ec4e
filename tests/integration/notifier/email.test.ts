import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  await platform.addPerson('marta');
  await platform.addMailChannel(server.port);
  await platform.addRoute({
    name: 'Everything',
    to: { people: ['marta'] },
    channels: ['mail'],
    time_zone: 'America/Mexico_City',
  });
  await platform.startNotifier();
});
beforeEach(() => {
  server.mails.length = 0;
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

async function nextMail(): Promise<ReceivedMail> {
  return await eventually(() => {
    const [mail] = server.mails;
    assert.ok(mail, 'no mail has come');
    return mail;
  });
}

test('an alert is told in one mail, whose id is that of its delivery', async () => {
  const { alert_id: id } = await platform.tell('raised', { headline: 'Strong motion' });
  const mail = await nextMail();
  assert.deepEqual(mail.recipients, ['marta@example.org']);
  assert.equal(headerOf(mail, 'subject'), 'Strong motion, severe');
  const text = partOf(mail, 'text/plain');
  assert.match(text, /^Strong motion\s+Since \d\d:\d\d CST/);
  assert.ok(text.includes(`https://alerts.example.org/alerts/${id}#take`), text);
  const { rows } = await eventually(async () => {
    const found = await platform.stores.database.query<{ id: string; state: string; attempts: number }>(
      'SELECT id, state, attempts FROM deliveries WHERE alert_id = $1',
      [id],
    );
    assert.equal(found.rows[0]?.state, 'delivered');
    return found;
  });
  assert.deepEqual(rows, [{ id: rows[0]?.id, state: 'delivered', attempts: 1 }]);
  assert.equal(headerOf(mail, 'message-id'), `<${rows[0]?.id}@alerts.example.org>`);
});

test('an exercise says so before anything else, in the subject too', async () => {
  await platform.tell('raised', { subject: 'dev-2', status: 'Exercise' });
  const mail = await nextMail();
  assert.equal(headerOf(mail, 'subject'), 'Exercise: Strong motion');
  assert.match(partOf(mail, 'text/plain'), /^Exercise: Strong motion\s+Exercise\. This is not a real alert\./);
  const page = partOf(mail, 'text/html').replace(/<style>.*<\/style>|<[^>]+>/gs, ' ');
  assert.match(page.slice(page.indexOf('Strong motion') + 13).trim(), /^Exercise\. This is not a real alert\./);
});

test('what people have written stays text, and makes no header', async () => {
  await platform.stores.database.query(
    `INSERT INTO devices (id, registry_version, name) VALUES ('dev-3', 1, E'Door\\r\\nBcc: eve@example.org')`,
  );
  await platform.tell('raised', {
    subject: 'dev-3',
    headline: 'Shake\r\nBcc: eve@example.org\r\n\r\n<script>alert(1)</script>',
  });
  const mail = await nextMail();
  assert.deepEqual(mail.recipients, ['marta@example.org']);
  const names = mail.headers.map(([name]) => name).sort();
  assert.deepEqual(names, [
    'auto-submitted',
    'content-type',
    'date',
    'from',
    'list-unsubscribe',
    'list-unsubscribe-post',
    'message-id',
    'mime-version',
    'subject',
    'to',
    'x-telltale-state',
    'x-telltale-version',
  ]);
  assert.ok(partOf(mail, 'text/html').includes('&lt;script&gt;alert(1)&lt;/script&gt;'));
  assert.ok(!partOf(mail, 'text/html').includes('<script>'));
  assert.match(headerOf(mail, 'subject'), /: Door Bcc: eve@example\.org, severe$/);
});

test('people hear that it was false, and nothing of what is no news', async () => {
  await platform.tell('raised', { subject: 'dev-4', severity: 'Moderate' });
  await nextMail();
  await platform.tell('updated', { subject: 'dev-4', severity: 'Moderate' });
  await platform.tell('updated', { subject: 'dev-4', severity: 'Severe' });
  await platform.tell('cancelled', { subject: 'dev-4', severity: 'Severe', actor: 'operator:marta' });
  await eventually(() => assert.equal(server.mails.length, 3));
  assert.ok(server.mails.some((mail) => headerOf(mail, 'subject').startsWith('False alarm: ')));
});
