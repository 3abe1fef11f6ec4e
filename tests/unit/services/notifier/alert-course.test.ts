import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compose, track } from '../../../support/composed-alert.ts';
import { FIXED_NOW_MS, useFixedDate } from '../../../support/fixed-date.ts';
import { NotificationWorld, OUTAGE } from '../../../support/notification-world.ts';

useFixedDate();

const rule = {
  id: 'mains',
  version: 1,
  kind: 'threshold',
  severity: 'Minor',
  headline: 'Low voltage',
  scope: { metrics: ['v'] },
  when: 'below',
  limit: 207,
  clear_limit: 210,
  duration_s: 600,
};
const reading = (value: number, limit = 207) => ({
  evidence: {
    rule_version: 1,
    limit,
    readings: [{ device: 'meter', metric: 'v', time_us: FIXED_NOW_MS * 1000, value }],
  },
});
const RAISED = { ...reading(205.2), agoS: 312 };
const WORSE = { ...reading(150, 180), severity: 'Extreme', agoS: 100 } as const;
const CLEARED = { ...reading(230, 210), kind: 'cleared' } as const;

test('a recipient whose zones the device has left gets the same times, and no name or value', async () => {
  for (const [alert, reason] of [
    [track(RAISED, WORSE), 'worsened'],
    [track(RAISED, WORSE, reading(205)), 'reminder'],
    [track(RAISED, WORSE, CLEARED), 'resolved'],
  ] as const) {
    const full = (await compose(alert, { rule, reason })).content;
    const { content, mail } = await compose(alert, { rule, reason, zones: ['north'] });
    assert.deepEqual([content.began, content.timeline], [full.began, full.timeline]);
    assert.match(mail.text, /outside your zones/);
    assert.doesNotMatch(mail.subject + mail.text + mail.html, /Mains meter|\d V\b/);
    assert.doesNotMatch(full.text, /your zones/);
  }
});

test('a message names a higher severity that has passed, also without the database', async () => {
  for (const reason of ['worsened', 'reminder'] as const) {
    const { text } = (await compose(track(RAISED, WORSE, reading(205)), { rule, reason })).content;
    assert.match(text, /higher earlier: Extreme at .+ \(150 V\)/);
    assert.doesNotMatch(text, /has worsened/);
  }
});

test('a person is notified once of a higher severity that came and went between two messages', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', { channels: ['mail'] });
  world.report('Minor');
  world.advance(10);
  world.replies.set('mail', OUTAGE);
  world.report('Severe');
  world.report('Minor');
  world.advance(1);
  world.replies.clear();
  world.advance(70);
  world.report('Minor');
  world.advance(70);
  const delivered = world.attempts.filter(({ outcome }) => outcome === 'delivered');
  assert.deepEqual(
    delivered.map(({ reason }) => reason),
    ['raised', 'worsened'],
  );
});

test('an excursion with one reading before a gap has only an upper bound', async () => {
  const alert = track(RAISED, CLEARED);
  const startedMs = Math.round(alert.beganMs);
  const times = { started_ms: startedMs, ended_after_ms: startedMs, ended_ms: startedMs + 223_000 };
  const excursion = { version: 2, ...times, is_boolean: false, peak: null };
  const { text } = (await compose(alert, { rule, reason: 'resolved', excursion })).content;
  assert.match(text, /low for up to 4 min,/);
});

test('a past excursion whose readings are not stored yet may hide a gap, so its duration is a maximum', async () => {
  const alert = { ...track({ ...RAISED, agoS: 35.5 * 3600 }, CLEARED), isPast: true };
  const { text } = (await compose(alert, { rule, reason: 'resolved' })).content;
  assert.match(text, /low for up to 1 d 12 h,/);
});
