import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import { compose, track } from '../../../support/composed-alert.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';
import { NotificationWorld, ORIGIN, OUTAGE } from '../../../support/notification-world.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

useFixedDate();

function open() {
  const world = new NotificationWorld();
  const within = (seconds: number): readonly string[] => {
    world.advance(seconds);
    return world.takeDelivered().toSorted();
  };
  return { world, within };
}

/** An M5.2 under the zone `north`. `siren` has a siren route, and `horn` logs every alert. */
function openEarthquake({ sizeDegrees = 0.1, agoS = 4 } = {}) {
  const { world, within } = open();
  const { lat, lon } = ORIGIN;
  const ring: [number, number][] = [
    [lon, lat],
    [lon + sizeDegrees, lat],
    [lon, lat + sizeDegrees],
    [lon, lat],
  ];
  world.zoneShapes.set('north', {
    name: 'North',
    outline: new ZoneOutline({ type: 'MultiPolygon', coordinates: [[ring]] }),
  });
  world.setRoute('siren', { zones: ['north'], min_intensity: 4, channels: ['siren'] });
  world.setRoute('log', { channels: ['horn'] });
  const origin = { ...ORIGIN, depth_m: 10_000, time_us: (world.nowMs - agoS * 1000) * 1000, error_m: 1000 };
  const shaking = { ...shakingOfMagnitude(ORIGIN, 5.2), warned_zones: [{ zone: 'north', intensity: 6 }] };
  const evidence = { rule_version: 1, origin, shaking, readings: [] };
  world.report('Severe', 'quake', { rule: 'earthquake', rule_kind: 'quorum', evidence });
  return { world, within };
}

test('a siren that recovers after the shaking gets only the end, and a logging webhook start and end', () => {
  const { world, within } = openEarthquake();
  world.replies.set('siren', OUTAGE).set('horn', OUTAGE);
  within(50);
  world.replies.clear();
  assert.deepEqual(within(70), ['horn raised']);
  assert.ok([...world.history.values()].some(({ note }) => note === 'the shaking had passed'));
  world.act('clear', 'quake');
  assert.deepEqual(within(70), ['horn resolved', 'siren missed']);
});

test('after a notifier outage a siren starts only if part of its zone may still be shaking', () => {
  for (const [downS, sizeDegrees, expected] of [
    [25, 0.1, ['horn raised', 'siren raised']],
    [55, 0.1, ['horn raised']],
    [55, 2, ['horn raised', 'siren raised']],
  ] as const) {
    const { world, within } = openEarthquake({ sizeDegrees });
    world.restart({ downS });
    assert.deepEqual(within(1), expected);
  }
});

test('a fresh warning starts the siren even if the clocks disagree', () => {
  assert.deepEqual(openEarthquake({ agoS: 200 }).within(1), ['horn raised', 'siren raised']);
});

test('an alert that began and ended during a notifier outage is reported', () => {
  const { world, within } = open();
  world.setRoute('duty', {});
  const alert = world.report('Severe');
  world.act('clear');
  world.importFromDatabase(alert);
  assert.deepEqual(within(1), ['ana missed']);
});

test('an excursion in a backlog is one message for people, and a start and an end for machines', () => {
  const { world, within } = open();
  world.setRoute('duty', {});
  world.setRoute('log', { channels: ['horn'] });
  world.detectionLagMs = 80_000;
  world.report('Severe');
  assert.deepEqual(within(2), ['horn raised']);
  world.act('clear');
  assert.deepEqual(within(10), ['ana missed', 'horn resolved']);
  world.report('Severe');
  assert.deepEqual(within(6), ['ana raised', 'horn raised']);
});

test('the first message says that an alert was raised late', async () => {
  const { content } = await compose({ ...track({}), detectionDelayMs: 80_000 }, {});
  assert.match(content.text, /\nThis alert was raised late, 1 min after the time of its readings\./);
});

test('a first earthquake warning says that it is late before a minute has passed', async () => {
  const { content } = await compose(track({ rule_kind: 'quorum', agoS: 40 }), {});
  assert.match(content.text, /delayed by 40 s/);
});

test('channels that recover together deliver a waiting message once, and a new one too', () => {
  for (const isNew of [false, true]) {
    for (let downS = 20; downS < 50; downS += 3) {
      const { world, within } = open();
      world.setRoute('duty', { channels: ['mail', 'push'] });
      world.replies.set('mail', OUTAGE).set('push', OUTAGE);
      world.report('Severe');
      within(downS);
      world.replies.clear();
      world.delays.set('mail', 300).set('push', 300);
      if (isNew) world.report('Severe', 'dev-2');
      assert.deepEqual(within(120), isNew ? ['ana raised', 'ana raised'] : ['ana raised']);
    }
  }
});

test('a siren gets its end within 15 s of recovering', () => {
  const { world, within } = open();
  world.setRoute('duty', { channels: ['siren'] });
  world.report('Severe');
  within(1);
  world.replies.set('siren', OUTAGE);
  world.act('clear');
  within(30);
  world.replies.clear();
  assert.deepEqual(within(15), ['siren resolved']);
});

test('an escalation that fell due in a notifier outage uses only the preferred channel', () => {
  const { world, within } = open();
  world.setRoute('duty', { channels: ['mail', 'push'], escalation: [{ after_s: 45, to: { people: ['ben'] } }] });
  world.report('Severe');
  within(1);
  world.restart({ downS: 84 });
  assert.deepEqual(within(10), ['ben escalation']);
});

test('an earthquake that began and ended during a notifier outage is reported, and starts no siren', () => {
  const { world, within } = openEarthquake();
  world.setRoute('duty', {});
  world.nowMs += 75_000;
  world.act('clear', 'quake');
  world.importFromDatabase('alert-1');
  assert.deepEqual(within(1), ['ana missed', 'horn missed', 'siren missed']);
});

test('a siren waits briefly for the estimate of an earthquake that is raised late', () => {
  for (const [intensity, expected] of [
    [4, []],
    [6, ['siren raised']],
    [undefined, ['siren raised']],
  ] as const) {
    const { world, within } = open();
    world.setRoute('siren', { zones: ['north'], min_intensity: 5, channels: ['siren'] });
    world.detectionLagMs = 40_000;
    world.report('Severe', 'quake', { rule: 'earthquake', rule_kind: 'quorum' });
    assert.deepEqual(within(2), []);
    if (intensity !== undefined) {
      const shaking = { ...shakingOfMagnitude(ORIGIN, 6.5), warned_zones: [{ zone: 'north', intensity }] };
      world.report('Severe', 'quake', { evidence: { rule_version: 1, shaking, readings: [] } });
    }
    assert.deepEqual(within(4), expected);
  }
});
