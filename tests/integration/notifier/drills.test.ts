import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import { confirmDrillReceipt } from '../../../control/notifications/drills/receipts.ts';
import { findDrill } from '../../../control/notifications/drills/find-drills.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { ADMIN, valueOf } from '../../support/control.ts';
import { eventually } from '../../support/eventually.ts';
import { headerOf, MailServer, partOf } from '../../support/mail-server.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  for (const handle of ['marta', 'luis', 'rosa']) await platform.addPerson(handle);
  await platform.addMailChannel(server.port);
  await platform.startNotifier();
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const drill = (more: object = {}) =>
  newDrillSchema.parse({
    ...{ name: 'Monthly drill', to: { people: ['marta', 'luis', 'rosa'] }, channels: ['mail'], time_zone: 'UTC' },
    ...{ at_night: true, ...more },
  });

test('people answer an exercise, and the report says who, how fast and by what', async () => {
  const { id } = valueOf(await startDrill(platform.accounts, ADMIN, drill()));
  await eventually(() => assert.equal(server.mails.length, 3));
  for (const mail of server.mails) {
    assert.equal(headerOf(mail, 'subject'), 'Exercise: Monthly drill');
    assert.match(partOf(mail, 'text/plain'), /^EXERCISE\. THIS IS NOT A REAL ALERT\./);
  }
  for (const name of ['marta', 'luis']) {
    const mail = server.mails.find(({ recipients }) => recipients.includes(`${name}@example.org`));
    assert.ok(mail);
    const [, receipt = ''] = /#got=(\S+)/.exec(partOf(mail, 'text/plain')) ?? [];
    assert.equal(valueOf(await confirmDrillReceipt(platform.accounts, receipt, null)).person, name);
    const forged = await confirmDrillReceipt(platform.accounts, `${receipt.split('.')[0] ?? ''}.AAAA`, null);
    assert.equal(forged.ok, false);
  }
  const report = await eventually(async () => {
    const found = valueOf(await findDrill(platform.accounts, ADMIN, id));
    assert.equal(found.participants.find(({ state }) => state === 'reached')?.person.handle, 'rosa');
    return found;
  });
  assert.deepEqual([report.answered, report.people], [2, 3]);
  assert.ok((report.half_within_s ?? -1) >= 0);
  assert.deepEqual(
    report.participants.map(({ person, state, channel }) => [person.handle, state, channel?.id]),
    [
      ['rosa', 'reached', 'mail'],
      ['marta', 'answered', 'mail'],
      ['luis', 'answered', 'mail'],
    ],
  );
});

test('nobody is woken by an exercise unless somebody says so', async () => {
  const at = { at: '2030-03-10T03:19', time_zone: 'America/Los_Angeles', at_night: false };
  const refused = await startDrill(platform.accounts, ADMIN, drill(at));
  assert.equal(refused.ok ? 'started' : refused.error.code, 'drill-at-night');
});

test('a drill comes at its time of day there, before and after the clocks are changed', async () => {
  for (const [at, starts] of [
    ['2030-03-09T10:19', '2030-03-09T18:19:00.000Z'],
    ['2030-03-10T10:19', '2030-03-10T17:19:00.000Z'],
  ] as const) {
    const planned = drill({ at, time_zone: 'America/Los_Angeles', at_night: false });
    const { id } = valueOf(await startDrill(platform.accounts, ADMIN, planned));
    assert.equal(valueOf(await findDrill(platform.accounts, ADMIN, id)).starts_at, starts);
    const { rows } = await platform.stores.database.query<{ due_at: Date }>(
      `SELECT DISTINCT due_at FROM deliveries WHERE about->>'drill' = $1`,
      [id],
    );
    assert.deepEqual(
      rows.map(({ due_at: due }) => due.toISOString()),
      [starts],
    );
  }
});

test('it ends by itself when something has happened', async () => {
  const { id } = valueOf(await startDrill(platform.accounts, ADMIN, drill()));
  const { alert_id: alert } = await platform.tell('raised');
  await eventually(async () => {
    const { state, ended_by: endedBy } = valueOf(await findDrill(platform.accounts, ADMIN, id));
    assert.deepEqual([state, endedBy], ['over', alert]);
  });
});
