import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatMetricNames, formatDisplayValue } from '../../../console/format/measures.ts';
import { describeQuorum, describePeakReading, formatAlertTitle } from '../../../console/components/alert-text.ts';
import { formatRejectionDetail } from '../../../console/format/rejection-detail.ts';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';
import { isPresenceUnknown } from '../../../console/pages/overview/devices-online.ts';
import type { NoTriggerReason, StationEvidence } from '../../../contracts/api/alerts.ts';
import { PROBLEM_CODES } from '../../../contracts/protocol/problem.ts';

/** Numbers stay with their units. */
const said = (text: string | undefined): string | undefined => text?.replaceAll('\u00a0', ' ');

const QUAKE = {
  headline: 'Earthquake',
  status: 'Actual',
  state: 'active',
  near: { name: 'Pinotepa Nacional', distance_m: 15_000 },
  device: null,
  cause: null,
  agreement: { votes: 3, needed: 3, listening: 3, within_m: 150_000, took_s: 11.35 },
  strongest: { device: { id: 'mx-006', name: 'Ometepec' }, value: 1.906, unit: 'm/s2' },
} as const;

test('a quorum is a sentence', () => {
  assert.equal(formatAlertTitle(QUAKE, en), 'Earthquake near Pinotepa Nacional');
  assert.equal(
    said(describeQuorum(QUAKE, en, 'en-GB')),
    '3 stations triggered. The quorum of 3 was reached 11.4 s after the first trigger.',
  );
  assert.equal(said(describePeakReading(QUAKE, en, 'en-GB')), 'Peak at Ometepec: 1.9 m/s².');
  const witness = (reason: NoTriggerReason): StationEvidence => ({
    id: null,
    name: null,
    position: null,
    distance_m: null,
    vote: null,
    no_vote: { reason, since: null, behind_ms: null },
  });
  const { agreement } = QUAKE;
  assert.equal(
    describeQuorum({ agreement: { ...agreement, needed: 2, strong_motion: true } }, en, 'en-GB'),
    '3 stations triggered. Raised by sustained strong motion at 2 sites.',
  );
  const town = {
    agreement: { votes: 9, needed: 4, listening: 9, within_m: 40_000, took_s: 3.1 },
    witnesses: [
      witness('not-felt'),
      witness('silent'),
      witness('too-far'),
      { ...witness('not-felt'), distance_m: 45_000 },
    ],
  };
  assert.equal(
    said(describeQuorum(town, en, 'en-GB')),
    '9 of 10 online stations within 40 km triggered. The quorum of 4 was reached 3.1 s after the first trigger.',
  );
  assert.equal(
    said(describeQuorum(QUAKE, es, 'es')),
    'Se activaron 3 estaciones. El quórum de 3 se alcanzó 11,4 s después de la primera activación.',
  );
});

test('devices are not reported offline while their worker is down', () => {
  assert.equal(isPresenceUnknown([{ code: 'no-worker' }]), true);
  assert.equal(isPresenceUnknown([{ code: 'shards-unowned' }]), true);
  assert.equal(isPresenceUnknown([{ code: 'zone-offline' }]), false);
});

test('an exercise says so before anything else', () => {
  assert.equal(formatAlertTitle({ ...QUAKE, status: 'Exercise' }, en), 'Exercise: Earthquake near Pinotepa Nacional');
  assert.equal(formatAlertTitle({ ...QUAKE, status: 'Exercise' }, es), 'Simulacro: Sismo cerca de Pinotepa Nacional');
});

test('axes of one sensor are read as axes', () => {
  assert.equal(formatMetricNames(['acc_x', 'acc_y', 'acc_z']), 'x y z');
  assert.equal(formatMetricNames(['temperature', 'humidity']), 'temperature, humidity');
  assert.equal(formatMetricNames(['acc_x']), 'acc_x');
});

/** What no device is told about a pack: they are about requests of other kinds. */
const OTHERS = new Set([
  'not-found',
  'method-not-allowed',
  'request-timeout',
  'headers-too-large',
  'enrolment-token-invalid',
  'key-invalid',
  'device-exists',
  'key-exists',
  'too-many-keys',
]);

test('each code by which a pack is refused has words and a way out, in each language', () => {
  for (const { rejections: refusal, language } of [en, es]) {
    for (const code of PROBLEM_CODES.filter((each) => !OTHERS.has(each))) {
      const [what, fix] = refusal[code] ?? [];
      assert.ok(what !== undefined && fix !== undefined && fix.length > 10, `${language}: ${code}`);
    }
  }
});

test('a reading keeps its sign and its decimals, without padding or floating-point noise', () => {
  const values = [-5.1, Math.fround(-18.4), 0, 1013.25, 0.00012, 12_345_678];
  assert.deepEqual(
    values.map((value) => formatDisplayValue(value, null, 'en')),
    ['−5.1', '−18.4', '0', '1,013.25', '0.00012', '12,345,678'],
  );
  assert.equal(said(formatDisplayValue(-5.1, 'Cel', 'es')), '−5,1 °C');
});

test('a card names its device once, says which limit it shows, and explains a start long before the alert', () => {
  const startedAt = '2027-01-04T08:00:00Z';
  const excursion = {
    measure: 'value',
    metric: 'pressure',
    unit: 'psi',
    condition: 'above',
    threshold: 30,
    value: 31,
    peak: { metric: 'pressure', value: 35, at: startedAt },
    started_at: startedAt,
    ended_at: null,
    duration_s: null,
  } as const;
  const alert = { ...QUAKE, headline: 'Pump alarm', device: { id: 'p', name: 'pump' }, excursion };
  assert.equal(formatAlertTitle(alert, en), 'Pump alarm');
  assert.equal(formatAlertTitle({ ...alert, device: { id: 'p', name: 'Well' } }, en), 'Pump alarm at Well');
  const describe = (beganAt: string) => said(describePeakReading({ ...alert, began_at: beganAt }, en, 'en-GB'));
  const peak = 'Peak so far: 35 psi (limit when raised: above 30 psi).';
  assert.equal(describe('2027-01-04T08:10:00Z'), peak);
  assert.equal(
    describe('2027-01-05T10:00:00Z'),
    `${peak} The value had already been beyond this limit for 1 d 2 h when the alert was raised.`,
  );
});

test('a rejection starts with its metric, if that is known', () => {
  assert.equal(formatRejectionDetail('/4/u t2: is unknown', en), 't2 (reading 5, unit): is unknown');
  assert.equal(
    formatRejectionDetail('/0/t is too old: set the clock', en),
    'Reading 1, time: is too old: set the clock',
  );
});
