import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { acknowledgeAlert, releaseAlert } from '../../../control/alerts/operate-alerts.ts';
import { listDeliveries } from '../../../control/deliveries/list-deliveries.ts';
import { ADMIN, valueOf } from '../../support/control.ts';
import { eventually } from '../../support/eventually.ts';
import { headerOf, MailServer, partOf, type ReceivedMail } from '../../support/mail-server.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  for (const handle of ['marta', 'luis']) await platform.addPerson(handle);
  await platform.addMailChannel(server.port);
  const to = { to: { people: ['marta'] }, channels: ['mail'] };
  const escalation = [{ after_s: 3600, to: { people: ['luis'] } }];
  await platform.addRoute({ ...to, id: 'duty', escalation, rules: ['strong-motion'] });
  await platform.addRoute({ ...to, id: 'stormy', storm: { after: 2, within_s: 3600 }, rules: ['doors'] });
  await platform.startNotifier();
});
beforeEach(() => {
  server.mails.length = 0;
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

const to = (name: string): readonly ReceivedMail[] =>
  server.mails.filter(({ recipients }) => recipients.includes(`${name}@example.org`));

/** Why the messages of an alert to somebody were left out. */
async function skipped(alert: string): Promise<readonly (string | null)[]> {
  const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, state: 'skipped', limit: 10 }));
  return items.map(({ reason }) => reason);
}

/** Lets the hour until an alert's latest escalation pass, once this version of the alert is stored. */
async function reachEscalation(alert: string, version: number): Promise<void> {
  // The notifier caches an alert for one second, which has to pass as well.
  await eventually(async () => {
    const { rowCount } = await platform.stores.database.query(
      `UPDATE deliveries SET due_at = greatest(due_at - interval '1 hour', now() + interval '1.1 seconds')
       WHERE alert_id = $1 AND state = 'waiting' AND due_at > now() + interval '50 minutes'
         AND due_at = (SELECT max(due_at) FROM deliveries WHERE alert_id = $1)
         AND EXISTS (SELECT FROM alerts WHERE id = $1 AND version = $2)`,
      [alert, version],
    );
    assert.notEqual(rowCount, 0);
  });
}

test('when nobody looks after an alert in time the next one is told', async () => {
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-1' });
  await eventually(() => assert.equal(to('marta').length, 1));
  assert.equal(to('luis').length, 0);
  await reachEscalation(id, 1);
  await eventually(() => assert.equal(to('luis').length, 1));
  assert.equal(to('marta').length, 1);
  const [mail] = to('luis');
  assert.ok(mail !== undefined && partOf(mail, 'text/plain').includes('Nobody has acknowledged it yet.'));
});

test('whoever looks after an alert keeps the next one asleep', async () => {
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-2' });
  await eventually(() => assert.equal(to('marta').length, 1));
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  await reachEscalation(id, 2);
  await eventually(async () => assert.match((await skipped(id)).join(), /acknowledged by/));
  assert.equal(to('luis').length, 0);
});

test('when the time is up for which somebody looked after it, people are asked again', async () => {
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-3' });
  await eventually(() => assert.equal(to('marta').length, 1));
  const until = new Date(Date.now() + 3000).toISOString();
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, { until }));
  await eventually(() => assert.equal(to('marta').length, 2));
  assert.ok(Date.now() >= Date.parse(until));
  await reachEscalation(id, 2);
  await eventually(() => assert.equal(to('luis').length, 1));
  await platform.tell('cleared', { subject: 'dev-3' });
});

test('who gives an alert back leaves it to the others, and nobody is told of what is over', async () => {
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-4' });
  await eventually(() => assert.equal(to('marta').length, 1));
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  valueOf(await releaseAlert(platform.stores, ADMIN, id));
  await platform.tell('cleared', { subject: 'dev-4' });
  await reachEscalation(id, 4);
  await eventually(async () => assert.match((await skipped(id)).join(), /it was over by then/));
  assert.equal(to('luis').length, 0);
});

test('of a storm the first ones come at once, and all others in one mail', async () => {
  for (let index = 0; index < 6; index += 1) {
    await platform.tell('raised', { subject: `door-${index}`, rule: 'doors', headline: `Door ${index} is open` });
  }
  const { database } = platform.stores;
  await eventually(async () => {
    const { rowCount } = await database.query(
      `SELECT FROM deliveries d JOIN alerts a ON a.id = d.alert_id WHERE route_id = 'stormy'`,
    );
    assert.deepEqual([rowCount, to('marta').length], [6, 2]);
  });
  await database.query(`UPDATE deliveries SET due_at = due_at - interval '1 hour' WHERE route_id = 'stormy'`);
  await eventually(() => assert.equal(to('marta').length, 3));
  const summary = to('marta').find((mail) => headerOf(mail, 'subject').endsWith(', and 3 more alerts'));
  assert.ok(summary);
  assert.equal(partOf(summary, 'text/plain').match(/is open/g)?.length, 4);
});
