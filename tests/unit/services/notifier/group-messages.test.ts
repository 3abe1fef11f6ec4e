import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OutageFacts, RecurrenceFacts } from '../../../../core/notifications/group-facts.ts';
import type { TrackedAlert } from '../../../../core/notifications/tracked-alert.ts';
import { MINUTE_MS } from '../../../../core/time/units.ts';
import { toShortMessageText, withTick } from '../../../../services/notifier/channels/message-text.ts';
import { ntfyPreset } from '../../../../services/notifier/channels/presets/ntfy.ts';
import { buildWebPushPayload } from '../../../../services/notifier/channels/push-body.ts';
import { renderSms } from '../../../../services/notifier/channels/sms-text.ts';
import { PROVIDERS } from '../../../support/channels/providers.ts';
import { channelOf } from '../../../support/channels/senders.ts';
import { compose, track, type Setting } from '../../../support/composed-alert.ts';
import { FIXED_NOW_MS, useFixedDate } from '../../../support/fixed-date.ts';
import { differenceRule, formulaChange } from '../../../support/formula-alerts.ts';
import { RecordingSenders } from '../../../support/messages/recording-senders.ts';

useFixedDate();

const minutesAgo = (minutes: number): number => FIXED_NOW_MS - minutes * MINUTE_MS;
const named = (...names: string[]) => ({ names, count: names.length });

const COMMON = { id: 'mains', version: 1, severity: 'Minor', headline: 'Low voltage', scope: { metrics: ['v'] } };
const LIMIT = { ...COMMON, kind: 'threshold', when: 'below', limit: 207, clear_limit: 210 };
const SWITCH = { ...LIMIT, when: 'above', limit: 0.5, clear_limit: 0.5 };
const SILENCE = { ...COMMON, kind: 'absence', absent_s: 90, cap: { instruction: 'Change the battery.' } };

function reading(value: number, { metric = 'v', limit = 207, agoS = 0, more = {} } = {}) {
  const readings = [{ device: 'meter', metric, time_us: (FIXED_NOW_MS - agoS * 1000) * 1000, value }];
  return { agoS, evidence: { rule_version: 1, limit, readings, ...more } };
}

const SILENT = {
  rule_kind: 'absence',
  headline: 'Sensor silent',
  severity: 'Severe',
  ...reading(1, { limit: 90, more: { measure: 90, offline_since_us: 1e15 } }),
} as const;
const switchedOn = (metric: string) => reading(1, { metric, limit: 0.5 });
const crossing = () => track(reading(205.2, { agoS: 300 }));
const endedCrossing = () => track(reading(205.2, { agoS: 300 }), { ...reading(230), kind: 'cleared' });

const OUTAGE: OutageFacts = {
  kind: 'outage',
  id: 'o1',
  cause: 'site',
  subject: { id: 'north', name: 'North' },
  beganMs: minutesAgo(53),
  total: 30,
  back: 0,
  silent: { names: ['Freezer 1', 'Freezer 2', 'Vaccine fridge', 'Store'], count: 30 },
  notDue: { ...named(), byMs: 0 },
  unwatched: named(),
};
const OVER: OutageFacts = {
  ...OUTAGE,
  recoveredMs: minutesAgo(5),
  endedMs: FIXED_NOW_MS,
  back: 26,
  silent: named('Freezer 2'),
  notDue: { ...named('Tank', 'Soil'), byMs: minutesAgo(-55) },
  unwatched: named('Shed'),
};
const RECURRENCE: RecurrenceFacts = {
  kind: 'recurrence',
  id: 'r1',
  crossings: 3,
  beganMs: minutesAgo(40),
  windowMs: 30 * MINUTE_MS,
};
const SETTLED: RecurrenceFacts = { ...RECURRENCE, crossings: 17, endedMs: minutesAgo(30) };

const ROUTE = { all_clear: true, acknowledge_by_link: true };
const NTFY = { kind: 'webhook', preset: 'ntfy', url: 'https://ntfy.example.org/topic' };

const composeFor = (alert: TrackedAlert, setting: Setting) =>
  compose(alert, { rule: LIMIT, configuration: NTFY, route: ROUTE, ...setting });

async function phone(alert: TrackedAlert, setting: Setting): Promise<readonly string[]> {
  const { title, text } = withTick(toShortMessageText((await composeFor(alert, setting)).message));
  return `${title}\n${text}`.split('\n');
}

async function ntfy(alert: TrackedAlert, setting: Setting) {
  const { message } = await composeFor(alert, setting);
  return JSON.parse(ntfyPreset.write(message, new URL(NTFY.url))) as {
    title: string;
    priority: number;
    tags: string[];
    click: string;
    actions?: { label: string; url: string; body?: string }[];
  };
}

/** What leaves the process through a real sender. */
async function sendBy(channel: object, alert: TrackedAlert, setting: Setting) {
  using senders = new RecordingSenders();
  await senders.send(channelOf(channel), (await composeFor(alert, setting)).message);
  return senders.messages;
}

const MAIL = { kind: 'email', host: 'mail.example.org', from: 'alerts@example.org', to: ['ana@example.org'] };
const PUSHOVER = PROVIDERS.pushover.channel('https://pushover.example.org');

const outage = (changes: Partial<OutageFacts>, setting: Setting = {}) =>
  phone(track(SILENT), { rule: SILENCE, group: { ...OUTAGE, ...changes }, ...setting });

test('an outage reads the same whatever state its alert is in, and shows nothing of that alert', async () => {
  const carriers = [track(SILENT), track(SILENT, { acknowledged_by: 'ana' }), track(SILENT, { kind: 'cancelled' })];
  for (const carrier of carriers) {
    assert.deepEqual(await phone(carrier, { rule: SILENCE, group: OUTAGE }), [
      'North: 30 devices offline since 11:07 UTC',
      'Several devices at this site went offline together. Check its power and network. Not watched: Freezer 1, Freezer 2, Vaccine fridge and 27 more.',
      'Severity: Severe.',
    ]);
    assert.deepEqual(await phone(carrier, { rule: SILENCE, group: OVER, reason: 'resolved' }), [
      '✅ North: 26 of 30 back after 48 min',
      'Still offline: Freezer 2. Not due yet: Tank, Soil (by 12:55 UTC). In maintenance or no longer monitored: Shed. The outage began at 11:07 UTC.',
    ]);
    for (const group of [OUTAGE, OVER]) {
      const { mail } = await composeFor(carrier, { rule: SILENCE, group });
      assert.doesNotMatch(JSON.stringify(mail), /Mains meter|Sensor silent|battery|Acknowledged/);
    }
  }
});

test('an outage names its cause and what to check, until the cause is gone', async () => {
  const barn = { id: 'barn', name: 'barn' };
  const text = async (changes: Partial<OutageFacts>) => (await outage(changes)).join('\n');
  assert.match(await text({ cause: 'gateway', subject: barn }), /^Gateway barn: 30 .+\nGateway barn is offline.+power/);
  assert.match(await text({ cause: 'broker', subject: barn }), /^Broker of gateway barn: .+\n.+the broker is running/);
  assert.match(await text({ cause: 'network', subject: null }), /^Sensor network: .+\n.+the server’s connection/);
  assert.deepEqual((await outage({ recoveredMs: minutesAgo(2), back: 29, silent: named('Tank') })).slice(0, 2), [
    'North: 1 of 30 devices offline since 11:07 UTC',
    'The connection has been back since 11:58 UTC. 29 of 30 back. Not watched: Tank.',
  ]);
});

test('an outage is worded for one device, in Spanish and in the time zone of the route', async () => {
  const one = { total: 1, silent: named('Tank') };
  assert.equal((await outage(one))[0], 'North: 1 device offline since 11:07 UTC');
  const back = { ...one, back: 1, silent: named(), endedMs: FIXED_NOW_MS };
  assert.equal((await outage(back, { reason: 'resolved' }))[0], '✅ North: device back after 53 min');
  const route = { ...ROUTE, language: 'es', time_zone: 'Europe/Madrid' } as const;
  assert.equal((await outage(one, { route }))[0], 'North: 1 dispositivo sin conexión desde las 12:07 CET');
  assert.equal((await outage(OVER, { route, reason: 'resolved' }))[0], '✅ North: 26 de 30 de vuelta tras 48 min');
});

test('the end of an outage has no tick if nothing came back, and says so if the start was missed', async () => {
  const none = await outage({ endedMs: FIXED_NOW_MS, total: 1, silent: named('Tank') }, { reason: 'resolved' });
  assert.deepEqual(none.slice(0, 2), [
    'Recovery not confirmed: North: 0 of 1 back after 53 min',
    'This is not an all-clear.',
  ]);
  assert.equal((await outage(OVER, { reason: 'missed' }))[0], '✅ Already resolved: North: 26 of 30 back after 48 min');
});

test("priority, icon, button, banner, prefix, purpose and tag follow the group's state", async () => {
  const ended = track(SILENT, { kind: 'cleared' });
  const reminder = { rule: SILENCE, group: OUTAGE, reason: 'reminder' } as const;
  const open = await ntfy(ended, reminder);
  assert.deepEqual(
    [open.priority, open.tags, open.actions?.map(({ label }) => label)],
    [5, ['warning'], ['Acknowledge']],
  );
  assert.match(open.click, /\/alerts\/a1#acknowledge=outage_o1~/);
  const { message, mail } = await composeFor(ended, reminder);
  assert.equal(message.purpose, 'reminder');
  assert.equal(mail.subject, 'Reminder: North: 30 devices offline since 11:07 UTC, severe');
  assert.match(mail.html, /Severe[^]+began at 11:07 UTC/);
  assert.equal(buildWebPushPayload(message).tag, 'o1');

  const resent = { ...reminder, group: OVER };
  const over = await ntfy(track(SILENT), resent);
  assert.deepEqual([over.priority, over.tags, over.actions], [2, ['white_check_mark'], undefined]);
  const end = await composeFor(track(SILENT), resent);
  assert.equal(end.message.purpose, 'alert');
  assert.equal(end.mail.subject, 'Resolved: North: 26 of 30 back after 48 min');
  assert.equal(buildWebPushPayload(end.message).tag, 'o1');
});

test("Pushover rings under the group's id, and the group's end cancels that", async () => {
  const [start, ...rest] = await sendBy(PUSHOVER, track(SILENT, { kind: 'cleared' }), { group: OUTAGE });
  assert.match(String(start?.content['body']), /priority=2&.+&tags=o1%2C/);
  assert.deepEqual(rest, []);
  const [cancel] = await sendBy(PUSHOVER, track(SILENT), { group: OVER, reason: 'resolved' });
  assert.match(cancel?.to ?? '', /cancel_by_tag\/o1\.json$/);
});

test("a group's message waits for no readings, and recipients of one job each get their own group", async () => {
  const refuse = () => assert.fail('stored readings were requested');
  const lookup = { find: refuse, findResult: refuse, findLastValues: refuse };
  const { composer, planned, channel } = await composeFor(track(SILENT), { group: OUTAGE, lookup });
  const titleOf = (group: OutageFacts | undefined) => {
    const items = planned.items.map((item) => ({ ...item, group }));
    return composer.compose({ ...planned, items }, channel).contents[0]?.title ?? '';
  };
  assert.match(titleOf({ ...OUTAGE, total: 1, silent: named('Tank') }), /^North: 1 device /);
  assert.match(titleOf(undefined), /: offline since/);
});

test('a recurrence gives the limit, the count and the value, also between two crossings', async () => {
  const rule = { ...LIMIT, cap: { instruction: 'Start the generator.' } };
  for (const carrier of [crossing(), endedCrossing()]) {
    assert.deepEqual(await phone(carrier, { rule, group: RECURRENCE }), [
      'Mains meter keeps crossing 207 V',
      'Crossed 3 times since 11:20 UTC. Last time: 205.2 V at 11:55 UTC.',
      'Start the generator.',
      'You will not get a message each time. The all-clear comes after 30 min without a repeat.',
      'Alert: Low voltage (minor).',
    ]);
  }
  assert.deepEqual(await phone(endedCrossing(), { rule, group: SETTLED, reason: 'resolved' }), [
    '✅ Mains meter: back to normal',
    'Crossed 17 times; back since 11:30 UTC. It began at 11:20 UTC.',
    'Resolved: Low voltage (minor).',
  ]);
  const spanish = await composeFor(crossing(), { rule, group: RECURRENCE, route: { ...ROUTE, language: 'es' } });
  assert.match(renderSms(spanish.message), /^Mains meter cruza 207 V una y otra vez\n.+\nStart the generator\.\n/);
});

test('a recurrence promises no all-clear that the route does not send, and gives none for another end', async () => {
  assert.doesNotMatch((await phone(crossing(), { group: RECURRENCE, route: {} })).join(), /all-clear/);
  const paused = track(reading(205.2), { kind: 'cancelled', end_reason: 'maintenance' });
  const lines = await phone(paused, { group: SETTLED, reason: 'resolved' });
  assert.equal(lines[0], 'Paused for maintenance: Low voltage: Mains meter');
  assert.equal(lines[2], 'Crossed 17 times since 11:20 UTC.');
  const disabled = { rule: { ...LIMIT, enabled: false }, group: SETTLED, reason: 'resolved' } as const;
  assert.equal((await phone(endedCrossing(), disabled))[0], 'No longer monitored: Low voltage: Mains meter');
});

test('a recurrence is worded for each kind of value', async () => {
  const formula = differenceRule();
  const rate = { ...COMMON, kind: 'rate', when: 'below', limit: -0.1, clear_limit: 0, over_s: 60 };
  const humidity = reading(72, { metric: 'humidity', limit: 70 });
  const units: Setting['units'] = [
    ['humidity', '%RH'],
    ['v', 'V'],
  ];
  for (const [change, setting, expected] of [
    [
      humidity,
      { rule: { ...SWITCH, limit: 70, clear_limit: 70 }, units },
      /^Mains meter: humidity keeps crossing 70 %\n.+humidity 72 %\./,
    ],
    [switchedOn('open'), { rule: SWITCH }, /^Mains meter keeps opening\nOpened 3 times[^]+add a delay/],
    [switchedOn('door'), { rule: SWITCH }, /^Mains meter: door keeps opening\n/],
    [switchedOn('leak'), { rule: SWITCH }, /^Mains meter keeps reporting leak\n(?![^]+delay)/],
    [SILENT, { rule: SILENCE }, /^Mains meter keeps going offline\nWent offline 3 times since 11:20 UTC\.\n/],
    [
      formulaChange(formula, { supply: 68, return: 45 }),
      { rule: formula },
      /^Mains meter keeps raising “Poor transfer”\n.+Supply 68 °C, return 45 °C\.\n/,
    ],
    [
      { rule_kind: 'rate', ...reading(1, { limit: -0.1, more: { measure: -0.2 } }) },
      { rule: rate },
      /Last time: falling by 12 V\/min\./,
    ],
  ] as const) {
    for (const carrier of [track(change), track(change, { ...reading(0), kind: 'cleared' })])
      assert.match((await phone(carrier, { group: RECURRENCE, ...setting })).join('\n'), expected);
  }
});

test('a recurrence names no device outside the zones of its recipient', async () => {
  const { mail } = await compose(crossing(), { rule: LIMIT, group: RECURRENCE, zones: ['north'] });
  assert.match(mail.text, /Raised 3 times since/);
  assert.doesNotMatch(JSON.stringify(mail), /Mains meter|205|207/);
});

test('an ongoing recurrence links to the Mute dialog, and acknowledges its alert', async () => {
  const muteUrl = 'https://alerts.example.org/alerts/a1#mute';
  const { actions: [acknowledge, mute] = [] } = await ntfy(endedCrossing(), { group: RECURRENCE });
  assert.match(acknowledge?.body ?? '', /"a1~town~/);
  assert.deepEqual(mute, { action: 'view', label: 'Mute', url: muteUrl });
  const { mail } = await composeFor(crossing(), { group: RECURRENCE });
  assert.ok(mail.text.includes(muteUrl) && mail.html.includes(muteUrl));
  assert.equal((await ntfy(endedCrossing(), { group: SETTLED, reason: 'resolved' })).actions, undefined);
});

const leak = (...later: object[]) =>
  track({ ...switchedOn('leak'), alert_id: 'a2', severity: 'Severe', agoS: 30 }, ...later);

test('a summary lists the gravest first, and has one link that acknowledges it', async () => {
  const setting = { purpose: 'summary', group: OUTAGE, others: [leak()] } as const;
  const [title, first, second] = await phone(track(SILENT), setting);
  assert.match(title ?? '', /^Mains meter: leak since .+, and 1 more alert$/);
  assert.match(first ?? '', /^Mains meter: leak/);
  assert.match(second ?? '', /^North: 30 devices offline.+Not watched/);
  const { click, actions } = await ntfy(track(SILENT), setting);
  assert.match(click, /\/alerts\/a2#acknowledge=summary_m1~/);
  assert.deepEqual(
    actions?.map(({ label, body }) => [label, body]),
    [['Acknowledge all', JSON.stringify({ token: click.split('=')[1] })]],
  );
  const [mail] = await sendBy(MAIL, track(SILENT), setting);
  assert.ok(String(mail?.content['text']).includes(`Acknowledge all:\n${click}`));
  assert.ok(String(mail?.content['html']).includes(click));
});

test('a summary has no button if nothing in it can be acknowledged, or the route allows no links', async () => {
  const others = [leak({ acknowledged_by: 'ana' })];
  assert.equal((await ntfy(endedCrossing(), { purpose: 'summary', others })).actions, undefined);
  assert.equal((await ntfy(crossing(), { purpose: 'summary', others, route: {} })).actions, undefined);
  assert.match((await ntfy(crossing(), { purpose: 'summary' })).click, /#acknowledge=a1~/);
});

test('a reminder or an escalation about several alerts says what it is, even if the first has ended', async () => {
  for (const [reason, prefix] of [
    ['reminder', 'Reminder'],
    ['escalation', 'Unacknowledged'],
  ] as const) {
    const setting = { reason, others: [leak()] };
    assert.equal((await composeFor(endedCrossing(), setting)).message.purpose, reason);
    const { title, click } = await ntfy(endedCrossing(), setting);
    assert.match(title, new RegExp(`^${prefix}: Mains meter: leak .+, and 1 more alert$`));
    assert.match(click, /=summary_m1~/);
    const [mail] = await sendBy(MAIL, endedCrossing(), setting);
    assert.equal(mail?.content['subject'], title);
    assert.match(String(mail.content['text']), new RegExp(`^${prefix}: 2 alerts\n`));
    const requests = await sendBy(PUSHOVER, endedCrossing(), setting);
    assert.match(String(requests.at(-1)?.content['body']), /priority=2&.+&tags=a2%2C/);
  }
});
