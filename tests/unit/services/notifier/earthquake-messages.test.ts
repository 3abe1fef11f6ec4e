import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compose, track } from '../../../support/composed-alert.ts';
import { DEVICE_DATA, QUORUM_RULES, quorumOf } from '../../../support/earthquakes.ts';

const [earthquake, gunshot] = QUORUM_RULES;
const rule = { ...earthquake, cap: { instruction: 'Open the fire station doors.' } };
const OMETEPEC = { lat: 16.69, lon: -98.41 };
const ACAPULCO = { lat: 16.85, lon: -99.91 };
const quake = (more = {}) => ({ ...quorumOf('earthquake', 'quake'), ...more });

test('staff get the instruction, the stations, and only towns where strong shaking is expected', async () => {
  const { news, hasMap } = await compose(track(quake()), { rule });
  assert.match(news.text, /^Open the fire station doors\.\n/);
  assert.equal(news.proof, '2 stations within 40 km triggered. Detected in 2 s. Highest reading: 4.57 m/s² at Pier.');
  assert.equal(news.places[0]?.name, 'Ometepec');
  assert.doesNotMatch(news.text, /Acapulco|Oaxaca|Puebla/);
  assert.deepEqual([news.urgency, hasMap], ['emergency', true]);
});

test('a subscriber gets advice and their own location first, and nothing private', async () => {
  const { news, mail } = await compose(track(quake()), { rule, home: OMETEPEC });
  assert.match(news.text, /^Drop, cover and hold on\.\n/);
  assert.equal(news.places[0]?.name, 'Your location, Ometepec');
  assert.doesNotMatch(mail.text + mail.html, /Pier|fire station|#take|m\/s²/);
  assert.doesNotMatch(JSON.stringify(news), DEVICE_DATA);
  const far = await compose(track(quake()), { rule, home: ACAPULCO, language: 'es' });
  assert.match(far.news.text, /^Agáchate, cúbrete y sujétate\./);
  assert.match(far.news.places[0]?.name ?? '', /^Tu ubicación, Acapulco.*más débil\)$/);
});

test('an earthquake that is over, cancelled or late is quiet, with no arrival times, map or advice', async () => {
  const cancelled = { kind: 'cancelled', actor: 'operator:ana', note: 'Quarry blast' } as const;
  for (const [alert, reason, expected] of [
    [track(quake(), { kind: 'cleared' }), 'missed', /began and ended/],
    [track(quake(), cancelled), 'cancelled', /Reason: Quarry blast/],
    [track(quake(), { kind: 'cancelled' }), 'cancelled', /too few nearby stations/],
    [track(quake({ agoS: 300 })), 'raised', /late by 5 min.*already passed/],
  ] as const) {
    const { news, mail, hasMap } = await compose(alert, { rule, reason, home: OMETEPEC });
    assert.match(mail.text, expected);
    assert.doesNotMatch(mail.text + mail.html, /Estimated arrival|Drop, cover/);
    assert.deepEqual([news.urgency, hasMap], ['quiet', false]);
  }
});

test('a located event that is no earthquake predicts no shaking', async () => {
  const { news, hasMap } = await compose(track(quorumOf('gunshot', 'shot')), { rule: gunshot });
  assert.deepEqual([news.places, news.urgency, hasMap], [[], 'normal', false]);
});
