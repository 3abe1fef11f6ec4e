import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compose, track } from '../../../support/composed-alert.ts';
import { NotificationWorld } from '../../../support/notification-world.ts';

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
};
const evidenceOf = (value: number) => ({
  rule_version: 1,
  limit: 207,
  readings: [{ device: 'meter', metric: 'v', time_us: Date.now() * 1000, value }],
});
const measuredFrom = (atMs: number) => ({
  version: 1,
  started_ms: atMs,
  ended_ms: null,
  is_boolean: false,
  peak: null,
});

test('the start of the first message survives restarts and handovers', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', {});
  const start = { atMs: world.nowMs - 90_000, isUncertain: false };
  world.starts = { [world.report('Severe')]: start };
  world.advance(1);
  world.takeDelivered();
  world.starts = {};
  for (const rule of ['tighter', 'warm']) {
    world.restart();
    world.handOver(rule, 'Severe');
    world.advance(200);
  }
  world.restart();
  world.act('clear');
  world.advance(1);
  assert.deepEqual(
    world.attempts.map((each) => each.start),
    [start, start, start],
  );
});

test('an all-clear without readings repeats the start of the opening message', async () => {
  const alert = track({ evidence: evidenceOf(200), agoS: 68 });
  const opening = await compose(alert, { rule, excursion: measuredFrom(alert.beganMs - 96_000) });
  const cleared = track({ evidence: evidenceOf(200), agoS: 68 }, { evidence: evidenceOf(230), kind: 'cleared' });
  const { content } = await compose({ ...cleared, start: opening.start }, { rule, reason: 'resolved' });
  assert.equal(content.began, opening.content.began);
  assert.match(content.text, /lasted 2 min 44 s/);
});

test('a handover gives the start of the old alert, also if the readings are late or out of reach', async () => {
  const old = await compose(track({ evidence: evidenceOf(200), agoS: 48 }), { rule });
  const next = { ...track({ evidence: { ...evidenceOf(200), replaces: 'old' } }), start: old.start };
  for (const setting of [{ rule }, { rule, excursion: measuredFrom(next.beganMs) }])
    assert.equal((await compose(next, setting)).content.began, old.content.began);
});
