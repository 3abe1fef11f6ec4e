import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RESTORED_NOTE } from '../../../../core/alerts/end-cause.ts';
import { endLostAlert } from '../../../../core/notifications/tracked-alert.ts';
import { summaryTitle } from '../../../../services/notifier/messages/summary-title.ts';
import { formatTimestamp, formatValue } from '../../../../services/notifier/messages/format.ts';
import { compose, FOR_PROGRAMS, track, type Setting } from '../../../support/composed-alert.ts';
import { FIXED_NOW_MS, useFixedDate } from '../../../support/fixed-date.ts';

useFixedDate();

const COMMON = { id: 'mains', version: 1, severity: 'Minor', headline: 'Low voltage', scope: { metrics: ['v'] } };
const LIMITS = { when: 'below', limit: 207, clear_limit: 210 };
const rule = { ...COMMON, ...LIMITS, kind: 'threshold', cap: { instruction: 'Start the generator.' } };
const reading = (value: number, limit = 207, more = {}) => ({
  evidence: { rule_version: 1, limit, readings: [{ device: 'meter', metric: 'v', time_us: 0, value }], ...more },
});
const readingAt = (atMs: number) =>
  reading(205.2, 207, { readings: [{ device: 'meter', metric: 'v', time_us: atMs * 1000, value: 205.2 }] });
const RECOVERED = [
  { ...readingAt(FIXED_NOW_MS), agoS: 312 },
  { ...reading(150, 180), severity: 'Extreme', agoS: 100 },
  { ...reading(230, 210), kind: 'cleared' },
] as const;

async function assertSays(alert: Parameters<typeof compose>[0], setting: Setting, en: RegExp, es: RegExp) {
  assert.match((await compose(alert, { ...setting, language: 'es' })).mail.text, es);
  const english = await compose(alert, setting);
  assert.match(english.mail.text, en);
  return english;
}

const composeForPrograms: typeof compose = (alert, setting) => compose(alert, { ...setting, ...FOR_PROGRAMS });
const assertTellsPrograms: typeof assertSays = (alert, setting, en, es) =>
  assertSays(alert, { ...setting, ...FOR_PROGRAMS }, en, es);

test('for programs, an alert names the device, the exact value, the threshold and the instruction', async () => {
  const { content, mail } = await assertTellsPrograms(
    track(reading(205.2)),
    { rule },
    /\nMinor, began at .+\.\nMains meter measured 205\.2 V, below 207 V\.\nStart the generator\.\n\nAcknowledge:/,
    /\nLeve, empezó a las .+\nMains meter midió 205,2 V, por debajo de 207 V\.\nStart the generator\./,
  );
  assert.match(mail.html, /205\.2 V, below 207 V.*Start the generator/s);
  assert.doesNotMatch(content.text, /late|delayed/);
});

test('for programs, a converted value is rounded, but not to or beyond its limit', async () => {
  await assertTellsPrograms(track(reading(0.61111111111, 3)), { rule }, /measured 0\.611 V, below 3/, /midió 0,611 V/);
  await assertTellsPrograms(track(reading(-12.2222222222, 3)), { rule }, /measured -12\.22 V/, /midió -12,22 V/);
  await assertTellsPrograms(track(reading(2.99611111111, 2.997)), { rule }, /measured 2\.996111 V/, /midió 2,996111 V/);
});

test('for programs, an alert and its all-clear name the probe of a device that has several', async () => {
  const setting: Setting = {
    rule,
    units: [
      ['v', 'Cel'],
      ['freezer', 'Cel'],
    ],
  };
  await assertTellsPrograms(track(reading(205.2)), setting, /Mains meter \(v\) measured/, /Mains meter \(v\) midió/);
  await assertTellsPrograms(
    track(...RECOVERED),
    setting,
    /resolved\. The probe v raised it\./,
    /La generó la sonda v\./,
  );
});

test('a message says that values include an offset only if one was in force for its reading', async () => {
  const since = (ms: number): Setting => ({
    rule,
    calibrations: [
      { metric: 'v', offset: -1, due_on: '2099-01-01', in_force_from: new Date(ms).toISOString(), ended_at: null },
    ],
  });
  const [en, es] = [/Below 207 V since .+\. Values include a calibration offset\./, /corrección de calibración/];
  assert.match((await assertSays(track(reading(205.2)), since(0), en, es)).mail.html, en);
  assert.doesNotMatch((await compose(track(reading(205.2)), since(60_000))).mail.text, /offset/);
});

test('an alert that only a new offset ended is no all-clear', async () => {
  const endedBy = (reason: 'calibrated' | 'recovered') =>
    track(reading(205.2), { ...reading(230, 210), kind: 'cleared', end_reason: reason });
  const setting = { rule };
  const { mail } = await assertSays(
    endedBy('calibrated'),
    setting,
    /^Ended by a calibration: /,
    /^Terminada por una calibración: /,
  );
  assert.doesNotMatch(mail.subject + mail.text, /back to \d|resolved|was low for/i);
  await assertSays(endedBy('recovered'), setting, /^Resolved: .+back to 230 V/, /de nuevo en 230 V/);
});

test('for programs, a comparison is never false through rounding, hysteresis or a deleted rule', async () => {
  const proof = async (value: number, setting: Setting = { rule }) =>
    (await composeForPrograms(track(reading(value)), setting)).content.evidenceText;
  assert.equal(await proof(Math.fround(205.2)), 'Mains meter measured 205.2 V, below 207 V.');
  assert.match((await proof(206.99999)) ?? '', /206\.99999\d* V, below 207 V/);
  assert.equal(await proof(208), 'Mains meter measured 208 V (threshold: 207 V).');
  assert.equal(await proof(200, {}), 'Mains meter measured 200 V (threshold: 207 V).');
  assert.equal(await proof(200, { rule, zones: ['north'] }), undefined);
});

test('for programs, rate, deviation, absence and geofence alerts say what their rule compared', async () => {
  for (const [kind, definition, evidence, expected] of [
    [
      'rate',
      { ...LIMITS, over_s: 1, limit: -2, clear_limit: 0 },
      reading(230, -2, { measure: -3.14159 }),
      /changed by -3\.14 V\/s, below -2 V\/s\.$/,
    ],
    [
      'deviation',
      { measure: 'z_score', long_s: 9, noise_floor: 1, limit: 4, clear_limit: 2 },
      reading(230, 4, { measure: 5.5 }),
      /score of 5\.5, above 4\.$/,
    ],
    [
      'absence',
      { absent_s: 90 },
      reading(230, 90, { measure: 90 }),
      /no readings for more than 1 min 30 s after \d\d:/,
    ],
    [
      'geofence',
      { scope: {}, zone: 'south', when: 'outside' },
      reading(1, 0, { zone: 'south' }),
      /outside the zone South\.$/,
    ],
  ] as const) {
    const { content } = await composeForPrograms(track({ rule_kind: kind, ...evidence }), {
      rule: { ...COMMON, kind, ...definition },
    });
    assert.match(content.evidenceText ?? '', expected);
  }
});

test('for programs, an offline switch says whether the device is offline or goes on without a value, and since when', async () => {
  const definition = { kind: 'absence', scope: { metrics: ['*'] }, per_metric: true, absent_s: 300 };
  const setting = { rule: { ...COMMON, ...definition } };
  const [common, sinceUs] = [{ rule_version: 1, limit: 300, measure: 300, readings: [] }, 1_700_000_000e6];
  const offline = { rule_kind: 'absence', evidence: { ...common, offline_since_us: sinceUs } } as const;
  const probes = [{ metric: 'humidity', since_us: sinceUs }];
  const stopped = { ...offline, evidence: { ...common, silent_metrics: probes, still_reporting: true } } as const;
  await assertTellsPrograms(
    track(offline),
    setting,
    /is offline: it has sent nothing since .*:13:20/,
    /está sin conexión: .*:13:20/,
  );
  await assertTellsPrograms(
    track(stopped),
    setting,
    /still reports, but has sent no humidity since .*:13:20/,
    /sigue enviando datos, pero no envía humidity desde .*:13:20/,
  );
  await assertTellsPrograms(
    track(offline, { ...offline, kind: 'cleared' }),
    setting,
    /Readings are arriving again\. Mains meter went offline after/,
    /Vuelven a llegar lecturas\. Mains meter quedó sin conexión/,
  );
});

test('for programs, an all-clear gives the duration and the peak, and asks for nothing', async () => {
  const { content, mail } = await assertTellsPrograms(
    track(...RECOVERED),
    { rule, reason: 'resolved' },
    /is resolved\.\n.+ lasted 5 min 12 s\. Peak severity: Extreme\.\nThe value recovered to 230 V\. At peak severity: Mains meter measured 150 V, below 180 V\./,
    /^Resuelta: .+está resuelta\..+duró 5 min 12 s\. Gravedad máxima: Extrema\.\nEl valor volvió a 230 V\. En la gravedad máxima: .+150 V/s,
  );
  assert.equal(mail.subject, 'Resolved: Low voltage: Mains meter');
  assert.equal(content.urgency, 'quiet');
  assert.doesNotMatch(mail.text + mail.html, /#take|generator/);
});

test('for programs, messages count from the crossing and name the measured peak, also after a hold time', async () => {
  const alert = track(...RECOVERED);
  const held = { rule: { ...rule, duration_s: 600 }, reason: 'resolved' } as const;
  assert.match((await composeForPrograms(alert, held)).mail.text, /lasted 15 min 12 s/);
  const excursion = {
    version: 3,
    started_ms: alert.beganMs - 630_000,
    ended_ms: alert.latest.atMs,
    is_boolean: false,
    peak: { metric: 'v', value: 141.5, at_ms: alert.beganMs },
  };
  await assertTellsPrograms(
    alert,
    { ...held, excursion },
    /lasted 15 min 42 s.+\nThe value recovered to 230 V\. Lowest: 141\.5 V, below 207 V\./,
    /duró 15 min 42 s.+Mínimo: 141,5 V, por debajo de 207 V\./s,
  );
});

test('for programs, a boolean is yes or no, not a number above a threshold', async () => {
  const door = { ...rule, when: 'above', limit: 0.5, clear_limit: 0.5 };
  const measured = { started_ms: FIXED_NOW_MS, ended_ms: null, is_boolean: true, peak: null };
  const raised = await composeForPrograms(track(reading(1, 0.5)), {
    rule: door,
    excursion: { ...measured, version: 1 },
  });
  assert.equal(raised.content.evidenceText, 'Mains meter reports v: yes.');
  const over = track(reading(1, 0.5), { ...reading(0, 0.5), kind: 'cleared' });
  const cleared = await composeForPrograms(over, {
    rule: door,
    reason: 'resolved',
    excursion: { ...measured, version: 2 },
  });
  assert.equal(cleared.content.evidenceText, 'At Mains meter, v changed from yes back to no.');
});

test('for programs, booleans have the words of the console, also without the database', async () => {
  const setting = { rule: { ...rule, when: 'above', limit: 0.5, clear_limit: 0.5 } };
  const state = (metric: string, value: number) =>
    reading(value, 0.5, {
      readings: [{ device: 'meter', metric, time_us: 0, value }],
      peak: { metric, value: 1, time_us: 0 },
    });
  const open = { ...state('door', 1), agoS: 300 };
  await assertTellsPrograms(track(open), setting, /reports door: open\./, /indica door: abierta\./);
  await assertTellsPrograms(track(state('smoke', 1)), setting, /meter reports smoke\./, /indica smoke: humo\./);
  const dry = track(state('water_leak', 1), { ...state('water_leak', 0), kind: 'cleared' });
  await assertTellsPrograms(
    dry,
    { ...setting, reason: 'resolved' },
    /from leak back to no leak\./,
    /de fuga a sin fuga\./,
  );
  await assertTellsPrograms(track(state('v', 1)), setting, /measured 1 V, above 0\.5 V/, /midió 1 V/);
});

test('an alert that new limits ended is no recovery, also if an earlier release recorded no reason', async () => {
  const endedAt = (value: number) =>
    track(reading(205.2), { ...reading(value, 200, { rule_version: 2 }), kind: 'cleared' });
  const lowered = { limit: 195, clear_limit: 200 };
  for (const limits of [lowered, { when: 'above', limit: 250, clear_limit: 245, or_below: lowered }]) {
    const setting = { rule: { ...rule, version: 2, ...limits }, reason: 'resolved' } as const;
    const { mail } = await assertSays(
      endedAt(205),
      setting,
      /^Ended by a change of limits: .+other limits now apply.+Latest value: 205 V\./s,
      /^Terminada por un cambio de límites: .+Último valor: 205 V\./s,
    );
    assert.doesNotMatch(mail.subject + mail.text + mail.html, /back to \d|resolved|was low for/i);
    await assertSays(endedAt(230), setting, /^Resolved: .+back to 230 V/, /de nuevo en 230 V/);
  }
});

test('for programs, without the database, every message of an incident counts from the recorded start', async () => {
  const sinceUs = (FIXED_NOW_MS - 912_000) * 1000;
  const raise = { ...reading(205.2, 207, { ...readingAt(FIXED_NOW_MS).evidence, since_us: sinceUs }), agoS: 312 };
  const takeover = { evidence: { ...raise.evidence, replaces: 'old' } };
  const began = formatTimestamp(sinceUs / 1000, { language: 'en', timeZone: 'UTC' }, FIXED_NOW_MS);
  for (const alert of [track(raise), track(takeover)])
    assert.equal((await composeForPrograms(alert, { rule })).content.began, began);
  const { text } = (await composeForPrograms(track(raise, RECOVERED[2]), { rule, reason: 'resolved' })).content;
  assert.match(text, /lasted 15 min 12 s/);
});

test('an alert that an edit raised on an older value does not give the edit as a certain start', async () => {
  const evidence = { ...readingAt(FIXED_NOW_MS - 60_000).evidence, since_us: FIXED_NOW_MS * 1000 };
  await assertSays(track({ evidence }), { rule }, /since .+ or earlier\./, /o antes\./);
});

test('a reminder without the database does not give the peak at the raise as the peak so far', async () => {
  const peak = { metric: 'v', value: 205.2, time_us: 0 };
  const { text } = (await compose(track(reading(205.2, 207, { peak })), { rule, reason: 'reminder' })).content;
  assert.doesNotMatch(text, /so far/);
});

test('maintenance has its own title, except for programs, which may match the earlier one', async () => {
  const alert = track(reading(205.2), { kind: 'cancelled', end_reason: 'maintenance' });
  const setting = { rule, reason: 'cancelled' } as const;
  await assertSays(
    alert,
    setting,
    /^Paused for maintenance: .+is paused because the device was put in maintenance/s,
    /^En pausa por mantenimiento: /,
  );
  const { content } = await compose(alert, { ...setting, configuration: { kind: 'webhook', preset: 'standard' } });
  assert.match(content.title, /^No longer monitored: /);
});

test('the first message about an old reading allows for a backlog that is still to come', async () => {
  const alert = track({ ...reading(205.2), agoS: 45, decided_us: FIXED_NOW_MS * 1000 });
  await assertSays(alert, { rule }, /since .+ or earlier\./, /o antes\./);
});

test('a past alert says which version of the rule judged it', async () => {
  const alert = { ...track(...RECOVERED), isPast: true };
  await assertSays(alert, { rule, reason: 'missed' }, /rule as it was on their arrival/, /regla vigente a su llegada/);
});

test('European time zones have their abbreviation', () => {
  const ms = Date.parse('2026-12-26T05:48:48Z');
  assert.equal(formatTimestamp(ms, { language: 'en', timeZone: 'Europe/Madrid' }, ms), '06:48:48 CET');
  assert.equal(formatTimestamp(ms, { language: 'es', timeZone: 'America/Lima' }, ms), '00:48:48 GMT-5');
});

test('a missed alert says that it came and went', async () => {
  await assertSays(
    track(...RECOVERED),
    { rule, reason: 'missed' },
    /^Already resolved: .+150 V.+began and ended before you were notified.+extreme/s,
    /^Ya resuelta: .+150 V.+empezó y terminó.+extrema/s,
  );
});

test('an end through a configuration change says why, and is no false alarm', async () => {
  const alert = track(reading(205.2), { kind: 'cancelled' });
  for (const [setting, en, es] of [
    [{}, /rule was deleted/, /se eliminó la regla/],
    [{ rule: { ...rule, enabled: false } }, /rule is no longer in use/, /la regla ya no está en uso/],
    [{ rule, isDeviceDisabled: true }, /device was disabled/, /se desactivó el dispositivo/],
    [{ rule }, /configuration changed/, /cambió la configuración/],
  ] as const) {
    const { mail } = await assertSays(alert, { ...setting, reason: 'cancelled' }, en, es);
    assert.match(mail.subject, /^No longer monitored: /);
    assert.doesNotMatch(mail.text + mail.html, /false alarm|is resolved\./i);
  }
});

test('the end of an alert that another rule took over is no all-clear', async () => {
  const evidence = { rule_version: 1, readings: [], replaced_by: 'tighter' };
  await assertSays(
    track(reading(205.2), { kind: 'cancelled', evidence }),
    { rule: { ...rule, enabled: false }, reason: 'cancelled' },
    /^Moved to another rule: .+not an all-clear/s,
    /^Pasa a otra regla: .+no significa que esté resuelta/s,
  );
});

test('the first message of an alert that takes over says that it continues another', async () => {
  const raise = reading(205.2);
  const evidence = { ...raise.evidence, replaces: 'wider' };
  await assertSays(track({ ...raise, evidence }), { rule }, /continues an earlier alert/, /continuación de una alerta/);
  assert.doesNotMatch((await compose(track(raise), { rule })).mail.text, /continues/);
});

test('a device that moves to limits which allow its value is still monitored', async () => {
  const evidence = { rule_version: 2, readings: [], allowed_by: 'wider' };
  const alert = track(reading(205.2), { kind: 'cancelled', evidence });
  const setting = { rule: { ...rule, enabled: false }, reason: 'cancelled' } as const;
  assert.match((await compose(alert, setting)).mail.text, /^Ended by a change of limits: .+other limits now apply/s);
});

test('deleting a rule while no worker runs is no false alarm either', async () => {
  const alert = track(reading(205.2), { kind: 'cancelled', actor: 'operator:telltale', note: 'Its rule was deleted.' });
  assert.match((await compose(alert, { reason: 'cancelled' })).mail.subject, /^No longer monitored: /);
});

test('an alert that a restore ended has an unknown status', async () => {
  const alert = track(reading(205.2), { kind: 'cancelled', actor: 'operator:telltale', note: RESTORED_NOTE });
  await assertSays(alert, { rule, reason: 'cancelled' }, /^Status unknown: .+lost track/s, /perdió/);
});

test('a cancellation gives the reason of the operator', async () => {
  const alert = track(reading(205.2), { kind: 'cancelled', actor: 'operator:ana', note: 'Loose\ncable' });
  const setting = { rule, reason: 'cancelled' } as const;
  await assertSays(alert, setting, /^False alarm: .+Reason: Loose cable/s, /^Falsa alarma: .+Motivo: Loose cable/s);
});

test('a lost alert is not reported as resolved', async () => {
  const alert = endLostAlert(track(reading(205.2)), FIXED_NOW_MS);
  const { mail } = await assertSays(alert, { rule, reason: 'resolved' }, /^Status unknown: .+lost track/s, /perdió/);
  assert.doesNotMatch(mail.text, /Resolved|back to|was low for/);
});

test('a worse severity says so', async () => {
  const alert = track(RECOVERED[0], { ...RECOVERED[1], agoS: 0 });
  await assertSays(alert, { rule, reason: 'worsened' }, /severity is 180 V.+worsened.+extreme/s, /empeorado.+extrema/s);
});

test('a late message says so and stays loud while its condition holds; a reminder is not late', async () => {
  const alert = track({ ...reading(150), severity: 'Extreme', agoS: 5 * 3600 });
  const { content } = await assertSays(alert, { rule }, /delayed by 5 h\./, /5 h de retraso/);
  assert.equal(content.urgency, 'emergency');
  assert.equal(
    (await compose(alert, { rule, reason: 'reminder' })).content.remark,
    'It is still active and unacknowledged.',
  );
});

test('reminders and escalations have their own subjects, and an exercise still says so first', async () => {
  const subject = async (setting: Setting, change = {}) =>
    (await compose(track({ ...reading(205.2), ...change }), { rule, ...setting })).mail.subject;
  assert.equal(await subject({}), 'Mains meter: 205.2 V, minor');
  assert.equal(await subject({ reason: 'reminder' }), 'Reminder: Mains meter: 205.2 V, minor');
  assert.equal(await subject({ reason: 'escalation' }), 'Unacknowledged: Mains meter: 205.2 V, minor');
  assert.match(await subject({ reason: 'reminder', language: 'es' }), /^Recordatorio: /);
  assert.match(await subject({ reason: 'escalation', language: 'es' }), /^Sin reconocer: /);
  assert.match(await subject({ reason: 'reminder' }, { status: 'Exercise' }), /^Exercise: Reminder: /);
});

test('a ratio has no unit symbol', () => {
  assert.equal(formatValue(0.5, '/', 'en', 3), '0.5');
});

test('the all-clear of a quorum gives no duration', async () => {
  const alert = track({ rule_kind: 'quorum', headline: 'Earthquake' }, { kind: 'cleared' });
  const { content } = await compose(alert, { reason: 'resolved' });
  assert.match(content.timeline ?? '', /^It began at .+\. Peak severity: Minor\.$/);
  assert.doesNotMatch(content.text, /lasted/);
});

test('a time has its date unless it is today for the recipient', () => {
  const [ms, nowMs] = [Date.parse('2026-11-21T23:30:00Z'), Date.parse('2026-11-22T01:00:00Z')];
  assert.equal(formatTimestamp(ms, { language: 'en', timeZone: 'America/Mexico_City' }, nowMs), '17:30:00 CST');
  assert.equal(formatTimestamp(ms, { language: 'en', timeZone: 'UTC' }, nowMs), '23:30:00 UTC on November 21, 2026');
  assert.equal(
    formatTimestamp(ms, { language: 'es', timeZone: 'UTC' }, nowMs),
    '23:30:00 UTC del 21 de noviembre de 2026',
  );
});

test('urgency follows severity, and a summary names its worst real, active alert', async () => {
  const alerts = [
    track({ headline: 'Door' }),
    track({ headline: 'Drill', severity: 'Extreme', status: 'Exercise' }),
    track({ headline: 'Smoke', severity: 'Moderate' }),
    track({ headline: 'Fire', severity: 'Extreme' }, { kind: 'cleared' }),
  ];
  const contents = await Promise.all(alerts.map(async (alert) => (await compose(alert, { rule })).content));
  assert.deepEqual(
    contents.map(({ urgency }) => urgency),
    ['normal', 'normal', 'high', 'quiet'],
  );
  assert.equal(summaryTitle(contents, 'en'), 'Smoke: Mains meter, and 3 more alerts');
  assert.equal(summaryTitle(contents, 'es'), 'Smoke: Mains meter, y 3 alertas más');
});

test('the alert that webhooks get names its incident and its predecessor', async () => {
  const linksOf = async (links: object) => {
    const { alert } = (await compose(track({ ...reading(205.2), ...links }), { rule })).content;
    return 'incident' in alert ? [alert.incident, alert.follows] : [];
  };
  assert.deepEqual(await linksOf({}), ['a1', undefined]);
  assert.deepEqual(await linksOf({ incident: 'first', follows: 'second' }), ['first', 'second']);
});
