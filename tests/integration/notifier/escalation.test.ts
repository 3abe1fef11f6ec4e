import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { noticesSchema } from '../../../contracts/api/alert-notices.ts';
import { acknowledgeAlert, unacknowledgeAlert } from '../../../control/alerting/alerts/operate-alerts.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { listDeliveries } from '../../../control/notifications/deliveries/deliveries.ts';
import { findRoute } from '../../../control/notifications/routes/list-routes.ts';
import { publishRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer, type ReceivedMail } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let server: MailServer;
before(async () => {
  platform = await openNotifying();
  server = await new MailServer().start();
  for (const handle of ['marta', 'luis']) await platform.addPerson(handle);
  await platform.addMailChannel(server.port);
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
const escalationAfter = (seconds: number) => ({ escalation: [{ after_s: seconds, to: { people: ['luis'] } }] });
const addRoute = (rule: string, more: object) =>
  platform.addRoute({
    id: rule,
    rules: [rule],
    to: { people: ['marta'] },
    channels: ['mail'],
    all_clear: false,
    ...more,
  });

/** Raises an alert of a new rule, whose route escalates after an hour. */
async function raise(rule: string): Promise<string> {
  await addRoute(rule, escalationAfter(3600));
  const raised = await platform.tell('raised', { rule, severity: 'Minor' });
  await eventually(() => assert.equal(to('marta').length, 1));
  await platform.untilStored(raised);
  return raised.alert_id;
}

/** Waits until the alert's escalations have these states and reasons, oldest first. */
async function untilEscalations(alert: string, expected: readonly string[]): Promise<void> {
  await eventually(async () => {
    const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, limit: 10 }));
    const escalations = items.filter(({ purpose }) => purpose === 'escalation');
    assert.deepEqual(escalations.map(({ state, reason }) => reason ?? state).reverse(), expected);
  });
}

test('an unacknowledged alert is escalated at the time that its route says now', async () => {
  const id = await raise('late');
  await untilEscalations(id, ['waiting']);
  assert.equal(to('luis').length, 0);
  await platform.changeRoute('late', escalationAfter(1));
  await untilEscalations(id, ['delivered']);
  assert.deepEqual([to('marta').length, to('luis').length], [1, 1]);
  assert.match(partOf(to('luis')[0]!, 'text/plain'), /acknowledged/);
});

test('an acknowledgement stops the escalation, and a higher severity asks for a new one', async () => {
  const id = await raise('worse');
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  await untilEscalations(id, ['acknowledged by ana']);
  assert.equal((await platform.tell('updated', { rule: 'worse', severity: 'Minor' })).acknowledged_by, 'ana');
  assert.equal((await platform.tell('updated', { rule: 'worse', severity: 'Extreme' })).acknowledged_by, undefined);
  await untilEscalations(id, ['acknowledged by ana', 'waiting']);
  await eventually(() => assert.deepEqual([to('marta').length, to('luis').length], [2, 0]));
});

test('when an acknowledgement runs out, people are asked again', async () => {
  const id = await raise('expiry');
  const until = new Date(Date.now() + 3000).toISOString();
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, { until }));
  await eventually(() => assert.equal(to('marta').length, 2));
  assert.ok(Date.now() >= Date.parse(until));
  await platform.changeRoute('expiry', escalationAfter(1));
  await eventually(() => assert.equal(to('luis').length, 1));
});

test('a release restarts the escalation, and the end of the alert stops it', async () => {
  const id = await raise('release');
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  await untilEscalations(id, ['acknowledged by ana']);
  valueOf(await unacknowledgeAlert(platform.stores, ADMIN, id));
  await untilEscalations(id, ['acknowledged by ana', 'waiting']);
  await platform.tell('cleared', { rule: 'release' });
  await untilEscalations(id, ['acknowledged by ana', 'the alert had ended']);
  assert.equal(to('luis').length, 0);
});

test('in a storm the first alerts are sent at once, and the others in one email', async () => {
  for (let index = 0; index < 6; index += 1) {
    await platform.tell('raised', { subject: `door-${index}`, rule: 'doors', headline: `Door ${index} is open` });
  }
  // The route finds all six at once, so the window is not a race with the machine.
  await addRoute('doors', { storm: { after: 2, within_s: 3 } });
  await eventually(() => assert.equal(to('marta').length, 3));
  const counts = to('marta').map((mail) => new Set(partOf(mail, 'text/plain').match(/Door \d is open/g)).size);
  assert.deepEqual(counts.toSorted(), [1, 1, 4]);
});

test('a new route sends all-clears, and an existing one only when asked', async () => {
  const allClearOf = async (id: string) => valueOf(await findRoute(platform.stores, ADMIN, id)).all_clear;
  const { database } = platform.stores;
  await addRoute('fresh', { all_clear: undefined });
  await database.query(`INSERT INTO routes (id, definition) SELECT 'old', definition FROM routes WHERE id = 'fresh'`);
  await platform.changeRoute('old', { name: 'Old', all_clear: undefined });
  assert.deepEqual([await allClearOf('fresh'), await allClearOf('old')], [true, false]);
  const { alert_id: alert } = await platform.tell('raised', { rule: 'fresh' });
  await eventually(() => assert.equal(to('marta').length, 2));
  await platform.tell('cleared', { rule: 'fresh' });
  await eventually(async () => {
    const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, state: 'delivered', limit: 10 }));
    assert.deepEqual(items.map(({ route, alert: about }) => `${route} ${about?.kind}`).sort(), [
      'fresh cleared',
      'fresh raised',
      'old raised',
    ]);
  });
});

test('everybody learns how many were notified, and only operators of their zones learn who, or why not', async () => {
  const { database, redis } = platform.stores;
  await database.query(`INSERT INTO zones (id, name, area, registry_version, is_site)
    SELECT id, id, 'SRID=4326;MULTIPOLYGON EMPTY', 1, true FROM unnest(ARRAY['east', 'west']) id`);
  await platform.addPerson('root', { role: 'admin' });
  await platform.addPerson('emil', { zones: ['east'] });
  await platform.addPerson('wanda', { zones: ['west'] });
  await platform.addPerson('vera', { role: 'viewer' });
  await platform.addPerson('victor', { role: 'viewer' });
  await platform.addPerson('nomail', { zones: ['west'], email: null });
  await platform.addMailChannel(server.port, { id: 'pager', name: 'pager@example.org', to: ['pager@example.org'] });
  await addRoute('both', { to: { people: ['emil', 'wanda', 'vera', 'nomail'] }, ...escalationAfter(1) });
  await platform.addRoute({ id: 'west', rules: ['both'], zones: ['west'], channels: ['pager'] });
  const raised = await platform.tell('raised', { rule: 'both', zones: ['east', 'west'] });
  await platform.untilStored(raised);
  const origin = await platform.startApi();
  const signIn = async (handle: string) => {
    const { code } = valueOf(await createSignInLink(platform.accounts, ADMIN, handle));
    const body = JSON.stringify({ method: 'link', client: 'script', code });
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body };
    const session = (await (await fetch(`${origin}/v1/sessions`, request)).json()) as { access_token: string };
    const headers = { authorization: `Bearer ${session.access_token}` };
    const url = `${origin}/v1/alerts/${raised.alert_id}/notifications`;
    return async () => noticesSchema.parse(await (await fetch(url, { headers })).json());
  };
  const describe = async (load: Awaited<ReturnType<typeof signIn>>): Promise<string[]> =>
    (await load()).items
      .map(({ occasion, outcome, via, names, unnamed, reason }) =>
        [occasion, outcome, via, ...names, `+${unnamed.people}+${unnamed.channels}`, reason ?? []].flat().join(' '),
      )
      .sort();

  const admin = await signIn('root');
  await eventually(async () =>
    assert.deepEqual(await describe(admin), [
      'escalation delivered email luis +0+0',
      'start delivered email emil vera wanda pager@example.org +0+0',
      'start failed email nomail +0+0 the account has no confirmed email address: add one in Settings, Profile or People',
    ]),
  );
  assert.deepEqual(await describe(await signIn('emil')), [
    'escalation delivered email luis +0+0',
    'start delivered email emil vera +1+1',
    'start failed email +1+0',
  ]);
  const forViewer = ['escalation delivered email +1+0', 'start delivered email +3+1', 'start failed email +1+0'];
  assert.deepEqual(await describe(await signIn('victor')), forViewer);
  assert.deepEqual(await describe(await signIn('vera')), forViewer.with(1, 'start delivered email vera +2+1'));

  await database.query(
    `UPDATE deliveries SET wanted_at = wanted_at + interval '20 s', done_at = done_at + interval '20 s' WHERE channel_id = 'pager'`,
  );
  await database.query(
    `INSERT INTO deliveries (id, purpose, alert_id, channel_id, recipient, state, wanted_at)
     SELECT gen_random_uuid(), 'alert', $1, 'mail', 'subscriber:' || n, 'delivered', now() + n / 10 * interval '5 s'
     FROM generate_series(1, 100) n`,
    [raised.alert_id],
  );
  const rounds = (await admin()).items.filter(
    ({ occasion, outcome }) => occasion === 'start' && outcome === 'delivered',
  );
  assert.deepEqual(
    rounds.map(({ names, unnamed, repeat }) => [names.join(), unnamed.subscribers, repeat]).sort(),
    [
      ['', 100, false],
      ['emil,vera,wanda', 0, false],
      ['pager@example.org', 0, false],
    ],
    'what became due later is told apart, except for subscribers',
  );

  await database.query(`UPDATE alerts SET state = 'cleared', ended_at = now(), updated_at = now() - interval '2 days'`);
  assert.equal((await admin()).expired, undefined);
  await publishRetentionSettings(redis, { deliveries: 1 });
  assert.equal((await admin()).expired, true);
});
