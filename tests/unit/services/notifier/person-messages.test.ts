import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TrackedAlert } from '../../../../core/notifications/tracked-alert.ts';
import { toMessageText, toShortMessageText } from '../../../../services/notifier/channels/message-text.ts';
import { apprisePreset } from '../../../../services/notifier/channels/presets/apprise.ts';
import { discordPreset } from '../../../../services/notifier/channels/presets/discord.ts';
import { ntfyPreset } from '../../../../services/notifier/channels/presets/ntfy.ts';
import { slackPreset } from '../../../../services/notifier/channels/presets/slack.ts';
import { teamsPreset } from '../../../../services/notifier/channels/presets/teams.ts';
import { buildWebPushPayload } from '../../../../services/notifier/channels/push-body.ts';
import { renderSms } from '../../../../services/notifier/channels/sms-text.ts';
import { QUORUM_RULES, quorumOf } from '../../../../testbed/alerts/quorums.ts';
import { consumptionLimit } from '../../../support/consumption-limit.ts';
import { compose, FOR_PROGRAMS, track, type Setting } from '../../../support/composed-alert.ts';
import { FIXED_NOW_MS, useFixedDate } from '../../../support/fixed-date.ts';
import { differenceRule, formulaChange } from '../../../support/formula-alerts.ts';

useFixedDate();

const COMMON = { id: 'mains', version: 1, severity: 'Minor', headline: 'Low voltage', scope: { metrics: ['v'] } };
const rule = { ...COMMON, kind: 'threshold', when: 'below', limit: 207, clear_limit: 210 };
const SWITCH = { ...rule, when: 'above', limit: 0.5, clear_limit: 0.5 };
const TIME = /\d\d:\d\d UTC( (on|del) .+? \d{4})?/g;

function reading(value: number, { metric = 'v', limit = 207, agoS = 0, more = {} } = {}) {
  const readings = [{ device: 'meter', metric, time_us: (FIXED_NOW_MS - agoS * 1000) * 1000, value }];
  return { agoS, evidence: { rule_version: 1, limit, readings, ...more } };
}

const LOW = reading(205.2, { agoS: 4213, more: { peak: { metric: 'v', value: 150, time_us: 0 } } });
const resolved = () => track(LOW, { ...reading(230), kind: 'cleared' });

/** The title and the lines on a phone, without times of day. */
async function phone(alert: TrackedAlert, setting: Setting = {}): Promise<readonly string[]> {
  const { title, text } = toShortMessageText((await compose(alert, { rule, ...setting })).message);
  return `${title}\n${text}`.replaceAll(TIME, 'T').split('\n');
}

test('the longest instruction of a limit arrives whole, also in a reminder, an escalation and an SMS', async () => {
  const instruction = 'Move the vaccines to fridge 2.'.repeat(10);
  for (const reason of ['raised', 'reminder', 'escalation'] as const) {
    const { message } = await compose(track(LOW), { rule: { ...rule, cap: { instruction } }, reason });
    const bodies = [ntfyPreset, slackPreset, discordPreset, teamsPreset, apprisePreset].map((preset) =>
      preset.write(message, new URL('http://127.0.0.1/topic')),
    );
    for (const body of [...bodies, renderSms(message), JSON.stringify(buildWebPushPayload(message))])
      assert.ok(body.replaceAll('\\', '').includes(instruction), body);
  }
});

test('a message gives the place, the value, the limit and the start, and its all-clear the course', async () => {
  const instructed = { ...rule, cap: { instruction: 'Start the generator.' } };
  assert.deepEqual(await phone(track(reading(205.2)), { rule: instructed }), [
    'Mains meter: 205.2 V',
    'Below 207 V since T.',
    'Start the generator.',
    'Alert: Low voltage (minor).',
  ]);
  assert.deepEqual(await phone(resolved(), { rule: instructed, reason: 'resolved' }), [
    'Mains meter: back to 230 V',
    'It was low for 1 h 10 min, with a minimum of 150 V. It was first below 207 V at T.',
    'Resolved: Low voltage (minor).',
  ]);
  assert.deepEqual(await phone(track(reading(205.2)), { language: 'es' }), [
    'Mains meter: 205,2 V',
    'Por debajo de 207 V desde las T.',
    'Alerta: Low voltage (leve).',
  ]);
  assert.deepEqual((await phone(resolved(), { reason: 'resolved', language: 'es' })).slice(0, 2), [
    'Mains meter: de nuevo en 230 V',
    'El valor estuvo bajo durante 1 h 10 min, con un mínimo de 150 V. El primer valor por debajo de 207 V fue a las T.',
  ]);
});

test('an old value has its time, and neither rounding nor hysteresis makes a comparison false', async () => {
  assert.equal((await phone(track(LOW)))[0], 'Mains meter: 205.2 V at T');
  const acknowledged = track(LOW, { agoS: 0 });
  assert.equal((await phone(acknowledged, { reason: 'reminder' }))[0], 'Reminder: Mains meter: 205.2 V at T');
  assert.match((await phone(track(reading(206.99999))))[0] ?? '', /206\.99999\d* V$/);
  assert.equal((await phone(track(reading(205.2), reading(208))))[1], 'It was first below 207 V at T.');
  const withoutPeak = track(reading(205.2, { agoS: 60 }), { ...reading(230), kind: 'cleared' });
  assert.match((await phone(withoutPeak, { reason: 'resolved' }))[1] ?? '', /a minimum of 205\.2 V or less\./);
});

test('a value has the name and the unit of the console, unless its unit says what it is', async () => {
  const units = Object.entries({ soil_moisture: '/', air: 'Cel' });
  const titleOf = async (metric: string, value: number, setting: Setting = {}) =>
    (await phone(track(reading(value, { metric, limit: 0.2 })), { units, ...setting }))[0];
  assert.equal(await titleOf('soil_moisture', 0.14), 'Mains meter: soil moisture 14 %');
  assert.equal(await titleOf('soil_moisture', 0.14, { language: 'es' }), 'Mains meter: humedad del suelo 14 %');
  assert.equal(await titleOf('air', -2), 'Mains meter: -2 °C');
  assert.equal(await titleOf('air', -2, { units: [...units, ['core', 'Cel']] }), 'Mains meter: air -2 °C');
  assert.equal(await titleOf('air', -2, { labels: { air: 'Top shelf' } }), 'Mains meter: Top shelf -2 °C');
});

test('an all-clear explains a value that is still beyond the limit that raised the alert', async () => {
  const widened = { ...rule, version: 2, limit: 200, clear_limit: 203 };
  const recovery = reading(206, { limit: 200, more: { rule_version: 2 } });
  const over = track(LOW, { ...recovery, kind: 'cleared', end_reason: 'recovered' });
  const [title, course] = await phone(over, { rule: widened, reason: 'resolved' });
  assert.equal(title, 'Mains meter: back to 206 V');
  assert.match(course ?? '', /It was first below 207 V at T\. That limit was changed during the alert\.$/);
});

test('every other kind of rule says what happened, and how it ended', async () => {
  const rate = { ...COMMON, kind: 'rate', when: 'below', over_s: 60, limit: -0.1, clear_limit: 0 };
  const score = { measure: 'z_score', long_s: 9, noise_floor: 1, limit: 4, clear_limit: 2 };
  const silence = { ...COMMON, kind: 'absence', absent_s: 90 };
  const fence = { ...COMMON, kind: 'geofence', scope: {}, zone: 'south', when: 'outside' };
  const state = (metric: string) => ({ metric, limit: 0.5 });
  const silent = (more: object) => ({ limit: 90, more: { measure: 90, ...more } });
  const probes = { silent_metrics: [{ metric: 'soil_moisture', since_us: 1e15 }], still_reporting: true };
  for (const [definition, evidence, raised, ended] of [
    [
      SWITCH,
      state('water_leak'),
      /: water leak since T\nThe sensor detects a leak\. Find its source/,
      /: back to normal\nWater leak for 5 min, from T\./,
    ],
    [SWITCH, state('back_door'), /: back door open since T\n/, /: back door closed again\nBack door open for 5 min/],
    [SWITCH, state('pump_running'), /: pump running since T\n/, /: back to normal\nPump running for 5 min/],
    [SWITCH, state('pump'), /: pump on since T\n/, /: pump off again\n/],
    [
      rate,
      { limit: -0.1, more: { measure: -0.2 } },
      /: falling by 12 V\/min\nChanging faster than 6 V\/min since T/,
      /reached 12 V\/min/,
    ],
    [
      { ...COMMON, kind: 'deviation', ...score },
      { limit: 4, more: { measure: 5.5 } },
      /: unusual V, 1 V\n.+5\.5.+limit is 4/,
      /back to normal/,
    ],
    [
      silence,
      silent({}),
      /: no readings since T\nThe rule allows 1 min 30 s without a reading/,
      /: reporting again\nNo readings for 7 min/,
    ],
    [silence, silent({ offline_since_us: 1e15 }), /: offline since T\n/, /\nOffline for /],
    [silence, silent(probes), /: no soil moisture readings since T\n.+still sends/, /\nNo soil moisture readings for /],
    [fence, { more: { zone: 'south' } }, /: outside South since T\n/, /: inside South again\nOutside South for 5 min/],
  ] as const) {
    const raise = (agoS: number) => ({ rule_kind: definition.kind, ...reading(1, { ...evidence, agoS }) });
    assert.match((await phone(track(raise(0)), { rule: definition })).join('\n'), raised);
    const over = track(raise(310), { ...reading(0, evidence), kind: 'cleared' });
    assert.match((await phone(over, { rule: definition, reason: 'resolved' })).join('\n'), ended);
  }
});

test('a state reads as people say it, and a generated title is not repeated', async () => {
  const stopped = (headline: string, agoS: number) => ({
    headline,
    ...reading(0, { metric: 'running', limit: 0.5, agoS }),
  });
  const setting: Setting = { rule: { ...SWITCH, when: 'below' }, units: [['running', null]] };
  for (const headline of ['Running alarm', 'Running: alarma']) {
    const alert = track(stopped(headline, 0));
    assert.deepEqual(await phone(alert, setting), ['Mains meter: not running since T', 'Severity: Minor.']);
    assert.deepEqual(await phone(alert, { ...setting, language: 'es' }), [
      'Mains meter: parado desde las T',
      'Gravedad: Leve.',
    ]);
  }
  assert.equal((await phone(track(stopped('No vacuum', 0)), setting))[1], 'Alert: No vacuum (minor).');
  const over = track(stopped('Running alarm', 300), {
    ...reading(1, { metric: 'running', limit: 0.5 }),
    kind: 'cleared',
  });
  assert.deepEqual(await phone(over, { ...setting, reason: 'resolved' }), [
    'Mains meter: running again',
    'Not running for 5 min, from T.',
    'Resolved. Peak severity: Minor.',
  ]);
  const silence = reading(1, { limit: 90, more: { measure: 90, offline_since_us: 1e15 } });
  const offline = track({ rule_kind: 'absence', headline: 'Sensor silent', ...silence });
  assert.deepEqual(await phone(offline, { rule: { ...COMMON, kind: 'absence', absent_s: 90 } }), [
    'Mains meter: offline since T',
    'Severity: Minor.',
  ]);
  const raise = { rule_kind: 'absence', headline: 'Sensor silent', ...silence };
  const unwatched = track(raise, { ...raise, kind: 'cancelled', end_reason: 'unwatched' });
  const [title] = await phone(unwatched, { rule: { ...COMMON, kind: 'absence', absent_s: 90 }, reason: 'cancelled' });
  assert.equal(title, 'No longer monitored: Offline alert: Mains meter');
});

test('a message about an acknowledged alert says so, and by whom if the recipient may see the device', async () => {
  const textOf = async (by: string, setting: Setting = {}) =>
    (await phone(track(LOW, { acknowledged_by: by }), setting)).join('\n');
  assert.match(await textOf('My phone'), /\nAcknowledged by My phone\.\n/);
  assert.match(await textOf('My phone', { zones: ['north'] }), /\nAlready acknowledged\./);
  assert.match(await textOf('token:1'), /\nAlready acknowledged\./);
  const over = track({ ...LOW, acknowledged_by: 'ana' }, { ...reading(230), kind: 'cleared' });
  assert.doesNotMatch((await phone(over, { reason: 'resolved' })).join('\n'), /acknowledged/i);
});

test("a formula's alert gives its title, result and inputs, and only an email has the formula", async () => {
  const difference = differenceRule();
  const hot = track(formulaChange(difference, { supply: 68, return: 45 }));
  assert.deepEqual((await phone(hot, { rule: difference })).slice(0, 3), [
    'Mains meter: Poor transfer, 23 K',
    'Above 20 K since T.',
    'Supply 68 °C, return 45 °C.',
  ]);
  assert.match((await compose(hot, { rule: difference })).mail.text, /\nFormula: s - r\n/);
  const inputs = { pump: { metric: 'pump' }, flow: { metric: 'flow' } };
  const dry = differenceRule({ headline: 'Dry', formula: 'pump && flow < 0.1', inputs, limit: 0.5, clear_limit: 0.5 });
  assert.deepEqual(
    await phone(track(formulaChange(dry, { pump: 1, flow: 0 })), { rule: dry, units: [['pump', null]] }),
    ['Mains meter: Dry', 'Since T.', 'Pump on, flow 0 l/s.', 'Severity: Minor.'],
  );
});

test('a recipient whose zones the device has left gets no name and no value', async () => {
  for (const alert of [track(LOW), resolved()]) {
    const { content, mail } = await compose(alert, { rule, zones: ['north'] });
    assert.doesNotMatch(JSON.stringify([content, mail]), /Mains meter|\d V/);
  }
});

test('only an all-clear has a tick, and no channel shows a version', async () => {
  for (const [alert, isAllClear] of [
    [resolved(), true],
    [track(LOW), false],
    [track(LOW, { ...reading(230), kind: 'cleared', end_reason: 'calibrated' }), false],
    [track(LOW, { kind: 'cancelled', end_reason: 'maintenance' }), false],
  ] as const) {
    const { message, mail } = await compose(alert, { rule });
    const presets = [ntfyPreset, slackPreset, discordPreset, teamsPreset, apprisePreset];
    const bodies = presets.map((preset) => preset.write(message, new URL('https://chat.example.org/topic')));
    for (const body of [...bodies, buildWebPushPayload(message).title, mail.html]) {
      assert.equal(/✅|✓|white_check_mark|"success"/.test(body), isAllClear, body);
      assert.doesNotMatch(body, /, v\d|\d\d:\d\d:\d\d/);
    }
  }
});

test('a summary has a line for each alert, and is an all-clear only if they all are', async () => {
  const [active, over] = [await compose(track(reading(205.2)), { rule }), await compose(resolved(), { rule })];
  const { text, isAllClear } = toMessageText({ ...active.message, contents: [active.content, over.content] });
  assert.match(
    text,
    /^Mains meter: 205\.2 V\. Below 207 V since .+\nResolved: Mains meter: back to 230 V\. It was low/,
  );
  assert.equal(isAllClear, false);
});

test('ntfy has a button only for an active alert that nobody has acknowledged, on a route that allows it', async () => {
  const configuration = { kind: 'webhook', preset: 'ntfy', url: 'https://ntfy.example.org/topic' };
  const hasButton = async (alert: TrackedAlert, setting: Setting = {}, change = {}) => {
    const { message } = await compose(alert, { rule, configuration, route: { acknowledge_by_link: true }, ...setting });
    return ntfyPreset.write({ ...message, ...change }, new URL(configuration.url)).includes('"actions"');
  };
  const quake = track(quorumOf('earthquake', 'quake'));
  const cases = [
    [true, hasButton(track(LOW))],
    [true, hasButton(track(LOW), { reason: 'reminder' })],
    [true, hasButton(quake, { rule: QUORUM_RULES[0], reason: 'escalation' })],
    [false, hasButton(quake, { rule: QUORUM_RULES[0] })],
    [false, hasButton(track(LOW), { route: {} })],
    [true, hasButton(track(LOW), {}, { purpose: 'summary' })],
    [false, hasButton(track(LOW, { acknowledged_by: 'ana' }))],
  ] as const;
  for (const [index, [expected, actual]] of cases.entries()) assert.equal(await actual, expected, `case ${index}`);
});

test('a limit on consumption is worded in amounts, for people and for programs', async () => {
  const limit = consumptionLimit({ above: 500, per: 'day', unit: 'l' }, 'mains');
  const used = (litres: number, agoS = 0) => {
    const peak = { metric: 'water', value: 812 / 86_400, time_us: 0 };
    const more = { measure: litres / 86_400, per: 'day', unit: 'l', ...(litres < 500 && { peak }) };
    const change = reading(48_000, { metric: 'water', limit: limit.limit, agoS, more });
    return { ...change, rule_kind: 'rate', headline: limit.headline };
  };
  const setting: Setting = { rule: limit, units: [['water', 'l']] };
  assert.deepEqual(await phone(track(used(500.4)), setting), [
    'Mains meter: used 500.4 l in 24 hours',
    'Above the limit of 500 l in 24 hours since T.',
    'Alert: Water use too high (minor).',
  ]);
  assert.deepEqual(await phone(track(used(612)), { ...setting, language: 'es' }), [
    'Mains meter: consumió 612 l en 24 horas',
    'Por encima del límite de 500 l en 24 horas desde las T.',
    'Alerta: Agua: consumo alto (leve).',
  ]);
  const ended = track(used(612, 7200), { ...used(480), kind: 'cleared' });
  assert.deepEqual((await phone(ended, { ...setting, reason: 'resolved' })).slice(0, 2), [
    'Mains meter: use back within its limit',
    'Above the limit of 500 l in 24 hours for 2 h, from T. It reached 812 l in 24 hours.',
  ]);
  const forPrograms = async (alert: TrackedAlert) =>
    (await compose(alert, { ...setting, ...FOR_PROGRAMS })).content.text;
  assert.match(await forPrograms(track(used(612))), /Mains meter used 612 l in 24 hours, above 500 l\./);
  assert.match(await forPrograms(ended), /Peak: 812 l in 24 hours, above 500 l in 24 hours\./);
});
