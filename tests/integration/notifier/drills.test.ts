import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { newDrillSchema, newPublicDrillSchema } from '../../../contracts/operations/drills.ts';
import { newEmailSubscriptionSchema } from '../../../contracts/operations/subscriptions.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { listPublicDrills, planPublicDrill } from '../../../control/notifications/drills/public-drill-plan.ts';
import { endPublicDrill, startPublicDrill } from '../../../control/notifications/drills/public-drill.ts';
import { confirmDrillReceipt } from '../../../control/notifications/drills/receipts.ts';
import { findDrill } from '../../../control/notifications/drills/find-drills.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { toResidentAlert } from '../../../control/notifications/subscribers/public-alert.ts';
import { requestEmailSubscription } from '../../../control/notifications/subscribers/subscriptions.ts';
import { simulateEstimate } from '../../../core/residents/drill.ts';
import { readRunningDrill } from '../../../platform/redis/alert-log/public-drill.ts';
import { QUORUM_RULES, quorumOf, storeQuorums } from '../../../testbed/alerts/quorums.ts';
import { createAssociating } from '../../support/associating.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { PUEBLA_ZONE } from '../../support/earthquakes.ts';
import { eventually } from '../../support/eventually.ts';
import { FENCE } from '../../support/held.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { seededUuid } from '../../support/seeded.ts';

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
    name: 'Monthly drill',
    to: { people: ['marta', 'luis', 'rosa'] },
    channels: ['mail'],
    time_zone: 'UTC',
    at_night: true,
    ...more,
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

/** Next year's second Sunday in March, when Los Angeles changes to summer time, or a day near it. */
function clockChangeDate(daysLater = 0): string {
  const year = new Date().getUTCFullYear() + 1;
  const secondSunday = 14 - new Date(Date.UTC(year, 2, 14)).getUTCDay();
  return new Date(Date.UTC(year, 2, secondSunday + daysLater)).toISOString().slice(0, 10);
}

test('nobody is woken by an exercise unless somebody says so', async () => {
  const at = { at: `${clockChangeDate()}T03:19`, time_zone: 'America/Los_Angeles', at_night: false };
  const refused = await startDrill(platform.accounts, ADMIN, drill(at));
  assert.equal(refused.ok ? 'started' : refused.error.code, 'drill-at-night');
});

test('a drill comes at its time of day there, before and after the clocks are changed', async () => {
  const saturday = clockChangeDate(-1);
  const sunday = clockChangeDate();
  for (const [at, starts] of [
    [`${saturday}T10:19`, `${saturday}T18:19:00.000Z`],
    [`${sunday}T10:19`, `${sunday}T17:19:00.000Z`],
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

const PUEBLA = { lat: 19.05, lon: -98.2 };

/** A town with a siren route that opted in, a default route, and two subscribers of whom `keen` asked for drills. */
async function setUpTown(hooks: HookReceiver): Promise<void> {
  const { database } = platform.stores;
  await storeQuorums(database);
  await database.query(
    `INSERT INTO zones (id, name, area, registry_version) VALUES ('puebla', 'Puebla', ST_GeomFromGeoJSON($1), 1)`,
    [JSON.stringify(PUEBLA_ZONE)],
  );
  await database.query(`INSERT INTO places (id, name, position, registry_version) VALUES ('puebla', 'Puebla', $1, 1)`, [
    `POINT(${PUEBLA.lon} ${PUEBLA.lat})`,
  ]);
  for (const name of ['siren', 'log'])
    await platform.addChannel({ kind: 'webhook', name, url: `${hooks.url}/${name}` });
  const filters = { zones: ['puebla'], rules: ['earthquake'], kinds: ['quorum'], min_intensity: 6 };
  await platform.addRoute({ name: 'Siren', channels: ['siren'], status: ['Actual'], drills: true, ...filters });
  await platform.addRoute({ name: 'Log', channels: ['log'], status: ['Actual'], kinds: ['quorum'] });
  const area = { position: { type: 'Point', coordinates: [PUEBLA.lon, PUEBLA.lat] }, radius_km: 30, time_zone: 'UTC' };
  for (const more of [{ email: 'old@example.org' }, { email: 'keen@example.org', drills: true }])
    valueOf(
      await requestEmailSubscription(platform.accounts, newEmailSubscriptionSchema.parse({ ...area, ...more }), null),
    );
  await eventually(() => assert.deepEqual([subjectsFor('old').length, subjectsFor('keen').length], [1, 1]));
  await database.query('UPDATE subscribers SET confirmed_at = now()');
  await platform.changeRoute('log', { name: 'Default' });
  await platform.projectRegistry();
  await platform.untilDirectoryIsCurrent();
  server.mails.length = 0;
}

const subjectsFor = (name: string): readonly string[] =>
  server.mails
    .filter((mail) => mail.recipients.includes(`${name}@example.org`))
    .map((mail) => headerOf(mail, 'subject'));

test('a public drill reaches only those who opted in, and ends by itself, by hand or by a real earthquake', async () => {
  await using hooks = await new HookReceiver().start();
  await setUpTown(hooks);
  const { stores } = platform;
  const { publisher } = createAssociating({ reader: stores.redis, redis: stores.redis });
  const start = () => startPublicDrill(stores, ADMIN, { place: 'puebla', at_night: true });
  const expectPosts = async (...expected: readonly string[]) => {
    const seen = () =>
      hooks.posts.map(({ path, body }) => {
        const { type, data } = JSON.parse(String(body)) as {
          type: string;
          data: { drill?: true; alert: { wave: object | null } };
        };
        if (data.drill) assert.ok(data.alert.wave, 'a drill has no origin');
        return `${path} ${type}${data.drill === true ? ' drill' : ''}`;
      });
    await eventually(() => assert.deepEqual(seen().sort(), expected));
    hooks.posts.length = 0;
  };
  await using relay = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'relay', preset: 'shelly', url: relay.url });
  await platform.addRoute({ name: 'Relay', channels: ['relay'], status: ['Actual'], zones: ['puebla'] });
  const plan = valueOf(await planPublicDrill(stores, ADMIN, 'puebla'));
  assert.deepEqual([plan.email_subscribers, plan.routes.map(({ id }) => id).sort()], [1, ['relay', 'siren']]);

  const both = await Promise.all([start(), start()]);
  assert.deepEqual(both.map((each) => (each.ok ? 'started' : each.error.code)).sort(), ['drill-running', 'started']);
  await expectPosts('/siren alert.raised drill');
  await eventually(() => assert.equal(subjectsFor('keen').length, 1));
  await publisher.cancelOrphans(FENCE, QUORUM_RULES, new Set(), '0-0');
  await publisher.drill.pass(Date.now() + 30_000);
  assert.equal(valueOf(await listPublicDrills(stores, ADMIN)).items[0]?.state, 'running');
  await publisher.drill.pass(Date.now() + 240_000);
  await expectPosts('/siren alert.cleared drill');
  await eventually(() => assert.equal(subjectsFor('keen').length, 2));

  valueOf(await start());
  await expectPosts('/siren alert.raised drill');
  await eventually(() => assert.equal(subjectsFor('keen').length, 3));
  valueOf(await endPublicDrill(stores, ADMIN));
  await expectPosts('/siren alert.cancelled drill');
  await eventually(() => assert.match(subjectsFor('keen')[3] ?? '', /^DRILL: The practice is over/));

  valueOf(await start());
  await expectPosts('/siren alert.raised drill');
  await eventually(() => assert.equal(subjectsFor('keen').length, 5));
  await publisher.drill.pass(Date.now());
  const [rule] = QUORUM_RULES;
  const { position, evidence } = quorumOf('earthquake', 'real');
  assert.ok(rule && position && evidence);
  const real = { kind: 'raised', subject: 'real', severity: 'Severe', status: 'Actual' } as const;
  const transition = { ...real, atUs: Date.now() * 1000, position, zones: [], evidence };
  // Detection goes on updating an earthquake whose alert is not active, as after an operator's cancellation.
  const unpublished = { ...transition, kind: 'updated', subject: 'cancelled' } as const;
  await publisher.publish(FENCE, [{ rule, transition: unpublished }], `${Date.now()}-0`);
  assert.ok(await readRunningDrill(stores.redis), 'an update that nobody gets has ended the drill');
  await publisher.publish(FENCE, [{ rule, transition }], `${Date.now()}-0`);
  await expectPosts('/log alert.raised', '/siren alert.cancelled drill');
  const refused = await start();
  assert.equal(refused.ok ? 'started' : refused.error.code, 'earthquake-active');
  await eventually(async () => {
    const { items } = valueOf(await listPublicDrills(stores, ADMIN));
    assert.deepEqual(
      items.map(({ state }) => state),
      ['cancelled', 'cancelled', 'over'],
    );
  });
  assert.deepEqual(subjectsFor('old'), []);
  assert.equal(subjectsFor('keen').length, 5, 'no cancellation contradicts the real warning');
  for (const subject of subjectsFor('keen')) assert.match(subject, /drill/i);
});

test('a public drill does not start at night unless that is confirmed', async () => {
  const offset = ((new Date().getUTCHours() + 9) % 24) - 11;
  const timeZone = `Etc/GMT${offset < 0 ? '' : '+'}${offset}`;
  const refused = await startPublicDrill(platform.stores, ADMIN, {
    place: 'puebla',
    time_zone: timeZone,
    at_night: false,
  });
  assert.equal(refused.ok ? 'started' : refused.error.code, 'drill-at-night');
});

test('an exercise is played on the public page only, with the versions and timing of its recording', async () => {
  const { stores } = platform;
  const { database, redis } = stores;
  await redis.del(redisKeys.alertRecords);
  await using hooks = await new HookReceiver().start();
  await platform.addChannel({ kind: 'webhook', name: 'eager', url: hooks.url });
  await platform.addRoute({ name: 'Eager', channels: ['eager'], status: ['Exercise'], drills: true });
  const { publisher } = createAssociating({ reader: redis, redis });
  const play = (earthquake: object) =>
    startPublicDrill(stores, ADMIN, newPublicDrillSchema.parse({ place: 'puebla', at_night: true, earthquake }));
  const running = async () => (await readRunningDrill(redis)) ?? assert.fail('nothing is played');
  const switchPage = (mode: string) => redis.set(redisKeys.residentSettings, JSON.stringify({ mode }));
  await switchPage('off');
  assert.equal((await play({ magnitude: 7 })).ok, false);
  await switchPage('on');
  assert.equal((await play({ alert: seededUuid() })).ok, false);

  const { id: simulated } = valueOf(await play({ magnitude: 6, distance_km: 100, alert_after_s: 5 }));
  const first = await running();
  assert.equal(first.at_us - (first.evidence.origin?.time_us ?? 0), 5e6);
  const shown = toResidentAlert('on', first, undefined, []);
  assert.deepEqual([shown?.status, shown?.drill, shown?.wave?.depth_m], ['Exercise', false, 20_000]);
  assert.equal((await startPublicDrill(stores, ADMIN, { place: 'puebla', at_night: true })).ok, false);
  valueOf(await endPublicDrill(stores, ADMIN));
  await eventually(async () => {
    const [last] = valueOf(await listPublicDrills(stores, ADMIN)).items;
    assert.deepEqual([last?.id, last?.state, last?.exercise], [simulated, 'cancelled', true]);
  });
  const audit = await database.query(`SELECT FROM audit_entries WHERE action = 'drill.add' AND subject = $1`, [
    `alert:${simulated}`,
  ]);
  assert.equal(audit.rowCount, 1);

  // The stored alert becomes last year's earthquake, whose estimate grew after 20 s.
  const grown = simulateEstimate({ position: PUEBLA, magnitude: 7.2 }, 10_000, 0);
  await database.query(
    `UPDATE alert_transitions SET kind = CASE version WHEN 1 THEN 'raised' ELSE 'updated' END, actor = 'detection',
       decided_at = to_timestamp(CASE version WHEN 1 THEN 9 ELSE 29 END),
       evidence = CASE version WHEN 1 THEN jsonb_set(evidence, '{origin,time_us}', '0') ELSE $2 END
     WHERE alert_id = $1`,
    [simulated, { ...grown, rule_version: 1, readings: [] }],
  );
  const stateAfter = async (ms: number) => {
    await publisher.drill.pass(Date.now() + ms);
    const { version, evidence, at_us: startUs } = await running();
    return [version, evidence.shaking?.magnitude, startUs - (evidence.origin?.time_us ?? 0)];
  };
  valueOf(await play({ alert: simulated }));
  assert.deepEqual(await stateAfter(0), [1, 6, 9e6]);
  assert.deepEqual(await stateAfter(20_000), [2, 7.2, 9e6]);
  await createAssociating({ reader: redis, redis }).publisher.drill.pass(Date.now() + 20_000);
  assert.equal((await running()).version, 2, 'a second worker has repeated a version');
  await publisher.drill.pass(Date.now() + 900_000);
  assert.equal(await readRunningDrill(redis), undefined);

  valueOf(await play({ alert: simulated }));
  await publisher.drill.pass(Date.now());
  await publisher.drill.interrupt();
  await publisher.drill.pass(Date.now() + 20_000);
  assert.equal(await readRunningDrill(redis), undefined);

  const { id } = valueOf(await startPublicDrill(stores, ADMIN, { place: 'puebla', at_night: true }));
  await eventually(() =>
    assert.ok(
      hooks.posts.some(({ body }) => String(body).includes(id)),
      'no drill',
    ),
  );
  assert.equal(hooks.posts.length, 1, 'only the drill reaches a route');
});
