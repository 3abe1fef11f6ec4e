import assert from 'node:assert/strict';
import { test } from 'node:test';
import { firstDueMsOf } from '../../../../core/notifications/delivery.ts';
import { NotificationWorld, OUTAGE } from '../../../support/notification-world.ts';

function open(route: object) {
  const world = new NotificationWorld();
  world.setRoute('duty', route);
  const within = (seconds: number): readonly string[] => {
    world.advance(seconds);
    return world.takeDelivered();
  };
  return { world, within };
}

test('the end of a lost alert reaches the siren, but only once the alert after it is over too', () => {
  const { world, within } = open({ channels: ['siren'] });
  const lost = world.report('Severe');
  within(1);
  world.loseRedis();
  world.report('Severe', 'dev-1', { alert_id: 'next', kind: 'raised', version: 0 });
  assert.deepEqual(within(1), ['siren raised']);
  world.importFromDatabase(lost);
  assert.deepEqual(within(100), []);
  world.act('clear');
  world.advance(1);
  assert.deepEqual(world.attempts.map(({ alert, kind }) => `${alert} ${kind}`).sort(), [
    `${lost} cleared`,
    'next cleared',
  ]);
});

test('a waiting cancellation is imported as one, although a later alert is already tracked', () => {
  const { world, within } = open({ all_clear: false });
  const first = world.report('Minor');
  within(1);
  world.replies.set('mail', OUTAGE);
  world.act('cancel');
  within(1);
  world.loseRedis();
  world.replies.clear();
  world.report('Minor');
  world.importFromDatabase(first);
  assert.deepEqual(within(10), ['ana cancelled', 'ana raised']);
});

test('an alert that is first seen in the middle of its life is not escalated again', () => {
  const { world, within } = open({ escalation: [{ after_s: 300, to: { people: ['ben'] } }] });
  const alert = world.report('Minor');
  assert.deepEqual(within(400), ['ana raised', 'ben escalation']);
  world.loseRedis();
  world.report('Minor');
  world.importFromDatabase(alert);
  assert.deepEqual(within(1000), []);
});

test('an alert that is raised after the clock has gone back is sent', () => {
  const { world, within } = open({ channels: ['siren'] });
  world.report('Severe');
  world.act('clear');
  within(1);
  world.nowMs -= 5000;
  world.report('Severe');
  assert.deepEqual(within(1), ['siren raised']);
});

test('after an outage, an overdue reminder waits for detection to catch up, so it does not precede the all-clear', () => {
  const { world, within } = open({ remind_every_s: 600 });
  world.report('Minor', 'recovers');
  world.report('Minor', 'stays-warm');
  within(1);
  world.restart({ downS: 900 });
  assert.deepEqual(within(20), []);
  world.act('clear', 'recovers');
  assert.deepEqual(within(1), ['ana resolved']);
  assert.deepEqual(within(40), ['ana reminder']);
  assert.deepEqual(within(590), []);
});

test('a reminder that a restart interrupted does not follow the all-clear', () => {
  const { world, within } = open({ remind_every_s: 600 });
  world.report('Minor');
  within(1);
  world.delays.set('mail', 5000);
  within(600);
  assert.deepEqual(
    world.attempts.map(({ reason }) => reason),
    ['reminder'],
  );
  world.restart({ sendersDie: true, downS: 30 });
  assert.deepEqual(within(20), []);
  world.act('clear');
  assert.deepEqual(within(1000), ['ana resolved']);
});

test('a delay counts from when the notification was due, through an outage and a fallback', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', { channels: ['mail', 'phone'], escalation: [{ after_s: 60, channels: ['desks'] }] });
  world.replies.set('mail', OUTAGE);
  world.report('Severe');
  world.nowMs += 13_000;
  world.advance(1);
  world.restart({ downS: 100 });
  world.advance(1);
  world.setRoute('added-later', { channels: ['siren'] });
  world.advance(1);
  const delays = [...world.history.values()]
    .filter(({ state }) => state === 'delivered')
    .map((each) => `${each.channel} ${Math.round(((each.doneMs ?? 0) - firstDueMsOf(each)) / 1000)}`);
  assert.deepEqual(delays.toSorted(), ['desks 41', 'phone 13', 'siren 0']);
});
