import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import type { SMTPServerOptions } from 'smtp-server';
import type { ReportSchedule } from '../../../contracts/api/report-schedules.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { releaseReferences } from '../../../control/fleet/erasure/release-references.ts';
import { loadChannels } from '../../../control/notifications/channels/stored-channel.ts';
import { queueDueReports } from '../../../control/notifications/reports/change-schedules.ts';
import { HealthMonitor } from '../../../control/system/health/monitor.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { createTopicLedger } from '../../../services/notifier/channels/fcm/topic-ledger.ts';
import { createChannelSenders } from '../../../services/notifier/channels/open-senders.ts';
import { loadNotifierConfig } from '../../../services/notifier/config.ts';
import { ReportMailer } from '../../../services/notifier/reports/report-mailer.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { MailServer, smtpReply } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openApiOnScene } from '../../support/running-api.ts';
import { runJobs } from '../../support/running-jobs.ts';
import { COLD_STORE, usOf } from '../../support/scenes/cold-store.ts';

const RECIPIENTS = ['ana@example.org', 'ben@example.org'];
const { signal } = new AbortController();

/** A weekly schedule in Madrid, with the parts of the jobs service and the notifier that serve it. */
async function openSchedule(fields: object = {}, serverOptions: SMTPServerOptions = {}) {
  const api = await openApiOnScene(COLD_STORE);
  const server = await new MailServer(serverOptions).start();
  const resources = new ResourceStack(createLogger('notifier', 'silent'));
  const stores = { ...api.accounts, redis: api.stores.redis };
  const { database } = stores;
  const root = await api.signInAs({ handle: 'root', role: 'admin' });
  const author = await api.signInAs({ handle: 'author', role: 'admin' });
  const ask = async (
    method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
    path: string,
    body?: object,
    token = root,
  ) => {
    const reply = await api.ask(method, path, { token, body });
    assert.ok(reply.status < 300, JSON.stringify(reply.body));
    return reply.body;
  };
  const smtp = { host: '127.0.0.1', port: server.port, security: 'none', from: 'telltale@example.org' };
  await ask('POST', '/v1/channels', { kind: 'email', name: 'Mail', ...smtp });
  const schedule = { period: 'weekly', time_zone: 'Europe/Madrid', channel: 'mail', recipients: RECIPIENTS, ...fields };
  const { id } = await ask('POST', '/v1/report-schedules', schedule, author);
  const config = loadNotifierConfig({
    REDIS_URL: api.stores.server.url,
    DATABASE_URL: api.stores.databaseUrl,
    TELLTALE_API_KEY_RING: api.keyRing,
  });
  const options = {
    config,
    resources,
    publicUrl: api.url,
    topicLedger: createTopicLedger(stores.redis),
    onPushTargetGone: () => undefined,
  };
  return {
    api,
    server,
    database,
    ask,
    stores,
    options,
    path: `/v1/report-schedules/${String(id)}`,
    /** Two jobs services start at this time, after Telltale has been off since the week of 20 October 2025. */
    catchUp: async (now = '2025-10-27T05:00:00Z') => {
      await database.query(
        `UPDATE report_schedules SET next_from = '2025-10-20', due_at = '2025-10-27T05:00:00Z' WHERE next_from > '2026-01-01'`,
      );
      await database.query('UPDATE report_schedules SET due_at = least(due_at, $1) WHERE resumes_at IS NOT NULL', [
        now,
      ]);
      const clock = mock.method(Date, 'now', () => Date.parse(now));
      await Promise.all([queueDueReports(stores, signal), queueDueReports(stores, signal)]).finally(() =>
        clock.mock.restore(),
      );
    },
    edit: (changes: object, token = root) =>
      ask('PUT', `/v1/report-schedules/${String(id)}`, { ...schedule, ...changes }, token),
    build: () => queueDueReports(stores, signal),
    /** A pass of a notifier that has just started. */
    send: () => new ReportMailer(stores, createChannelSenders(options).reportSender, api.url).pass(signal),
    skipWaits: () => database.query('UPDATE report_emails SET due_at = now() WHERE due_at IS NOT NULL'),
    read: async () => ((await ask('GET', '/v1/report-schedules'))['items'] as ReportSchedule[])[0]!,
    findings: async () =>
      (await new HealthMonitor(stores).report({ role: 'admin', zones: null })).findings.filter(
        ({ code }) => code === 'report-unsent',
      ),
    [Symbol.asyncDispose]: async () => {
      await resources.close();
      await server[Symbol.asyncDispose]();
      await api[Symbol.asyncDispose]();
    },
  };
}

const received = ({ mails }: MailServer): string[] =>
  mails.map((mail) => `${headerOf(mail, 'subject').slice(-24)} ${mail.recipients.join()}`).sort();

test('two processes send each missed week once, and a new schedule sends nothing', async () => {
  await using site = await openSchedule();
  await site.build();
  await site.send();
  assert.deepEqual(received(site.server), []);

  // The second week is due at 06:00 in Madrid.
  for (const [now, count] of [
    ['2025-11-03T04:59:00Z', 2],
    ['2025-11-10T05:00:00Z', 6],
    ['2025-11-10T05:01:00Z', 6],
  ] as const) {
    await site.catchUp(now);
    await Promise.all([site.send(), site.send()]);
    assert.equal(site.server.mails.length, count);
  }
  assert.deepEqual(
    received(site.server),
    ['2025-10-20 to 2025-10-26', '2025-10-27 to 2025-11-02', '2025-11-03 to 2025-11-09'].flatMap((week) =>
      RECIPIENTS.map((address) => `${week} ${address}`),
    ),
  );
  assert.equal(new Set(site.server.ids).size, 6);
  const { next_at: next, last_sent_at: last, waiting } = await site.read();
  assert.deepEqual([next, typeof last, waiting], ['2025-11-17T05:00:00.000Z', 'string', 0]);

  // The last reading of the 25-hour Sunday is the minimum.
  const first = site.server.mails.find((mail) => headerOf(mail, 'subject').endsWith('10-26'))!;
  const text = partOf(first, 'text/plain').replaceAll('\r', '');
  assert.match(text, /^2025-10-20 to 2025-10-26 \(Europe\/Madrid\)$/m);
  assert.match(text, /records\?devices=fridge-2%2Cfridge-1&from=2025-10-20&to=2025-10-26&time_zone=Europe%2FMadrid/);
  assert.match(
    text,
    /▲ Cámara 1: temperature\nLimits: at most 8 °C\nReadings: 294\nMinimum: -1.5 °C\nMaximum: 11.25 °C\n/,
  );
  assert.match(
    text,
    /Time out of range: ▲ 30 min\nExcursions: ▲ 1\n24-hour MKT, excursion of 2025-10-26 11:00: 4.15 °C\nData gaps: 0\nCalibration: None recorded for this period/,
  );
  assert.match(text, /^=Freezer; "two"\nReadings: Not in service in this period\n\n/m);
  assert.match(partOf(first, 'text/html'), /=Freezer; &quot;two&quot;/);
});

test('the email has the display unit', async () => {
  await using site = await openSchedule();
  await site.ask('PATCH', '/v1/devices/fridge-1/metrics/temperature', { display_unit: 'degF' });
  await site.catchUp();
  await site.send();
  assert.match(
    partOf(site.server.mails[0]!, 'text/plain'),
    /Limits: at most 46.4 °F\s+Readings: 294\s+Minimum: 29.3 °F\s+Maximum: 52.25 °F.*11:00: 39.5 °F/s,
  );
});

test('the email opens with the sites, and counts a merged metric for its target', async () => {
  await using site = await openSchedule();
  const timesUs = evenTimes(usOf('2025-10-24T20:00:00Z'), 12, 600e6);
  const metrics = { temprature: () => 12, water: (_: number, index: number) => 50 + index };
  const pack = rowPack({ device: 'fridge-1', timesUs, metrics });
  await new ReadingsStore(site.database, 1).store([{ ...pack, units: ['Cel', 'm3'] }]);
  await site.ask('PATCH', '/v1/devices/fridge-1/metrics/temprature', { merged_into: 'temperature' });
  await site.database.query(
    `UPDATE alert_transitions SET evidence = replace(evidence::text, 'temperature', 'temprature')::jsonb;
     UPDATE alerts SET excursion = NULL`,
  );
  await site.catchUp();
  await site.send();
  const text = partOf(site.server.mails[0]!, 'text/plain').replaceAll('\r', '');
  assert.match(
    text,
    /^Kitchen \(1 device\)\nIncidents: 1\nTime out of range: 2 h 30 min\nUptime: Not measured\nCámara 1: at least 11\sm³$/m,
  );
  assert.deepEqual(text.match(/Cámara 1: temp.*/g), ['Cámara 1: temperature']);
  assert.match(text, /: temprature\n.*Readings: 306\n.*Maximum: 12 °C.*range: ▲ 2 h 30 min\nExcursions: ▲ 1\n/s);
  assert.match(text, /^Consumption \(water\): 11\sm³$/m);
  assert.doesNotMatch(text, /Other alerts/);
});

test('a summary that an earlier release stored is sent without the sites', async () => {
  await using site = await openSchedule();
  await site.catchUp();
  await site.database.query(`UPDATE report_emails SET summary = summary::jsonb - 'bySite'`);
  await site.send();
  const text = partOf(site.server.mails[0]!, 'text/plain');
  assert.match(text, /Cámara 1: temperature/);
  assert.doesNotMatch(text, /Incidents/);
});

test('a report gives no MKT for a device that is no cold store', async () => {
  await using site = await openSchedule();
  await site.database.query(`UPDATE rules SET definition = definition || '{"limit": 30, "clear_limit": 30}'`);
  await site.catchUp();
  await site.send();
  const text = partOf(site.server.mails[0]!, 'text/plain');
  assert.match(text, /Limits: at most 30 °C/);
  assert.doesNotMatch(text, /MKT/);
});

test('the email gives the time for which a device was exempt', async () => {
  await using site = await openSchedule();
  await site.database.query(
    `UPDATE rules SET created_at = '2025-10-26T12:00Z', definition = definition || '{"status": "Actual", "exempt": true, "limit_for": "device", "scope": {"metrics": ["temperature"], "devices": ["fridge-1"]}}'`,
  );
  await site.catchUp();
  await site.send();
  assert.match(partOf(site.server.mails[0]!, 'text/plain'), /Limits: None\s+Exempt from limits: ▲ 11 h\s/);
});

test('an erased device leaves its schedule, and the email lists it with its reason as text', async () => {
  await using site = await openSchedule({ devices: ['fridge-1', 'fridge-2'] });
  const alone = { period: 'weekly', time_zone: 'UTC', channel: 'mail', recipients: RECIPIENTS, devices: ['fridge-1'] };
  await site.ask('POST', '/v1/report-schedules', alone);
  await site.database.query('DELETE FROM calibrations');
  // No projector runs here, so nothing should wait for one.
  await site.stores.redis.set(redisKeys.registryVersion, 1e6);
  await site.ask('POST', '/v1/devices/fridge-1/erasure', { reason: '<b>Test</b> unit' });
  await inTransaction(site.database, (client) => releaseReferences(client, 'fridge-1', '1'));
  assert.deepEqual((await site.database.query('SELECT devices FROM report_schedules')).rows, [
    { devices: ['fridge-2'] },
  ]);
  await site.catchUp();
  await site.send();
  const [mail] = site.server.mails;
  const text = partOf(mail!, 'text/plain').replaceAll('\r', '');
  assert.match(text, /Erased devices, whose data is not included: 1\./);
  assert.match(
    text,
    /Erased device: Cámara 1.*\nLast site: Kitchen\nIn service: .*\nErased by: root, .*\nReason: <b>Test<\/b> unit\nAlerts deleted with it: 1/,
  );
  assert.match(partOf(mail!, 'text/html'), /&lt;b&gt;Test&lt;\/b&gt; unit/);
});

test('a site whose only device is erased gets an email that says so', async () => {
  await using site = await openSchedule();
  await insertSite(site.database, 'kitchen', 'Kitchen');
  await site.edit({ sites: ['kitchen'] });
  await site.stores.redis.set(redisKeys.registryVersion, 1e6);
  await site.ask('POST', '/v1/devices/fridge-1/erasure', { reason: 'Test' });
  await site.database.query(`UPDATE devices SET site = NULL WHERE id = 'fridge-1'`);
  await site.catchUp();
  await site.send();
  const text = partOf(site.server.mails[0] ?? assert.fail('no email'), 'text/plain');
  assert.match(text, /^Erased devices, whose data.*zone=kitchen.*Erased device: Cámara 1 \(fridge-1\)/ms);
});

test('the email lists a void with what it hides, and its reason as text', async () => {
  await using site = await openSchedule();
  const bounds = { from: '2025-10-26T10:00:00Z', to: '2025-10-26T10:30:00Z' };
  await site.ask('POST', '/v1/devices/fridge-1/voids', { metric: 'temperature', ...bounds, reason: '<b>Test</b>' });
  await site.catchUp();
  await site.send();
  const mail = site.server.mails[0] ?? assert.fail('no email');
  const text = partOf(mail, 'text/plain');
  assert.match(text, /Maximum: 4 °C.*Excursions: ▲ 1/s);
  const hidden = '▲ 3 (8.5 °C to 11.25 °C, out of range for 30 min). Deleted by root: <b>Test</b>';
  assert.ok(text.includes(`Deleted readings, 2025-10-26 11:00 to 2025-10-26 11:30: ${hidden}`), text);
  assert.match(partOf(mail, 'text/html'), /&lt;b&gt;Test/);
});

test('a failure is visible and retried for that recipient alone, unless it is permanent', async () => {
  let isDown = true;
  await using site = await openSchedule(
    { recipients: [...RECIPIENTS, 'gone@example.org'] },
    {
      onConnect: (_session, done) => done(isDown ? smtpReply('421 Shutting down') : undefined),
      onRcptTo: ({ address }, _session, done) =>
        done(address.startsWith('gone') ? smtpReply('550 5.1.1 No such user') : undefined),
    },
  );
  await site.catchUp();
  await site.database.query(`UPDATE report_schedules SET due_at = now() + interval '1 day'`);
  await site.send();
  assert.match(JSON.stringify(await site.findings()), /"warning".+rejects the connection/);

  isDown = false;
  site.server.replies.push('refuse');
  for (const expected of [['ben@example.org'], RECIPIENTS, RECIPIENTS]) {
    await site.skipWaits();
    await site.send();
    assert.deepEqual(site.server.mails.flatMap(({ recipients }) => recipients).sort(), expected);
  }
  const { failure, waiting } = await site.read();
  assert.match(`${waiting} ${failure}`, /^0 recipient 3 of 3: .+ No such user/);
  await site.ask('DELETE', site.path);
  assert.deepEqual(await site.findings(), []);
});

test('an email whose result was never recorded is repeated after its claim, with the same Message-ID', async () => {
  await using site = await openSchedule({ recipients: [RECIPIENTS[0]] });
  await site.catchUp();
  await site.database.query('ALTER TABLE report_schedules ADD CONSTRAINT crash CHECK (last_sent_at IS NULL)');
  await assert.rejects(site.send(), /crash/);
  await site.database.query('ALTER TABLE report_schedules DROP CONSTRAINT crash');
  await site.send();
  assert.equal(site.server.mails.length, 1);
  await site.skipWaits();
  await site.send();
  assert.deepEqual([site.server.ids.length, new Set(site.server.ids).size], [2, 1]);
});

test('nothing is built or sent while the author has no access, and nothing is lost', async () => {
  await using site = await openSchedule({ devices: ['fridge-1'], language: 'es' });
  await site.catchUp();
  for (const [change, reason] of [
    [{ zones: [] }, /fridge-1/],
    [{ zones: null, role: 'viewer' }, /operator:author, is no longer an admin/],
  ] as const) {
    await site.ask('PATCH', '/v1/accounts/author', change);
    await site.skipWaits();
    await site.send();
    assert.match(String((await site.read()).failure), reason);
  }
  await assert.rejects(site.ask('POST', `${site.path}/emails`), /no longer an admin/);
  await site.build();
  assert.deepEqual([site.server.mails.length, (await site.read()).waiting], [0, 2]);

  await site.ask('PATCH', '/v1/accounts/author', { role: 'admin' });
  await site.database.query(`UPDATE report_schedules SET due_at = '2025-11-03T05:00:00Z'`);
  await site.catchUp('2025-11-03T05:00:00Z');
  await site.skipWaits();
  await site.send();
  assert.equal(site.server.mails.length, 4);
  assert.match(partOf(site.server.mails[0]!, 'text/plain'), /Máximo: 11,25 °C/);
});

test('after edits of frequency and time zone, each report starts where the last one ended', async () => {
  await using site = await openSchedule({ recipients: [RECIPIENTS[0]] });
  await site.catchUp();
  // Changing the frequency and changing it back repeats nothing.
  for (const period of ['monthly', 'weekly', 'monthly']) await site.edit({ period });
  assert.equal((await site.read()).failure, null, 'a period that an edit makes due is not overdue');
  await site.catchUp('2025-11-01T05:00:00Z');
  await site.edit({ period: 'weekly' });
  await site.catchUp('2025-11-03T05:00:00Z');
  // Madrid's week ended at 17:00 on Sunday in Mexico City.
  await site.edit({ time_zone: 'America/Mexico_City' });
  await site.catchUp('2025-11-17T12:00:00Z');
  await site.send();
  const sent = site.server.mails.map((mail) => {
    const [period] = /^2025.+ to .+\)/m.exec(partOf(mail, 'text/plain')) ?? [];
    return `${period} ${headerOf(mail, 'subject').split(' ')[0]}`;
  });
  assert.deepEqual(sent.sort(), [
    '2025-10-20 to 2025-10-26 (Europe/Madrid) Weekly',
    '2025-10-27 to 2025-10-31 (Europe/Madrid) Monthly',
    '2025-11-01 to 2025-11-02 (Europe/Madrid) Weekly',
    '2025-11-02 to 2025-11-09 (America/Mexico_City) Weekly',
    '2025-11-10 to 2025-11-16 (America/Mexico_City) Weekly',
  ]);
});

test('waiting emails follow their recipients through an edit, whose author takes the schedule over', async () => {
  await using site = await openSchedule({ recipients: ['old@example.org', ...RECIPIENTS] });
  await site.catchUp();
  await site.database.query(`UPDATE report_emails SET failure = 'recipient 3 of 3: full' WHERE recipient = 2`);
  await site.ask('PATCH', '/v1/accounts/author', { role: 'viewer' });
  const edited = await site.edit({
    recipients: [RECIPIENTS[1], 'new@example.org', 'other@example.org', RECIPIENTS[0]],
  });
  assert.deepEqual(
    [edited['created_by'], edited['waiting'], edited['failure'], 'sealed' in edited],
    ['operator:root', 2, 'recipient 1 of 4: full', false],
  );
  await site.send();
  assert.deepEqual(site.server.mails.flatMap(({ recipients }) => recipients).sort(), RECIPIENTS);
  const { rows } = await site.database.query(`SELECT 1 FROM audit_entries WHERE action = 'report-schedule.change'`);
  assert.equal(rows.length, 1);
});

test('an edit by an admin of all zones does not widen the zones of a schedule', async () => {
  await using site = await openSchedule();
  await site.database.query(`UPDATE report_schedules SET zones = '{elsewhere}'`);
  await assert.rejects(site.edit({ devices: ['fridge-1'] }), /fridge-1/);
});

test('a schedule with a site reports only on it, and blocks a rollback', async () => {
  await using site = await openSchedule();
  const { database } = site;
  await insertSite(database, 'kitchen', 'Kitchen');
  await assert.rejects(site.edit({ sites: ['cellar'] }), /sites must be the id of a site/);

  await site.edit({ sites: ['kitchen'] });
  // A program of an earlier release does not know the field.
  await site.edit({ recipients: ['ana@example.org'] });
  await site.ask('POST', `${site.path}/emails`);
  await site.send();
  const mail = site.server.mails[0] ?? assert.fail('no email');
  assert.match(partOf(mail, 'text/plain'), /^Site: Kitchen\s.*zone=kitchen&/ms);
  assert.doesNotMatch(partOf(mail, 'text/plain'), /Freezer/);
  assert.match(new Map(mail.headers).get('subject') ?? '', /report: Kitchen, /);

  const blockers = async () =>
    (await planRollbackTo('0.6.0', database)).blockers
      .map(({ object }) => object)
      .filter((each) => each.includes('schedule'));
  assert.deepEqual(await blockers(), ['the report schedule for kitchen']);
  await site.edit({ sites: [] });
  assert.deepEqual(await blockers(), []);
});

test('a report that was built before an edit is built again', async () => {
  // Early on a Monday, last week's report is not due yet, so the schedule is in a zone where it is daytime now.
  const daytimeZones = ['Asia/Tokyo', 'Europe/London', 'America/Chicago'];
  await using site = await openSchedule({ time_zone: daytimeZones[Math.floor(new Date().getUTCHours() / 8)] });
  const connect = site.database.connect.bind(site.database);
  // The build's first transaction is the one that queues its emails.
  let edit: Promise<unknown> | undefined;
  const database = Object.assign(Object.create(site.database) as typeof site.database, {
    query: site.database.query.bind(site.database),
    connect: () => (edit ??= site.edit({ recipients: ['new@example.org'] })).then(() => connect()),
  });
  await site.database.query('UPDATE report_schedules SET next_from = next_from - 7, due_at = now()');
  await queueDueReports({ ...site.stores, database }, signal);
  await site.build();
  await site.send();
  assert.deepEqual(
    [site.server.mails.flatMap(({ recipients }) => recipients), (await site.read()).waiting],
    [['new@example.org'], 0],
  );
});

test('the jobs service builds a due report, and one that hangs does not hold up other email', async () => {
  await using site = await openSchedule({ recipients: [RECIPIENTS[0]] });
  await site.ask('PATCH', '/v1/channels/mail', { concurrency: 1 });
  await site.database.query('UPDATE report_schedules SET next_from = next_from - 7, due_at = now()');
  await using _jobs = await runJobs(site.api);
  await eventually(async () => assert.equal((await site.read()).waiting, 1));

  const senders = createChannelSenders(site.options);
  site.server.replies.push('never');
  const hanging = new ReportMailer(site.stores, senders.reportSender, site.api.url).pass(signal);
  await eventually(() => assert.equal(site.server.mails.length, 1));
  const [channel] = await loadChannels(site.database, site.stores.keyRing);
  const sent = await senders.send(channel!, {
    id: 'other',
    purpose: 'test',
    dueMs: 0,
    language: 'en',
    timeZone: 'UTC',
    routeName: null,
    email: 'ben@example.org',
    pushTargets: [],
    contents: [],
    notice: { title: 'Test', text: 'Test' },
  });
  // Had it waited for the report's connection, the report would have failed by now.
  assert.deepEqual([sent.ok, (await site.read()).failure], [true, null]);
  await site.server[Symbol.asyncDispose]();
  await hanging;
});
