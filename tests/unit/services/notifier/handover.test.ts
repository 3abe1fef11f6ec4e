import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NotificationWorld } from '../../../support/notification-world.ts';

const ESCALATE_TO_BEN = [{ after_s: 300, to: { people: ['ben'] } }];

/** The alert of the rule `warm` has been active for this long. */
function openAlerting(route: object, forS: number): NotificationWorld {
  const world = new NotificationWorld();
  world.setRoute('duty', route);
  world.report('Severe');
  world.advance(forS);
  world.takeDelivered();
  return world;
}

function deliveredIn(world: NotificationWorld, seconds: number): readonly string[] {
  world.advance(seconds);
  return world.takeDelivered().toSorted();
}

test('reminders and escalation go on, also on a route that selects only the old alert', () => {
  const route = { rules: ['warm'], min_severity: 'Severe', remind_every_s: 250, escalation: ESCALATE_TO_BEN };
  const world = openAlerting(route, 200);
  world.handOver('tighter', 'Moderate', () => world.advance(1));
  assert.deepEqual(deliveredIn(world, 90), ['ana raised']);
  assert.deepEqual(deliveredIn(world, 20), ['ben escalation']);
  assert.deepEqual(deliveredIn(world, 150), ['ana reminder']);
  world.handOver('warm', 'Severe');
  assert.deepEqual(deliveredIn(world, 1), ['ana raised', 'ben raised']);
  world.act('clear');
  assert.deepEqual(deliveredIn(world, 1), ['ana resolved', 'ben resolved']);
});

test('after an acknowledgement, those who were told hear only of the end, and others of the start', () => {
  for (const [action, reason] of [
    ['clear', 'resolved'],
    ['cancel', 'cancelled'],
  ] as const) {
    const world = openAlerting({ escalation: ESCALATE_TO_BEN }, 301);
    world.setRoute('new', { rules: ['tighter'], channels: ['phone'] });
    world.act('acknowledge');
    world.handOver('tighter', 'Severe');
    assert.deepEqual(deliveredIn(world, 120), ['phone raised']);
    assert.deepEqual(deliveredIn(world, 120), []);
    world.restart();
    world.act(action);
    assert.deepEqual(deliveredIn(world, 1), [`ana ${reason}`, `ben ${reason}`, `phone ${reason}`]);
    for (let sweep = 0; sweep < 6; sweep += 1) world.advance(61);
    assert.equal(world.storedFields, 0);
  }
});

test('a handover is followed although the clock was set back in the middle of it', () => {
  const world = openAlerting({ channels: ['siren'] }, 1);
  world.handOver('tighter', 'Severe', () => (world.nowMs -= 60_000));
  assert.deepEqual(deliveredIn(world, 120), ['siren raised']);
  reload(world, ['alert-2', 'alert-1'], true);
  assert.deepEqual(deliveredIn(world, 120), []);
});

test('somebody whom the new alert does not reach is told that the old one has ended', () => {
  const world = openAlerting({}, 1);
  world.setRoute('duty', { to: { people: ['ben'] } });
  world.handOver('tighter', 'Severe');
  assert.deepEqual(deliveredIn(world, 1), ['ana cancelled', 'ben raised']);
});

test('a siren stays on until the recovery, although the new alert has not started it', async () => {
  const world = openAlerting({ channels: ['relay'], rules: ['warm'] }, 1);
  world.mutes = [{ until: '2030-01-01T00:00:00Z' }];
  world.handOver('tighter', 'Severe');
  world.handOver('warm', 'Severe');
  for (const seconds of [0, 120, 120]) {
    world.advance(seconds);
    assert.equal((await world.sirenState())?.lead.id, 'alert-3');
  }
  world.act('clear');
  assert.equal(await world.sirenState(), undefined);
});

test('PagerDuty swaps its incidents at once, and a webhook gets no end before the recovery', () => {
  const world = openAlerting({ channels: ['siren', 'pager'], every_channel: true }, 1);
  world.handOver('tighter', 'Severe');
  assert.deepEqual(deliveredIn(world, 30 * 86_400), ['pager cancelled', 'pager raised', 'siren raised']);
  world.act('clear');
  assert.deepEqual(deliveredIn(world, 1), ['pager resolved', 'siren cancelled', 'siren resolved']);
});

/** As after a restart, which also loads alerts from PostgreSQL. */
function reload(world: NotificationWorld, alerts: readonly string[], isRedisLost = false): void {
  if (isRedisLost) world.loseRedis();
  else world.restart();
  for (const alert of alerts) world.importFromDatabase(alert);
}

test('no restart after the recovery brings back the end of the old alert', () => {
  for (let sweeps = 0; sweeps < 7; sweeps += 1) {
    const world = openAlerting({ channels: ['phone', 'siren'], every_channel: true }, 1);
    world.handOver('tighter', 'Severe');
    assert.deepEqual(deliveredIn(world, 1), ['phone raised', 'siren raised']);
    world.act('clear');
    assert.deepEqual(deliveredIn(world, 1), ['phone resolved', 'siren cancelled', 'siren resolved']);
    for (let sweep = 0; sweep < sweeps; sweep += 1) world.advance(31);
    reload(world, ['alert-1']);
    assert.deepEqual(deliveredIn(world, 1), []);
  }
});

test('somebody who got the new alert is not told of the handover after losing the route', () => {
  const world = openAlerting({}, 1);
  world.handOver('tighter', 'Severe');
  assert.deepEqual(deliveredIn(world, 1), ['ana raised']);
  world.setRoute('duty', { to: { people: ['ben'] } });
  reload(world, ['alert-1', 'alert-2']);
  assert.deepEqual(deliveredIn(world, 1), ['ben raised']);
});

test('held ends reach a webhook once, at the recovery, in whichever order the alerts are loaded', () => {
  for (const order of ['123', '132', '213', '231', '312', '321']) {
    const alerts = order.split('').map((number) => `alert-${number}`);
    const world = openAlerting({ channels: ['phone', 'siren'], every_channel: true }, 1);
    for (const rule of ['tighter', 'tightest']) {
      world.handOver(rule, 'Severe');
      assert.deepEqual(deliveredIn(world, 1), ['phone raised', 'siren raised']);
    }
    for (const isRedisLost of [false, true]) {
      reload(world, alerts, isRedisLost);
      assert.deepEqual(deliveredIn(world, 120), [], order);
    }
    world.act('clear');
    world.restart();
    const ends = ['phone resolved', 'siren cancelled', 'siren cancelled', 'siren resolved'];
    assert.deepEqual(deliveredIn(world, 1), ends, order);
    for (const isRedisLost of [false, true]) {
      reload(world, alerts, isRedisLost);
      assert.deepEqual(deliveredIn(world, 1), [], order);
    }
  }
});

test('an alert that is loaded again is not linked to a later excursion', () => {
  const world = openAlerting({ rules: ['warm'] }, 1);
  world.handOver('tighter', 'Severe');
  world.advance(1);
  world.act('clear');
  for (let sweep = 0; sweep < 6; sweep += 1) deliveredIn(world, 61);
  world.report('Severe', 'dev-1', { rule: 'tighter' });
  reload(world, ['alert-1']);
  assert.deepEqual(deliveredIn(world, 1), []);
});
