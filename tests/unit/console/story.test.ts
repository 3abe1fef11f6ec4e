import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeGroup, describeValueNow, formatCauseTitle } from '../../../console/components/cause-text.ts';
import { describeProgress, progressOf } from '../../../console/components/delivery-progress.ts';
import { buildStory } from '../../../console/components/story/story-lines.ts';
import { toIncident, type Incident, type Wording } from '../../../console/components/story/story-model.ts';
import { describeGroupOutcome, summariseIncident } from '../../../console/components/story/story-summary.ts';
import { formatTimeOfDay } from '../../../console/format/times.ts';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';
import { en as storyEn } from '../../../console/i18n/story/en.ts';
import { es as storyEs } from '../../../console/i18n/story/es.ts';
import type { Notice } from '../../../contracts/api/alert-notices.ts';
import type { AlertDetails, AlertTransition, Excursion } from '../../../contracts/api/alerts.ts';
import type { Delivery } from '../../../contracts/api/notifications.ts';
import { OUTAGE } from '../../support/listed-outage.ts';

const at = (clock: string): string => `2027-01-05T${clock}:00.000Z`;
const settings = { locale: 'en-GB', timeZone: 'UTC' };
const ENGLISH: Wording = { t: en, words: storyEn, settings, nowMs: Date.parse(at('07:42')) };
const SPANISH: Wording = { ...ENGLISH, t: es, words: storyEs, settings: { ...settings, locale: 'es' } };

function transition(
  kind: AlertTransition['kind'],
  clock: string,
  more: Partial<AlertTransition> = {},
): AlertTransition {
  const times = { at: at(clock), decided_at: at(clock) };
  const unremarkable = { actor: { kind: 'detection' }, note: null, acknowledges: false } as const;
  return {
    version: 1,
    kind,
    severity: 'Severe',
    evidence: { rule_version: 1, readings: [] },
    ...times,
    ...unremarkable,
    ...more,
  };
}

const BY_BEN = { actor: { kind: 'operator', handle: 'ben' } } as const;
const RAISED = transition('raised', '02:25');
const ACKNOWLEDGED = transition('updated', '02:41', { ...BY_BEN, acknowledges: true, note: 'Resetting it' });
const CLEARED = transition('cleared', '03:24');
const DEVICE = { id: 'server', name: 'Server room' };
const EXCURSION: Excursion = {
  measure: 'value',
  metric: 'temperature',
  unit: 'Cel',
  condition: 'above',
  threshold: 28,
  value: 29,
  started_at: at('02:20'),
  ended_at: at('03:24'),
  duration_s: 3840,
  peak: { metric: 'temperature', value: 33.1, at: at('02:52') },
};
const ALERT: AlertDetails = {
  id: 'first',
  version: 3,
  state: 'cleared',
  end_reason: 'recovered',
  severity: 'Severe',
  status: 'Actual',
  headline: 'Too warm',
  rule: { id: 'warm', kind: 'threshold', version: 1 },
  device: DEVICE,
  site: 'North building',
  began_at: at('02:25'),
  raised_at: at('02:25'),
  updated_at: at('03:24'),
  ended_at: at('03:24'),
  strongest: { device: DEVICE, value: 27.6, unit: 'Cel' },
  excursion: EXCURSION,
  transitions: [RAISED, CLEARED],
  position: null,
  near: null,
  acknowledged: null,
  cause: null,
  agreement: null,
  wave: null,
  delay: null,
  zones: [],
  witnesses: [],
  comments: [],
};

const NOBODY = { people: 0, channels: 0, subscribers: 0 };
const notice = (occasion: Notice['occasion'], clock: string, more: Partial<Notice> = {}): Notice => ({
  alert: 'first',
  occasion,
  in_summary: false,
  outcome: 'delivered',
  via: 'ntfy',
  at: at(clock),
  last_at: at(clock),
  messages: 1,
  repeat: false,
  names: ['On-call phone'],
  unnamed: NOBODY,
  reason: null,
  ...more,
});

const incidentOf = (changes: Partial<AlertDetails>, items: Notice[] = []): Incident =>
  toIncident({ ...ALERT, ...changes }, [], { items });
const read = (incident: Incident): string[] =>
  buildStory(incident, ENGLISH).map(({ atMs, title, detail }) =>
    [formatTimeOfDay(atMs, settings, 'minute'), title, detail ?? []].flat().join(' | ').replaceAll('\u00a0', ' '),
  );
const summarise = (incident: Incident, wording = ENGLISH): string[] => summariseIncident(incident, wording).split('\n');

const REFUSED = {
  outcome: 'failed',
  via: 'email',
  names: ['Eva'],
  reason: 'the mailbox is full',
} satisfies Partial<Notice>;
const NIGHT = incidentOf(
  { transitions: [RAISED, ACKNOWLEDGED, CLEARED], comments: [{ id: '1', by: 'ana', at: at('07:00'), text: 'Filter' }] },
  [
    notice('start', '02:25'),
    notice('start', '02:25', REFUSED),
    notice('reminder', '02:30', { messages: 3, last_at: at('02:40') }),
    notice('escalation', '02:35', { via: 'telegram', names: ['Site manager'] }),
    notice('end', '03:24'),
    notice('end', '03:24', REFUSED),
  ],
);

test('a start from before a limit was set says where it comes from', () => {
  const evidence = { ...RAISED.evidence, since_us: Date.parse(at('02:25')) * 1000 };
  const alert = { ...NIGHT.first, transitions: [{ ...RAISED, evidence }] };
  const [began] = read({ ...NIGHT, first: alert });
  assert.match(began ?? '', /^02:20 \| Began .* from stored readings\. .* later \(02:25\), .* limit was new/);
});

test('a night is told in order, with one line for its reminders and one for each failure', () => {
  assert.deepEqual(read(NIGHT), [
    '02:20 | Began | Temperature was above 28 °C.',
    '02:25 | Raised as Severe',
    '02:25 | On-call phone notified | Delivered by ntfy.',
    '02:25 | Could not reach Eva | Notification by email: the mailbox is full.',
    '02:30 | 3 reminders sent | To On-call phone by ntfy, the last at 02:40.',
    '02:35 | Escalated to Site manager | Delivered by Telegram, 10 min after the alert was raised.',
    '02:41 | Acknowledged by ben | “Resetting it”',
    '02:52 | Peak: 33.1 °C | 5.1 °C above the limit.',
    '03:24 | Resolved | Back to 27.6 °C. Notified On-call phone by ntfy.',
    '07:00 | Comment by ana | “Filter”',
  ]);
});

test('the summary has three lines, in both languages and whatever the names contain', () => {
  assert.deepEqual(summarise(NIGHT), [
    'Severe alert: Too warm at Server room, North building',
    'Resolved after 1 h 4 min, from 5 Jan, 02:20 to 03:24 UTC. Peak: 33.1 °C. Limit: above 28 °C.',
    'Notified On-call phone by ntfy. Escalated to Site manager by Telegram. Could not reach Eva by email. Acknowledged by ben at 02:41.',
  ]);
  assert.equal(
    summarise(NIGHT, SPANISH)[1],
    'Resuelta tras 1 h 4 min, de 5 ene, 02:20 a 03:24 UTC. Pico: 33,1 °C. Límite: por encima de 28 °C.',
  );
  assert.equal(summarise(incidentOf({ headline: 'Too\r\nwarm\u2028' })).length, 3);
});

test('recipients without names are counted', () => {
  const lineOf = (more: Partial<Notice>) =>
    read(incidentOf({}, [notice('start', '02:25', { via: 'email', ...more })]))[2];
  assert.equal(
    lineOf({ names: [], unnamed: { ...NOBODY, people: 2 } }),
    '02:25 | 2 people notified | Delivered by email.',
  );
  assert.equal(
    lineOf({ names: ['Ana'], unnamed: { people: 1, channels: 0, subscribers: 4200 }, last_at: at('02:29') }),
    '02:25 | Ana, 1 more person and 4,200 subscribers notified | Delivered by email, the last at 02:29.',
  );
});

test('the summary counts each recipient of several rounds once, and a retry says which message it is', () => {
  const unnamed = { names: [], unnamed: { ...NOBODY, channels: 1 } };
  const incident = incidentOf({}, [
    notice('start', '02:25', unnamed),
    notice('start', '02:26', unnamed),
    notice('start', '02:27', { ...unnamed, repeat: true }),
    notice('end', '03:25', { outcome: 'retrying' }),
  ]);
  assert.equal(summarise(incident)[2], 'Notified 2 recipients by ntfy. Not acknowledged.');
  assert.match(read(incident).at(-1) ?? '', /Still trying to tell On-call phone that the alert has ended/);
});

test('the summary tells a failed escalation, and a message that came only after the end, from the others', () => {
  const incident = incidentOf({}, [
    notice('start', '02:25', { outcome: 'failed' }),
    notice('escalation', '02:40', { outcome: 'failed', names: ['Owner'] }),
    notice('missed', '03:30'),
  ]);
  assert.equal(
    summarise(incident)[2],
    'Could not reach On-call phone by ntfy. Could not escalate to Owner by ntfy. ' +
      'Only after the end, notified On-call phone by ntfy. Not acknowledged.',
  );
});

test('deliveries have arrived only if all have, and have failed if one has', () => {
  const withOneDelivered = (state: 'delivered' | 'waiting' | 'failed', attempts: object[] = []) =>
    progressOf([
      { state: 'delivered', attempts: [{}] },
      { state, attempts },
    ]);
  assert.deepEqual(
    [
      withOneDelivered('delivered'),
      withOneDelivered('waiting'),
      withOneDelivered('waiting', [{}]),
      withOneDelivered('failed'),
    ],
    ['arrived', 'sending', 'failed', 'failed'],
  );
});

test('the story says that nobody was notified only when that is known', () => {
  const thirdLine = (incident: Incident) => summarise(incident)[2];
  assert.match(read(incidentOf({})).join('\n'), /02:25 \| Nobody was notified \| No message is on record/);
  assert.equal(
    thirdLine(incidentOf({}, [notice('start', '02:25', REFUSED)])),
    'Nobody was notified. Could not reach Eva by email. Not acknowledged.',
  );
  for (const incident of [
    incidentOf({}, [notice('start', '02:25', { outcome: 'partial' })]),
    toIncident(ALERT, [], undefined),
    toIncident(ALERT, [], { items: [], expired: true }),
  ]) {
    assert.doesNotMatch([...read(incident), thirdLine(incident)].join(), /Nobody/);
  }
});

test('a withdrawn acknowledgement is no answer, and a planned escalation is not told as sent', () => {
  const active = incidentOf(
    {
      state: 'active',
      ended_at: null,
      excursion: { ...EXCURSION, ended_at: null },
      transitions: [RAISED, ACKNOWLEDGED, transition('updated', '07:30', BY_BEN)],
    },
    [notice('start', '02:25'), notice('escalation', '08:00', { outcome: 'waiting', names: ['Eva'], via: 'push' })],
  );
  assert.deepEqual(read(active).slice(-3), [
    '02:52 | Peak so far: 33.1 °C | 5.1 °C above the limit.',
    '07:30 | Acknowledgement withdrawn by ben',
    '08:00 | Escalation to Eva scheduled | By web push.',
  ]);
  assert.deepEqual(summarise(active).slice(1), [
    'Active for 5 h 22 min, since 5 Jan, 02:20 UTC. Peak so far: 33.1 °C. Limit: above 28 °C.',
    'Notified On-call phone by ntfy. Not acknowledged.',
  ]);
});

test('alerts that follow each other are one story, with the first start and the worst peak', () => {
  const first: AlertDetails = {
    ...ALERT,
    state: 'cancelled',
    end_reason: 'replaced',
    unmonitored: true,
    transitions: [RAISED, transition('cancelled', '03:00')],
  };
  const second: AlertDetails = {
    ...ALERT,
    id: 'second',
    follows: 'first',
    replaces: 'first',
    raised_at: at('03:00'),
    excursion: { ...EXCURSION, threshold: 27.8, peak: { metric: 'temperature', value: 31, at: at('03:01') } },
    transitions: [transition('raised', '03:00'), CLEARED],
  };
  const told = read(toIncident(second, [first], undefined));
  assert.deepEqual(told, read(toIncident(first, [second], undefined)));
  assert.deepEqual(told.slice(2), [
    '02:52 | Peak: 33.1 °C | 5.1 °C above the limit.',
    '03:00 | Moved to another rule',
    '03:00 | Took over from the alert of another rule | Limit until then: above 28 °C. From then on: above 27.8 °C.',
    '03:00 | Raised as Severe',
    '03:24 | Resolved | Back to 27.6 °C.',
  ]);
});

test('each kind of rule begins and ends in its own words', () => {
  const storyOf = (changes: Partial<AlertDetails>) =>
    read(toIncident({ ...ALERT, ...changes }, [], undefined)).map((line) => line.slice('02:20 | '.length));
  const of = (more: Partial<Excursion>) => storyOf({ excursion: { ...EXCURSION, peak: null, ...more } });
  const rest = ['Raised as Severe', 'Resolved'];
  assert.deepEqual(of({ measure: 'boolean', metric: 'water_leak', value: 1 }), ['Began | Leak detected.', ...rest]);
  assert.deepEqual(of({ measure: 'rate', metric: 'level', unit: 'm', threshold: 2, window_s: 1, value: 3 }), [
    'Began | Level changed at a rate above 2 m/s. Rate when raised: 3 m/s.',
    ...rest,
  ]);
  assert.deepEqual(of({ measure: 'silence', threshold: 300 }), [
    'Last reading received',
    'Raised as Severe | No readings for more than 5 min.',
    'Resolved',
  ]);
  const raised = { text: 's - r', value: 23, unit: 'K', limit: 20, inputs: [] };
  const formula = { ...EXCURSION, threshold: 20, raised, latest: raised };
  assert.deepEqual(storyOf({ excursion: undefined, formula }), [
    'Began | When raised: s - r was 23 K, above 20 K.',
    'Raised as Severe',
    'Peak: 33.1 K',
    'Resolved',
  ]);
});

const plain = (text: string | undefined) => text?.replaceAll('\u00a0', ' ');

test('a card names who was notified and who was not, and says when it escalates', () => {
  const delivery = (name: string, state: Delivery['state'], more: Partial<Delivery> = {}): Delivery => ({
    id: name,
    purpose: 'alert',
    alert: null,
    route: null,
    channel: { id: name, name, kind: 'webhook' },
    recipient: null,
    recipient_key: name,
    state,
    reason: null,
    attempts: [],
    created_at: at('07:34'),
    due_at: null,
    done_at: null,
    ...more,
  });
  const describe = (...deliveries: Delivery[]) => plain(describeProgress(deliveries, ENGLISH, ({ name }) => name));
  assert.equal(
    describe(
      delivery('Email', 'delivered', { recipient: { handle: 'ana', name: 'Ana' } }),
      delivery('Phone', 'delivered'),
      delivery('Phone', 'delivered', { purpose: 'reminder' }),
      delivery('Pager', 'failed'),
      delivery('Ben', 'delivered', { purpose: 'escalation' }),
      delivery('Owner', 'waiting', { purpose: 'escalation', due_at: at('07:44') }),
    ),
    'Ana and Phone notified · Escalated to Ben · Could not reach Pager · Escalates in 2 min',
  );
  assert.equal(describe(delivery('Phone', 'waiting', { due_at: at('07:41') })), 'Notifying Phone');
  assert.equal(
    describe(delivery('Phone', 'skipped'), delivery('Phone', 'waiting', { due_at: at('23:00') })),
    undefined,
  );
});

test('a card gives the value now in its display unit, and says if it is stale', () => {
  const latest = { name: 'temperature', value: 30, unit: 'Cel', at: at('07:30'), stale: false, per_s: null };
  const inFahrenheit = { display_unit: 'degF' };
  assert.equal(
    plain(describeValueNow({ ...EXCURSION, ...inFahrenheit }, { ...latest, ...inFahrenheit }, false, ENGLISH)),
    'Now: 86 °F (limit when raised: above 82.4 °F).',
  );
  assert.match(plain(describeValueNow(EXCURSION, latest, true, ENGLISH)) ?? '', /^Stale value from 12 min ago: 30 °C/);
});

test('an outage and a recurrence are worded as their messages are', () => {
  const describe = (more: Partial<AlertDetails>) =>
    [formatCauseTitle, describeGroup].map((word) => plain(word({ ...ALERT, ...more }, ENGLISH)));
  assert.deepEqual(describe({ outage: OUTAGE }), [
    'North: 30 devices offline since 02:10',
    'Several devices at this site went offline together. Check its power and network. Not watched: Freezer 1, Freezer 2, Gate and 27 more.',
  ]);
  assert.deepEqual(describe({ recurrence: 'first', crossings: 17, first_crossing_at: at('02:25') }), [
    'Server room keeps crossing 28 °C',
    'Crossed 17 times since 02:25.',
  ]);
});

test('the story of an outage or a recurrence has the state and duration of the whole', () => {
  const outcome = (more: Partial<AlertDetails>) => plain(describeGroupOutcome(incidentOf(more, []), ENGLISH));
  const crossed = { first_crossing_at: at('07:00'), last_crossing: { id: 'last', ended_at: at('07:40') } };
  assert.equal(outcome({ ...crossed, settles_at: at('08:40') }), 'Active for 42 min');
  assert.equal(outcome(crossed), 'Ended after 40 min');
  const outage = { ...OUTAGE, began_at: at('02:10'), ended_at: at('02:30') };
  assert.equal(outcome({ outage }), 'Ended after 20 min');
  assert.match(describeGroup({ ...ALERT, outage }, ENGLISH) ?? '', /Did not come back: Freezer 1/);
});

test("the story of an outage's alert calls its covered messages neither failed nor late", () => {
  const covered = [notice('start', '02:25', { outcome: 'skipped' }), notice('end', '23:00', { outcome: 'waiting' })];
  const story = read(incidentOf({ outage: OUTAGE }, covered)).join('\n');
  assert.match(story, /this alert is reported with its group/);
  assert.doesNotMatch(story, /Nobody|Not sent|scheduled|waiting/);
});
