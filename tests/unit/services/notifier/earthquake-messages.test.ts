import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assessPlace, warningAt } from '../../../../console/components/earthquake.ts';
import { alertSchema } from '../../../../contracts/api/alerts.ts';
import type { Evidence } from '../../../../core/alerts/alert.ts';
import { accumulateEvidence } from '../../../../core/alerts/warned-area.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../../core/demo/demo-rules.ts';
import { PUBLIC_DRILL_RULE } from '../../../../core/residents/audience.ts';
import { intensityAt, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { toMessageText, toShortMessageText } from '../../../../services/notifier/channels/message-text.ts';
import { homeAssistantPreset } from '../../../../services/notifier/channels/presets/home-assistant.ts';
import { ntfyPreset } from '../../../../services/notifier/channels/presets/ntfy.ts';
import { standardWebhookPreset } from '../../../../services/notifier/channels/presets/standard.ts';
import { buildWebPushPayload } from '../../../../services/notifier/channels/push-body.ts';
import { renderSms } from '../../../../services/notifier/channels/sms-text.ts';
import { drawMapSvg } from '../../../../services/notifier/map/draw-map.ts';
import type { OutgoingMessage } from '../../../../services/notifier/messages/message.ts';
import { toMapRenderRequest } from '../../../../services/notifier/map/map-request.ts';
import { EPICENTRE, QUORUM_RULES, quorumOf, SOUTH } from '../../../../testbed/alerts/quorums.ts';
import { compose, track, type Setting } from '../../../support/composed-alert.ts';
import { DEVICE_DATA } from '../../../support/earthquakes.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const [earthquake, gunshot] = QUORUM_RULES;
const rule = { ...earthquake, cap: { instruction: 'Open the fire station doors.' } };
const OMETEPEC = { lat: 16.69, lon: -98.41 };
const PUEBLA = { lat: 19.04, lon: -98.2 };
const DISCLAIMER = /Telltale is not an official warning service\./;

test.beforeEach(() => test.mock.timers.enable({ apis: ['Date'], now: Date.parse('2026-02-16T23:40:00Z') }));
test.afterEach(() => test.mock.timers.reset());

const narrow = (magnitude: number, width = 0.4): ShakingEstimate => ({
  ...shakingOfMagnitude(EPICENTRE, magnitude),
  magnitude_range: { low: magnitude - width / 2, high: magnitude + width / 2 },
});

/** An earthquake that began `beganS` ago. A number is its magnitude. */
function quake(size: number | ShakingEstimate | undefined, beganS = 0, more = {}) {
  const { evidence, ...change } = quorumOf('earthquake', 'quake');
  assert.ok(evidence?.origin);
  const shaking = typeof size === 'number' ? shakingOfMagnitude(EPICENTRE, size) : size;
  const origin = { ...evidence.origin, time_us: evidence.origin.time_us - beganS * 1e6 };
  return { ...change, evidence: { ...evidence, origin, shaking }, ...more };
}

test('a subscriber reads what to do, and their own place with a countdown', async () => {
  const alert = track(quake(7.1, 30));
  const { content, mail, hasMap } = await compose(alert, { rule, home: PUEBLA, mailDelayS: 2 });
  assert.match(content.text, /^Drop, cover and hold on\.\nLight shaking expected in Puebla in 41 s\.\n/);
  for (const part of [mail.text, mail.html]) {
    assert.match(part, /Light shaking expected in Puebla in 39 s \(at 23:40:41 UTC\)\./);
    assert.match(part, DISCLAIMER);
    assert.doesNotMatch(part, /M7\.1|Pier|fire station|#take|m\/s²/);
  }
  assert.doesNotMatch(JSON.stringify(content), DEVICE_DATA);
  assert.deepEqual([content.urgency, hasMap], ['emergency', true]);
  const spanish = await compose(alert, { rule, home: PUEBLA, language: 'es' });
  assert.match(spanish.content.text, /\nSe espera una sacudida ligera en Puebla en 41 s\./);
});

test('named places come before towns, and a small earthquake names no distant city', async () => {
  const named = [
    { id: 'capital', name: 'Head office', position: { lat: 19.43, lon: -99.13 }, zones: [] },
    { id: 'school', name: 'Village\nschool', position: { lat: 16.5, lon: -98.3 }, zones: [] },
  ];
  const { content } = await compose(track(quake(4.6)), { rule, named });
  assert.match(
    content.text,
    /^Open the fire station doors\.\nM4\.6 \(estimated\)\. Weak shaking expected in Village school in 6 s\./,
  );
  assert.match(content.text, /in Ometepec in 2 s/);
  assert.doesNotMatch(content.text, /Head office|Acapulco|Oaxaca|Puebla/);
  assert.equal(content.evidenceText, '2 stations triggered. Highest reading: 4.57 m/s² at Pier.');
});

test('a place that the wave has reached shakes "now", and is never said to be safe', async () => {
  for (const [beganS, expected] of [
    [10, /Severe shaking expected in Ometepec now\./],
    [100, /Severe shaking estimated in Ometepec from 23:38:22 UTC\./],
  ] as const) {
    const { content } = await compose(track(quake(7, beganS, { agoS: beganS - 5 })), { rule, home: OMETEPEC });
    assert.match(content.text, expected);
    assert.doesNotMatch(content.text, /passed|in -?\d+ s\.\n.*Ometepec/);
  }
  const distant = await compose(track(quake(8, 200, { agoS: 190 })), { rule, home: { lat: 23.5, lon: -102 } });
  assert.match(distant.content.text, /shaking expected at your location in \d+ s\./);
});

test('a warning that follows the shaking says so in every format, and counts down only elsewhere', async () => {
  const alert = track(quake(7.1, 40));
  const { message, content, mail } = await compose(alert, { rule, home: OMETEPEC });
  for (const text of [content.text, mail.text, mail.html, renderSms(message), buildWebPushPayload(message)]) {
    assert.match(JSON.stringify(text), /in Ometepec from 23:39:22 UTC, before this warning\./);
  }
  assert.doesNotMatch(`${mail.subject} ${content.text}`, /expected in Ometepec/);
  assert.deepEqual(
    content.alert.places?.filter(({ name }) => name === 'Ometepec').map((place) => place.warned_late),
    [true],
  );
  const distant = await compose(alert, { rule, home: PUEBLA });
  assert.match(distant.content.text, /expected in Puebla in 31 s\./);
  const revised = track(quake(5, 40, { agoS: 35 }), quake(7.1, 40, { agoS: 0 }));
  const update = await compose(revised, { rule, home: OMETEPEC, reason: 'worsened', language: 'es' });
  assert.match(update.content.text, /en Ometepec desde las 23:39:22 UTC\.\nActualización/);
});

test('a weak warning that follows its shaking orders nobody under cover, unless they may have other places', async () => {
  const warned_zones = [{ zone: 'puebla', intensity: 4.4 }];
  const late = (magnitude: number, zones = warned_zones) =>
    track(quake({ ...narrow(magnitude), warned_zones: zones }, 100));
  const ORDER = /Drop, cover|Agáchate/;
  const wordsOf = async (alert: ReturnType<typeof late>, setting: Setting) => {
    const { message, content, mail } = await compose(alert, setting);
    const short = Object.values(toShortMessageText(message)).join();
    return [content.text, mail.text, mail.html, short, JSON.stringify(buildWebPushPayload(message))];
  };
  for (const [setting, advice] of [
    [TOWN, /Take cover if the shaking gets stronger/],
    [{ ...TOWN, reason: 'worsened' }, /Take cover if the shaking gets stronger/],
    [{ rule: earthquake, home: PUEBLA, language: 'es' }, /Protégete si tiembla más fuerte/],
  ] as const) {
    for (const words of await wordsOf(late(7.1), setting)) {
      assert.match(words, advice);
      assert.doesNotMatch(words, ORDER);
    }
  }
  const { message, content } = await compose(late(7.1), TOWN);
  assert.match(renderSms(message), /^Earthquake detected\nLight shaking estimated in Puebla from /);
  assert.equal(content.urgency, 'emergency');

  const withUnknownZone = late(7.1, [...warned_zones, { zone: 'far', intensity: 4 }]);
  for (const words of [
    ...(await wordsOf(late(8), TOWN)),
    ...(await wordsOf(withUnknownZone, { ...TOWN, route: { zones: ['puebla', 'far'] } })),
    ...(await wordsOf(track(quake(4.6, 20)), { rule: earthquake, route: {} })),
  ])
    assert.match(words, ORDER);
});

test('a past earthquake gives its magnitude, and neither advice nor a countdown', async () => {
  const alert = { ...track(quake(7.1, 600), quake(7.1, 600, { kind: 'cleared' })), isPast: true };
  const { content, mail } = await compose(alert, { rule, reason: 'missed' });
  assert.deepEqual([content.title, content.urgency], ['Past alert: Earthquake near Ometepec', 'quiet']);
  for (const text of [content.text, mail.text, mail.html]) {
    assert.match(text, /This is not a warning\..*M7\.1/s);
    assert.doesNotMatch(text, /Drop, cover|fire station|expected| now\b|in \d+ s/);
  }
});

test('an escalation does not read as a second earthquake, and still counts down where the wave is to come', async () => {
  const alert = track(quake(7.1, 30, { agoS: 25 }));
  const { message, content, mail } = await compose(alert, { rule, home: OMETEPEC, reason: 'escalation' });
  assert.equal(toMessageText(message).title, 'Unacknowledged: Earthquake near Ometepec');
  for (const text of [content.text, mail.text, mail.html]) {
    assert.match(text, /shaking estimated in Ometepec from 23:39:32 UTC\./);
    assert.doesNotMatch(text, / now\b/);
  }
  const distant = await compose(alert, { rule, home: PUEBLA, reason: 'escalation' });
  assert.match(distant.content.text, /Light shaking expected in Puebla in 41 s\./);
});

test('the title stays while the epicentre and the magnitude are revised', async () => {
  const first = quake(5.5);
  const moved = { lat: 16.35, lon: -98.05 };
  const shaking = shakingOfMagnitude(moved, 6.8, first.evidence.shaking);
  const second = { evidence: { ...first.evidence, origin: { ...first.evidence.origin, ...moved }, shaking } };
  const { content } = await compose(track(first, second), { rule, reason: 'worsened', home: PUEBLA });
  assert.equal(content.title, 'Earthquake near Ometepec');
  assert.match(content.text, /in Puebla.*\nUpdate: this earthquake is stronger than first estimated\./);
});

test('without an origin there is no epicentre, no countdown, and no promise of calm', async () => {
  const { evidence, ...change } = quake(shakingOfSites([SOUTH], 5.2));
  const alert = track({ ...change, position: SOUTH, evidence: { ...evidence, origin: undefined } });
  const { content, mail } = await compose(alert, { rule, home: OMETEPEC });
  assert.match(content.text, /\nModerate shaking expected in Ometepec\.\n/);
  assert.match((await compose(alert, { rule })).content.text, /Epicentre and magnitude not known yet\./);
  assert.doesNotMatch(mail.text.replaceAll(/https:\S+/g, ''), /in \d+ s|M\d/);
  assert.doesNotMatch(JSON.stringify(content), DEVICE_DATA);
  assert.match((await compose(alert, { rule, home: PUEBLA })).content.text, /Shaking is possible in Puebla\./);
  const [unlocated, located] = [alert, track(quake(6.8))].map(({ latest }) =>
    drawMapSvg(toMapRenderRequest(latest.evidence, [], [])!),
  );
  const numerals = (svg = '') => [...svg.matchAll(/>([IVX]+)<\/text/g)].map(([, numeral]) => numeral);
  assert.deepEqual([numerals(unlocated), numerals(located)], [['V'], ['VIII', 'VII', 'VI', 'V', 'IV', 'III']]);
  assert.deepEqual(
    [unlocated, located].map((svg) => svg?.includes('l26 26')),
    [false, true],
  );
});

test('an earthquake without an estimate claims no magnitude or intensity', async () => {
  const { content } = await compose(track(quake(undefined)), { rule, home: OMETEPEC });
  assert.match(content.text, /^Drop, cover and hold on\.\nShaking is possible in Ometepec in 2 s\.\nIt began/);
  assert.match((await compose(track(quake(undefined)), { rule })).content.text, /intensity were not estimated\./);
});

test('an account in a warned zone gets the public view, in the shape that webhooks know', async () => {
  const warned_zones = [
    { zone: 'puebla', intensity: 4.4 },
    { zone: 'secret', intensity: 6 },
  ];
  const change = quake({ ...shakingOfMagnitude(EPICENTRE, 7.1), warned_zones }, 30);
  const named = [{ id: 'base', name: 'Secret base', position: OMETEPEC, zones: ['secret'] }];
  const alert = track(change, { actor: 'operator:olga', acknowledged_by: 'olga' });
  const { content, mail, message } = await compose(alert, { rule, zones: ['puebla'], named });
  assert.match(
    content.text,
    /^Drop, cover and hold on\.\nM7\.1 \(estimated\)\. Light shaking expected in Puebla in 39 s\./,
  );
  const body = standardWebhookPreset.write(message, new URL('https://example.org'));
  for (const text of [body, mail.text, mail.html, JSON.stringify(buildWebPushPayload(message))]) {
    assert.doesNotMatch(text, DEVICE_DATA);
    assert.doesNotMatch(text, /Pier|secret|south|olga|fire station|#take/i);
  }
  const { data } = JSON.parse(body) as { data: Record<string, unknown> };
  assert.deepEqual(alertSchema.parse(data['alert']).zones, []);
  assert.deepEqual([data['magnitude'], Math.floor(Number(data['intensity']))], [7.1, 4]);
  assert.match(String(data['arrives_at']), /^2026-02-16T23:40:39/);
  assert.match(String(data['shaking_ends_at']), /^2026-02-16T23:42:/);
});

test('an escalation by SMS keeps whole sentences and the disclaimer', async () => {
  const long = { ...rule, cap: { instruction: 'Open the doors. '.repeat(30) } };
  for (const setting of [{ rule }, { rule: long }]) {
    const [, , ...rest] = renderSms(
      (await compose(track(quake(7)), { ...setting, reason: 'escalation' })).message,
    ).split('\n');
    assert.match(rest[0] ?? '', /^M7\.0 \(estimated\)\. .* in \d+ s\.$/);
    assert.doesNotMatch(rest.join('\n'), /\.\.\./);
    assert.match(rest.join('\n'), DISCLAIMER);
  }
});

test('an earthquake that is over, cancelled or late is quiet, with no arrival times, map or advice', async () => {
  const cancelled = { kind: 'cancelled', actor: 'operator:ana', note: 'Quarry blast' } as const;
  for (const [alert, reason, expected] of [
    [
      track(quake(narrow(5), 100), { kind: 'cleared' }),
      'missed',
      /began and ended.*\nEarthquake near Ometepec\. M5\.0 \(estimated\)\. Very strong shaking estimated in Ometepec\./,
    ],
    [track(quake(5), cancelled), 'cancelled', /Reason: Quarry blast\.\n(?!M5)/],
    [track(quake(5), { kind: 'cancelled' }), 'cancelled', /too few nearby stations/],
    [track(quake(5, 305, { agoS: 300 })), 'raised', /delayed by 5 min.*no longer an early warning/],
  ] as const) {
    const { content, mail, hasMap } = await compose(alert, { rule, reason, home: OMETEPEC });
    assert.match(mail.text, expected);
    assert.doesNotMatch(mail.text + mail.html, /expected|Drop, cover/);
    assert.deepEqual([content.urgency, hasMap], ['quiet', false]);
  }
});

test('a located event that is no earthquake predicts no shaking', async () => {
  const { content, hasMap } = await compose(track(quorumOf('gunshot', 'shot')), { rule: gunshot });
  assert.deepEqual([content.earthquake, content.urgency, hasMap], [undefined, 'normal', false]);
});

test('the subject has the estimate for the recipient, in their language', async () => {
  const subject = async (magnitude: number, language: 'en' | 'es') =>
    (await compose(track(quake(magnitude, 0, { headline: 'Earthquake' })), { rule, home: PUEBLA, language })).mail
      .subject;
  assert.equal(await subject(6.5, 'en'), 'Earthquake near Ometepec: weak shaking expected in Puebla');
  assert.equal(await subject(7.1, 'es'), 'Sismo cerca de Ometepec: se espera una sacudida ligera en Puebla');
});

test('nobody is told to take cover from an earthquake too small to shake anything', async () => {
  assert.doesNotMatch((await compose(track(quake(2)), { rule: earthquake })).mail.text, /Drop, cover/);
  assert.match((await compose(track(quake(6)), { rule: earthquake })).mail.text, /Drop, cover/);
});

test('an all-clear says that another earthquake alert is still active', async () => {
  const { mail } = await compose(track(quake(5), { kind: 'cleared' }), {
    rule,
    reason: 'resolved',
    hasOtherEarthquake: true,
  });
  assert.equal(mail.subject, 'Resolved: Earthquake near Ometepec. Another earthquake alert is still active.');
  for (const part of [mail.text, mail.html])
    assert.match(part, /is resolved\. Another earthquake alert is still active\./);
});

test("a town is not listed again after the recipient's zone that is named after it", async () => {
  const change = quake({ ...shakingOfMagnitude(EPICENTRE, 7.1), warned_zones: [{ zone: 'puebla', intensity: 4.4 }] });
  const named = ['Puebla', 'Hospital'].map((name) => ({ id: name, name, position: PUEBLA, zones: ['puebla'] }));
  const { content } = await compose(track(change), { rule, zones: ['puebla'], zoneName: 'Puebla city', named });
  assert.deepEqual(content.text.match(/in (Puebla|Hospital)( city)?/g), ['in Puebla city', 'in Hospital']);
});

test('a message says "now" exactly as long as the console does', async () => {
  const seen = new Set<boolean>();
  for (const beganS of [5, 11, 12, 47]) {
    const { content, mail } = await compose(track(quake(5, beganS, { agoS: beganS - 5 })), { rule });
    const [place] = content.alert.places ?? [];
    assert.ok(place && 'rule' in content.alert);
    const isNow = warningAt(assessPlace(content.alert, place), Date.now()).phase === 'now';
    seen.add(isNow);
    assert.match(content.text, isNow ? /expected in Ometepec now/ : /estimated in Ometepec from 23:39/);
    assert.match(mail.subject, isNow ? /expected in Ometepec/ : /estimated in Ometepec/);
  }
  assert.equal(seen.size, 2);
});

test('a subscriber with a low estimate reads their own place, and no reassurance until the waves have passed', async () => {
  const { mail } = await compose(track(quake(5)), { rule, home: PUEBLA });
  assert.match(mail.subject, /: shaking is possible in Puebla$/);
  assert.match(mail.text, /Be ready to take cover.*\n.*Shaking is possible in Puebla in 71 s/);
  assert.doesNotMatch(mail.text + mail.html, /little or no|Drop, cover|stations|severity|Minor/i);
  const later = await compose(track(quake(5, 160, { agoS: 155 })), { rule, home: PUEBLA });
  assert.match(later.mail.text, /Little or no shaking estimated in Puebla/);
});

test("a subscriber's closing email has the final estimate, in the routes' time zone if the browser gave none", async () => {
  const alert = track(quake(narrow(7.1), 180), { kind: 'cleared' });
  const closing = async (...routeTimeZones: string[]) =>
    (await compose(alert, { rule, home: PUEBLA, reason: 'resolved', routeTimeZones })).mail.text;
  assert.match(
    await closing('UTC', 'America/Mexico_City'),
    /\nEarthquake near Ometepec\. M7\.1 \(estimated\)\. Light shaking estimated in Puebla\..*It began at 17:37:00 CST/s,
  );
  assert.match(await closing('Europe/Rome', 'America/Mexico_City'), /It began at 23:37:00 UTC/);
});

test('a message gives the current origin time', async () => {
  const { mail } = await compose(track(quake(5), { evidence: quake(5, 4).evidence }), { rule, reason: 'worsened' });
  assert.match(mail.text, /It began at 23:39:56 UTC/);
});

test('a named place stands for its town in the title and the list', async () => {
  const offshore = { lat: 16.5, lon: -100.1 };
  const change = quake(shakingOfMagnitude(offshore, 5.4));
  const evidence = { ...change.evidence, origin: { ...change.evidence.origin, ...offshore } };
  const named = [{ id: 'a', name: 'Acapulco', position: { lat: 16.86, lon: -99.82 }, zones: [] }];
  for (const home of [undefined, { lat: 16.85, lon: -99.91 }]) {
    const { content } = await compose(track({ ...change, evidence }), { rule, named, ...(home && { home }) });
    assert.equal(content.title, 'Earthquake near Acapulco');
    assert.deepEqual(content.text.match(/Acapulco( de)?/g), ['Acapulco']);
  }
});

test('an update repeats that the earthquake was raised late', async () => {
  const alert = { ...track(quake(5, 40), quake(5.5, 40)), detectionDelayMs: 37_000 };
  const { content, mail } = await compose(alert, { rule, reason: 'worsened' });
  for (const text of [content.text, mail.text, mail.html]) assert.match(text, /raised late, 37 s after/);
});

const PAGE = 'https://alerts.example.org/public/earthquakes/a1';
const TOWN = { rule: earthquake, route: { zones: ['puebla'] }, settings: { mode: 'on' } } satisfies Setting;
const warnsPuebla = (beganS = 30, more = {}) =>
  quake({ ...narrow(7.1), warned_zones: [{ zone: 'puebla', intensity: 4.4 }] }, beganS, more);
const bodyOf = (preset: typeof ntfyPreset, message: OutgoingMessage) =>
  JSON.parse(preset.write(message, new URL('https://example.org/town'))) as Record<string, unknown>;

test('a phone gets the action, the place and the seconds at top priority, with a public link', async () => {
  const { message } = await compose(track(warnsPuebla()), TOWN);
  const title = 'Earthquake! Drop, cover and hold on';
  const lead = 'Light shaking in Puebla in 39 s (23:40:39 UTC).';
  const text = `${lead}\nEarthquake near Ometepec. Telltale is not an official warning service.`;
  assert.deepEqual(bodyOf(ntfyPreset, message), {
    topic: 'town',
    title,
    message: text,
    priority: 5,
    tags: ['warning'],
    click: PAGE,
  });
  const home = bodyOf(homeAssistantPreset, message);
  assert.deepEqual(
    [home['title'], home['message'], home['url']],
    [title, text, 'https://alerts.example.org/alerts/a1'],
  );
  const push = buildWebPushPayload(message);
  assert.deepEqual([push.title, push.body, push.url], [title, text, '/public/earthquakes/a1']);
  assert.equal(renderSms(message), `${title}\n${lead}\n${PAGE}`);
});

test('a route without zones leads with a place that can still be warned', async () => {
  const { message } = await compose(track(quake(7.1, 20)), { rule, route: {} });
  assert.match(renderSms(message), /\nLight shaking in Acapulco de Juarez in \d+ s/);
  assert.match(toShortMessageText(message).text, /fire station.*in Ometepec from .*before this warning/s);
});

test('the link is public only if the page shows the earthquake, and never in a request to acknowledge', async () => {
  for (const [status, mode, reason, path] of [
    ['Actual', 'off', 'raised', 'alerts'],
    ['Actual', 'demo', 'raised', 'alerts'],
    ['Exercise', 'on', 'raised', 'alerts'],
    ['Exercise', 'demo', 'raised', 'public/earthquakes'],
    ['Actual', 'on', 'escalation', 'alerts'],
  ] as const) {
    const alert = { ...track(warnsPuebla(30, { status })), ...(mode === 'demo' && { rule: DEMO_EARTHQUAKE_RULE }) };
    const { message } = await compose(alert, { ...TOWN, reason, settings: { mode } });
    assert.equal(toShortMessageText(message).url, `https://alerts.example.org/${path}/a1`);
  }
});

test('language and time zone come from the account, then the route, then the installation', async () => {
  const settings = { language: 'es', time_zone: 'America/Mexico_City' } as const;
  for (const [setting, expected] of [
    [{ route: {} }, ['en', 'UTC']],
    [{ settings, route: {} }, ['es', 'America/Mexico_City']],
    [{ settings, route: { language: 'en', time_zone: 'Etc/UTC' } }, ['en', 'Etc/UTC']],
    [{ settings, language: 'en' }, ['en', 'America/Mexico_City']],
    [{ settings, home: PUEBLA, routeTimeZones: ['Europe/Rome'] }, ['en', 'America/Mexico_City']],
  ] satisfies [Setting, string[]][]) {
    const { message } = await compose(track(quake(5)), { rule, ...setting });
    assert.deepEqual([message.language, message.timeZone], expected);
  }
});

test('an SMS warning is one GSM segment with a clock time, whatever the place and the address', async () => {
  const id = 'daf9823d-0319-8a07-99e7-7676e891eaf2';
  const sms = async (zoneName: string, host: string, language: 'en' | 'es' = 'en', more = {}) => {
    const setting = { ...TOWN, zoneName, publicUrl: `https://${host}`, route: { ...TOWN.route, language } };
    return renderSms((await compose(track(warnsPuebla(30, { alert_id: id, ...more })), setting)).message);
  };
  const long = 'San Pedro Cholula de Rivadavia y sus Juntas Auxiliares del Poniente';
  for (const name of ['Şanlıurfa', 'Łódź “Śródmieście”', '[{~}]'.repeat(20), '東京', long]) {
    for (const host of ['t.mx', 'alerts.example.org', `${'long.'.repeat(20)}org`]) {
      for (const more of [{}, { status: 'Exercise', rule: PUBLIC_DRILL_RULE }]) {
        const text = await sms(name, host, 'es', more);
        assert.match(text, /^[\n -_a-~¡éñ]+$/);
        assert.ok(text.replace(/[[\]{}~^|\\]/g, '..').length <= 160, text);
        assert.match(text, /cubrete.*\n.* en 39 s \(23:40:39 UTC\)/);
      }
    }
  }
  assert.match(await sms('Şanlıurfa', 'alerts.example.org'), /in Sanliurfa in .*\nhttps:\S+\/public$/);
  assert.match(await sms(long, 'alerts.example.org'), /in San Pedro Cholula de .*\. in .*\nhttps:\S+\/public$/);
});

test('a public drill is marked first, and says that there is no earthquake, in every format', async () => {
  const drill = warnsPuebla(30, { status: 'Exercise', rule: PUBLIC_DRILL_RULE });
  for (const [language, mark] of [
    ['en', /^DRILL: .*No earthquake/],
    ['es', /^SIMULACRO: .*No hay sismo/],
  ] as const) {
    for (const [alert, reason] of [
      [track(drill), 'raised'],
      [track(drill, { kind: 'cleared' }), 'resolved'],
    ] as const) {
      const { message, mail } = await compose(alert, { route: { language }, settings: { mode: 'on' }, reason });
      const subscriber = await compose(alert, { home: PUEBLA, language, reason });
      const titles = [toMessageText(message).title, toShortMessageText(message).title, renderSms(message)];
      for (const text of [...titles, mail.subject, subscriber.mail.subject]) assert.match(text, mark);
      assert.doesNotMatch(subscriber.mail.text, /tsunami/);
    }
  }
});

test("an exercise's closing message is marked once in its text", async () => {
  const alert = track(warnsPuebla(200, { status: 'Exercise' }), { kind: 'cleared' });
  const { content } = await compose(alert, { rule, reason: 'resolved', home: PUEBLA });
  assert.match(content.text, /^Exercise\. This is not a real alert\.\n.* near /);
  assert.equal(content.text.match(/Exercise/g)?.length, 1);
});

test("the closing message says that the shaking has passed, with the town's instructions", async () => {
  const settings = { mode: 'on', instructions: 'Meet at the <b>square</b>.\nCall 911.' } as const;
  const alert = track(warnsPuebla(200), { kind: 'cleared' });
  const setting = { rule, settings, reason: 'resolved', home: { lat: 19.43, lon: -99.13 } } as const;
  const { mail } = await compose(alert, setting);
  assert.equal(mail.subject, 'The shaking has passed in Mexico City');
  assert.match(mail.text, /Meet at the <b>square<\/b>\.\nCall 911\.\nCheck for injuries/);
  assert.match(mail.html, /What to do now.*Meet at the &lt;b&gt;square/s);
  assert.ok(mail.text.includes(`${PAGE}?lat=19.43&lon=-99.13&place=Mexico+City&lang=en\n`));
  const spanish = (await compose(alert, { ...setting, language: 'es' })).mail;
  assert.equal(spanish.subject, 'La sacudida ya pasó en Ciudad de México');
  for (const part of [mail.text, mail.html]) assert.match(part, /Earthquake near Ometepec\. M\d\.\d \(estimated\)/);
  assert.match(spanish.text, /Sismo cerca de Ometepec\. M\d\.\d \(estimada\)/);
  assert.doesNotMatch(mail.html + spanish.html, /Resolved|Resuelta|terremoto|severity|stations/i);
  const { message } = await compose(alert, { ...TOWN, settings, reason: 'resolved' });
  assert.match(
    JSON.stringify(bodyOf(ntfyPreset, message)),
    /The shaking has passed in Puebla.*near Ometepec.*Call 911/,
  );
  const early = await compose(track(warnsPuebla(10), { kind: 'cleared' }), setting);
  assert.equal(early.mail.subject, 'Shaking is still possible in Mexico City');
  assert.match(early.mail.text, /Drop, cover and hold on\.\nAfter the shaking:\nMeet at.*tsunami/s);
  const during = (await compose(alert, { ...setting, hasOtherEarthquake: true })).mail;
  assert.match(during.subject, /^Stay covered in Mexico City\. Another/);
  assert.match(
    during.text,
    /still active\. The details below are for the one that has ended:\nEarthquake near Ometepec/,
  );
  assert.match(during.text, /Stay covered until the other has too\. Then:\nMeet at/);
});

test('a push that arrives late still calls a drill a drill', async () => {
  const { message } = await compose(track(warnsPuebla(30, { status: 'Exercise', rule: PUBLIC_DRILL_RULE })), TOWN);
  const { status, late } = buildWebPushPayload(message);
  for (const text of [late?.body, late?.ended.title, late?.ended.body]) assert.match(text ?? '', /^DRILL/);
  assert.equal(status, 'Exercise');
});

/** An earthquake that began `beganS` ago, with a version for each estimate, as the alert log writes them. */
function revised(
  beganS: number,
  ...versions: readonly { atS: number; size: number; south?: number; kind?: 'cleared' }[]
) {
  let evidence: Evidence | undefined;
  const changes = versions.map(({ atS, size, south = 0, ...more }) => {
    const position = { ...EPICENTRE, lat: EPICENTRE.lat - south };
    const shaking = { ...narrow(size), ...shakingOfMagnitude(position, size) };
    const change = quake({ ...shaking, warned_zones: [{ zone: 'puebla', intensity: 3 }] }, beganS, more);
    const next = { ...change.evidence, origin: { ...change.evidence.origin, ...position } };
    const agoS = beganS - atS;
    evidence = accumulateEvidence({ evidence: next, position }, evidence, (Date.now() - agoS * 1000) * 1000);
    return { ...change, evidence, agoS };
  });
  return track(...changes);
}
const WEAK = { atS: 10, size: 6.5 };
const LIGHT = { atS: 20, size: 7.1 };

test('a lower and more distant estimate changes neither the level, the countdown nor the map', async () => {
  const alert = revised(30, LIGHT, { atS: 30, size: 6, south: 0.5 });
  const { content } = await compose(alert, { rule, home: PUEBLA });
  assert.match(content.text, /\nLight shaking expected in Puebla in 41 s\./);
  const { footprints = [] } = toMapRenderRequest(alert.latest.evidence, [], []) ?? {};
  assert.equal(Math.floor(intensityAt(footprints, PUEBLA)), 4);
  const body = bodyOf(homeAssistantPreset, (await compose(alert, { ...TOWN, reason: 'updated' })).message);
  assert.match(`${String(body['intensity'])} ${String(body['arrives_at'])}`, /^4(\.\d)? 2026-02-16T23:40:39/);
});

test('a rise reads as an update, and after the arrival neither counts down nor says "now"', async () => {
  const rise = async (atS: number) =>
    await compose(revised(atS, WEAK, { ...LIGHT, atS }), { ...TOWN, reason: 'worsened' });
  const [early, late] = [await rise(20), await rise(100)];
  assert.match(early.mail.subject, /^Update: Earthquake near Ometepec: M7\.1 \(6\.9 to 7\.3\), light shaking/);
  assert.match(early.mail.text, /\nM7\.1 \(estimated, 6\.9 to 7\.3\)\. Light shaking expected in Puebla in 49 s/);
  assert.match(renderSms(early.message), /^Update: stronger shaking\. Take cover\nLight shaking in Puebla in 49 s \(/);
  assert.match(
    renderSms(late.message),
    /^Update: stay covered\nThe estimate in Puebla has risen to light shaking\. Detected at 23:38:30/,
  );
});

test('a higher severity is not called stronger shaking at a place whose level stays', async () => {
  const alert = revised(20, LIGHT, { ...LIGHT, atS: 21 });
  const configuration = { kind: 'webhook', preset: 'home-assistant', url: 'https://home.example.org' } as const;
  const { message } = await compose(alert, { ...TOWN, reason: 'worsened', configuration });
  assert.equal(bodyOf(homeAssistantPreset, message)['title'], 'Earthquake! Drop, cover and hold on');
});

test('a closing gives a lower final estimate beside the warning, and a magnitude only if it is reliable', async () => {
  const alert = revised(300, LIGHT, { atS: 40, size: 6.5 }, { atS: 300, size: 6.5, kind: 'cleared' });
  const setting = { rule, home: PUEBLA, reason: 'resolved' } as const;
  assert.match(
    (await compose(alert, setting)).mail.text,
    /M6\.5 \(estimated\)\. Weak shaking estimated in Puebla\. The warning was for light shaking\./,
  );
  const doubtful = track(quake(narrow(6.5, 1.2), 300), { kind: 'cleared' });
  assert.doesNotMatch((await compose(doubtful, setting)).mail.text, /M6\.5/);
  const { message, mail } = await compose(doubtful, { ...TOWN, reason: 'resolved' });
  assert.doesNotMatch(renderSms(message), /M6\.5/);
  assert.match(mail.text, /M6\.5 \(estimated, 5\.9 to 7\.1\)/);
});

test('a closing says that an estimate was cut short, and gives residents no magnitude', async () => {
  const { evidence, ...change } = quake(narrow(6.5), 300, { agoS: 295 });
  const warning_history = { origins: [], reached: [], silent_us: (Date.now() - 294_000) * 1000 };
  const ended = accumulateEvidence(
    { evidence: { ...evidence, warning_history }, position: EPICENTRE },
    undefined,
    (Date.now() - 295_000) * 1000,
  );
  const alert = track({ ...change, evidence }, { kind: 'cleared', evidence: ended });
  const { message, content } = await compose(alert, { ...TOWN, reason: 'resolved' });
  const { mail } = await compose(alert, { rule, home: PUEBLA, reason: 'resolved' });
  const forResidents = [toShortMessageText(message).text, mail.text, mail.html];
  for (const words of [content.text, ...forResidents]) assert.match(words, /so it may have been stronger/);
  assert.doesNotMatch(forResidents.join(), /M6\.5/);
});

test('after the shaking, phones and subscribers get only a settled, narrow magnitude, marked as an estimate', async () => {
  const ended = (width: number) => track(quake(narrow(6.5, width), 300), { kind: 'cleared' });
  for (const [alert, reason, isShown] of [
    [ended(0.4), 'resolved', true],
    [ended(1.2), 'resolved', false],
    [{ ...ended(0.4), isPast: true }, 'missed', true],
    [{ ...ended(1.2), isPast: true }, 'missed', false],
    [track(quake(narrow(6.5), 400, { agoS: 395 })), 'raised', true],
    [track(quake(narrow(6.5), 400, { agoS: 395 }), { agoS: 5 }), 'raised', false],
  ] as const) {
    const { message } = await compose(alert, { ...TOWN, reason });
    const { mail } = await compose(alert, { rule, home: PUEBLA, reason });
    const { title, text } = toShortMessageText(message);
    for (const words of [title + text, mail.subject + mail.text]) assert.equal(words.includes('M6.5'), isShown, words);
    const unmarked = /(?<!estimated )M6\.5(?! \(estimated)/;
    assert.doesNotMatch(title + text + renderSms(message) + mail.html, isShown ? unmarked : /M6\.5/);
  }
});

test("a closing gives the official magnitude instead, with the catalogue's place", async () => {
  const ended = track(quake(narrow(6.5), 300), { kind: 'cleared' });
  const official = { magnitude: 7.2, region: 'Oaxaca' };
  const { message } = await compose(ended, { ...TOWN, reason: 'resolved', official });
  const { mail } = await compose(ended, { rule, home: PUEBLA, reason: 'resolved', official });
  for (const words of [toShortMessageText(message).text, mail.text, mail.html]) {
    assert.match(words, /Official: M7\.2, Oaxaca\./);
    assert.doesNotMatch(words, /M6\.5/);
  }
});

test('only a route that opts in sends weak shaking and late rises at a lower priority', async () => {
  for (const [alert, reason, priority] of [
    [revised(10, WEAK), 'raised', 3],
    [revised(20, WEAK, LIGHT), 'worsened', 5],
    [revised(100, WEAK, { ...LIGHT, atS: 100 }), 'worsened', 2],
  ] as const) {
    const priorityWith = async (route: Setting['route']) =>
      bodyOf(ntfyPreset, (await compose(alert, { ...TOWN, reason, route: { ...TOWN.route, ...route } })).message)[
        'priority'
      ];
    assert.deepEqual([await priorityWith({}), await priorityWith({ urgency_by_shaking: true })], [5, priority]);
  }
});

/** An M7.1 whose S wave reaches Puebla after 69 s. The warning ends there after 169 s, and far away later. */
const delayed = (agoS: number, detectedAfterS = 5) => track(warnsPuebla(agoS + detectedAfterS, { agoS }));

test("the instruction and the urgency end with the shaking in the recipient's zones", async () => {
  const during = (await compose(delayed(160), { ...TOWN, rule })).content;
  assert.deepEqual([during.instruction, during.urgency], [rule.cap.instruction, 'emergency']);
  const { content, mail } = await compose(delayed(178), { ...TOWN, rule });
  for (const text of [content.text, mail.text, mail.html]) assert.doesNotMatch(text, /fire station/);
  assert.equal(content.urgency, 'emergency', "the notifier's clock may be ahead");
  assert.equal((await compose(delayed(185), { ...TOWN, rule })).content.urgency, 'quiet');
  const escalation = (await compose(delayed(600), { ...TOWN, rule, reason: 'escalation' })).content;
  assert.deepEqual([escalation.instruction, escalation.urgency], [undefined, 'emergency']);
});

test('a warning stays while an affected zone that it does not name may be shaking', async () => {
  const warned_zones = ['puebla', 'far'].map((zone) => ({ zone, intensity: 4 }));
  const alert = track(quake({ ...narrow(7.1), warned_zones }, 183, { agoS: 178 }));
  const { content } = await compose(alert, { rule, route: { zones: ['puebla', 'far'] } });
  assert.deepEqual([content.instruction, content.urgency], [rule.cap.instruction, 'emergency']);
});

test('stations whose clocks are behind take neither the advice nor the urgency from a warning', async () => {
  for (const behindS of [60, 600]) {
    const { content, message } = await compose(delayed(160, behindS), { ...TOWN, rule });
    assert.deepEqual([content.instruction, content.urgency], [rule.cap.instruction, 'emergency']);
    assert.ok((buildWebPushPayload(message).late?.ended.fromMs ?? Infinity) > Date.now(), 'the push has not expired');
  }
});
