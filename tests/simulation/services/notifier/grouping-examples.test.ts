import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GroupingWorld } from '../../../support/grouping-world.ts';
import { OUTAGE, type Attempted } from '../../../support/notification-world.ts';

const ESCALATION = [{ after_s: 120, to: { people: ['ben'] }, channels: ['mail'] }];
const INTERVALS_S = [...Array.from({ length: 26 }, () => 10), 60, 60, 600, 3600];

function open(route: object = {}): GroupingWorld {
  const world = new GroupingWorld();
  world.addDevices('north', INTERVALS_S);
  world.addDevices('south', [10, 10, 10]);
  world.setRoute('phone', { channels: ['phone'], escalation: ESCALATION, ...route });
  return world;
}

function nameSubject(world: GroupingWorld, items: readonly Attempted[]): string {
  const [{ group, alert }] = items as [Attempted];
  if (items.length > 1) return `${items.length} alerts`;
  if (group === undefined) return world.alerts.get(alert)!.subject;
  return group.kind === 'outage' ? `outage ${group.back}/${group.total}` : `${group.crossings} crossings`;
}

/** The messages that people have got since the last call. */
function takeMessages(world: GroupingWorld): string[] {
  const delivered = world.attempts.filter(({ outcome, channel }) => outcome === 'delivered' && channel !== 'siren');
  const messages = [...Map.groupBy(delivered, ({ id }) => id).values()];
  world.takeDelivered();
  return messages.map((items) => {
    const [{ recipient, channel, reason }] = items as [Attempted];
    return `${recipient === 'channel' ? channel : recipient.replace('account:', '')} ${reason}: ${nameSubject(world, items)}`;
  });
}

const TWO_CROSSINGS = ['raised', 'resolved', 'raised', 'resolved'].map((reason) => `phone ${reason}: dev-1`);

test('a value that keeps crossing gives five messages, one escalation and a last all-clear, also across a restart', () => {
  const world = open();
  world.setRoute('program', { channels: ['siren'] });
  world.cross(6);
  world.restart();
  world.cross(11);
  assert.equal(world.attempts.filter(({ channel }) => channel === 'siren').length, 34);
  assert.deepEqual(takeMessages(world), [...TWO_CROSSINGS, 'phone raised: 3 crossings', 'ben escalation: 9 crossings']);
  world.run(1400);
  world.restart();
  world.run(380);
  assert.deepEqual(takeMessages(world), []);
  world.run(20);
  assert.deepEqual(takeMessages(world).sort(), ['ben resolved: 17 crossings', 'phone resolved: 17 crossings']);
  world.run(200);
  assert.equal(world.storedFields, 0);
});

test('hundreds of crossings are reminded of at the route’s interval, and keep the log small', () => {
  const world = open({ remind_every_s: 600, escalation: [] });
  world.devices.length = 0;
  world.cross(190);
  assert.equal(takeMessages(world).filter((each) => each.includes('reminder')).length, 6);
  assert.ok(world.storedFields < 50, `${world.storedFields} fields`);
});

test('a recurrence or an outage is reminded of only from the reminders’ lowest severity', () => {
  for (const [minimum, expected] of [
    ['Severe', ['crossings', 'outage']],
    ['Extreme', []],
  ] as const) {
    const world = open({ remind_every_s: 600, remind_min_severity: minimum, escalation: [] });
    world.cross(50);
    world.switchPower('north', false);
    world.run(1000);
    const subjects = takeMessages(world)
      .filter((each) => each.includes('reminder'))
      .map((each) => /crossings|outage/.exec(each)?.[0]);
    assert.deepEqual([...new Set(subjects)], expected);
  }
});

test('an acknowledged recurrence stays quiet, until a crossing lasts or is more severe', () => {
  for (const worsen of [(world: GroupingWorld) => world.run(1800), (world: GroupingWorld) => world.report('Extreme')]) {
    const world = open();
    world.cross(2);
    world.report('Severe');
    world.run(10);
    world.act('acknowledge');
    world.act('clear');
    world.cross(10);
    world.report('Severe');
    assert.deepEqual(takeMessages(world), [...TWO_CROSSINGS, 'phone raised: 3 crossings']);
    worsen(world);
    world.run(130);
    assert.deepEqual(takeMessages(world), ['phone raised: dev-1', 'ben escalation: dev-1']);
    world.act('clear');
    world.run(2000);
    assert.deepEqual(takeMessages(world).sort(), ['ben resolved: dev-1', 'phone resolved: dev-1']);
  }
});

test('a mute raises no alerts, so the window before the all-clear starts when it ends', () => {
  const world = open({ escalation: [] });
  world.cross(4);
  world.mutes = [{ until: new Date(world.nowMs + 8 * 3_600_000).toISOString(), devices: ['dev-1'] }];
  world.run(3600, 60);
  world.takeDelivered();
  world.mutes = [];
  const unmutedMs = world.nowMs;
  world.advance(1790);
  assert.deepEqual(takeMessages(world), []);
  world.advance(20);
  assert.equal(world.attempts[0]?.group?.endedMs, unmutedMs);
  assert.deepEqual(takeMessages(world), ['phone resolved: 4 crossings']);
});

test('a power cut that takes most of the window gives no all-clear until a whole window has been watched', () => {
  for (const cutS of [1750, 3600]) {
    const world = open({ escalation: [] });
    world.devices.length = 0;
    world.cross(4);
    world.takeDelivered();
    const cutMs = world.nowMs;
    world.nowMs += cutS * 1000;
    world.restart();
    world.run(1780);
    assert.deepEqual(takeMessages(world), []);
    world.run(40);
    assert.ok((world.attempts[0]?.group?.endedMs ?? Infinity) <= cutMs, 'the value was back before the cut');
    assert.deepEqual(takeMessages(world), ['phone resolved: 4 crossings']);
  }
});

test('a recurrence has no all-clear while its device is offline, or after another rule has taken it over', () => {
  const world = open({ escalation: [] });
  world.cross(4, 'south-31');
  world.cross(3);
  world.report('Severe');
  world.run(10);
  world.takeDelivered();
  world.devices[30]!.isBroken = true;
  world.handOver('hot', 'Severe');
  world.run(10);
  world.act('clear');
  world.run(3600, 60);
  assert.deepEqual(takeMessages(world), ['phone raised: dev-1', 'phone resolved: dev-1', 'phone raised: south-31']);
  world.devices[30]!.isBroken = false;
  world.run(1700, 60);
  assert.deepEqual(takeMessages(world), ['phone resolved: south-31']);
  world.run(200);
  assert.deepEqual(takeMessages(world), ['phone resolved: 4 crossings']);
});

test('power that keeps failing is one outage from the second time on, which escalates', () => {
  const world = open();
  world.offlineS = 30;
  world.devices.splice(26, 4);
  for (let cut = 0; cut < 5; cut += 1) {
    world.switchPower('north', false);
    world.run(70);
    world.switchPower('north', true);
    world.run(30);
  }
  world.run(400);
  assert.deepEqual(
    takeMessages(world)
      .map((each) => each.split(':')[0])
      .sort(),
    ['ben escalation', 'ben resolved', 'phone raised', 'phone raised', 'phone resolved', 'phone resolved'],
  );
});

test('a leak does not wait for the summary of warm fridges', () => {
  const world = open();
  for (let index = 0; index < 12; index += 1) world.report('Severe', `fridge-${index}`);
  const readings = [{ device: 'boiler', metric: 'water_leak', time_us: world.nowMs * 1000, value: 1 }];
  world.report('Severe', 'boiler', { evidence: { rule_version: 1, readings } });
  world.advance(1);
  assert.equal(takeMessages(world).at(-1), 'phone raised: boiler');
});

test('a route with every_crossing sends each of them', () => {
  const world = open({ every_crossing: true });
  world.cross(4);
  assert.deepEqual(takeMessages(world), [...TWO_CROSSINGS, ...TWO_CROSSINGS]);
});

test('an outage gives one start, escalation, reminder and all-clear, also across a restart', () => {
  const world = open({ remind_every_s: 3000 });
  world.switchPower('north', false);
  world.run(400);
  world.restart();
  world.run(2950);
  world.switchPower('north', true);
  world.run(7200, 60);
  assert.deepEqual(takeMessages(world).sort(), [
    'ben escalation: outage 0/30',
    'ben resolved: outage 30/30',
    'phone raised: outage 0/30',
    'phone reminder: outage 0/30',
    'phone resolved: outage 30/30',
  ]);
});

test('a device that stays dead is named, alerts and escalates, although the outage was acknowledged', () => {
  const world = open();
  world.setRoute('pager', { channels: ['siren'], escalation: [{ after_s: 100, channels: ['horn'] }] });
  world.switchPower('north', false);
  world.devices[0]!.isBroken = true;
  world.run(320);
  world.answerOutages(null);
  world.run(600);
  assert.deepEqual(takeMessages(world), ['phone raised: outage 0/30']);
  world.switchPower('north', true);
  world.run(500);
  const end = world.attempts.find(({ group }) => group?.endedMs !== undefined)?.group;
  assert.deepEqual(end?.kind === 'outage' && [end.silent.names, end.notDue.names], [['north-1'], ['north-30']]);
  assert.equal(world.attempts.find(({ channel, group }) => channel === 'phone' && !group)?.wasCovered, true);
  assert.deepEqual(takeMessages(world), [
    'phone resolved: outage 28/30',
    'phone raised: north-1',
    'horn escalation: north-1',
    'ben escalation: north-1',
  ]);
});

test('an outage escalates again once its acknowledgement is withdrawn', () => {
  const world = open();
  world.switchPower('north', false);
  world.run(500);
  world.answerOutages(null);
  world.run(100);
  world.answerOutages('withdraw');
  world.run(110);
  assert.deepEqual(takeMessages(world), ['phone raised: outage 0/30', 'ben escalation: outage 0/30']);
  world.run(600);
  assert.deepEqual(takeMessages(world), ['ben escalation: outage 0/30']);
});

test('with a short offline switch, an outage is still one message, and delays no other alert', () => {
  const world = open();
  world.offlineS = 30;
  world.switchPower('north', false);
  world.run(50);
  world.report('Severe', 'leak');
  world.advance(1);
  assert.deepEqual(takeMessages(world), ['phone raised: outage 0/30', 'phone raised: leak']);
});

test('somebody who could not be reached during an outage gets only its all-clear', () => {
  const world = open({ escalation: [] });
  world.replies.set('phone', OUTAGE);
  world.switchPower('north', false);
  world.run(900);
  world.switchPower('north', true);
  world.run(400);
  world.replies.clear();
  world.run(3600, 60);
  assert.deepEqual(takeMessages(world), ['phone missed: outage 29/30']);
});

test('Pushover gets the end of a group even without all-clears, and not that of its carrier', () => {
  const world = open({ channels: ['ringer'], all_clear: false, escalation: [] });
  world.switchPower('north', false);
  world.run(400);
  world.switchPower('north', true);
  world.run(400);
  assert.deepEqual(takeMessages(world), ['ringer raised: outage 0/30', 'ringer resolved: outage 29/30']);
});

test('a program that stands in for a failing phone gets every alert of an outage', () => {
  const world = open({ channels: ['phone', 'siren'], escalation: [], storm: { after: 100, within_s: 60 } });
  world.replies.set('phone', OUTAGE);
  world.switchPower('north', false);
  world.run(400);
  assert.equal(world.takeDelivered().filter((each) => each === 'siren raised').length, 28);
});

test('if the outage’s state is lost, the ends that waited for its all-clear are sent', () => {
  const world = open({ escalation: [] });
  world.switchPower('north', false);
  world.devices[0]!.isBroken = true;
  world.run(400);
  world.switchPower('north', true);
  world.run(100);
  world.takeDelivered();
  world.loseOutages();
  world.run(100);
  const reasons = Map.groupBy(world.takeDelivered(), String);
  assert.deepEqual([reasons.get('phone raised')?.length, reasons.get('phone missed')?.length], [1, 27]);
});

test('what a storm’s summary has named is reminded of and escalated together, and a pager gets each alert', () => {
  const escalation = [...ESCALATION, { after_s: 120, channels: ['siren'] }];
  const world = open({ storm: { after: 3, within_s: 60 }, remind_every_s: 600, escalation });
  for (let index = 0; index < 16; index += 1) world.report('Severe', `room-${index}`);
  world.run(70);
  assert.equal(takeMessages(world).at(-1), 'phone raised: 13 alerts');
  world.act('acknowledge', 'room-15');
  world.run(1250);
  const pages = new Set(world.attempts.filter(({ channel }) => channel === 'siren').map(({ id }) => id));
  assert.equal(pages.size, 15);
  const messages = takeMessages(world).filter((each) => !/room-[012]$/.test(each));
  assert.deepEqual(messages, [
    'ben escalation: 12 alerts',
    'phone reminder: 12 alerts',
    'ben reminder: 12 alerts',
    'phone reminder: 12 alerts',
  ]);
});

test('many values that keep crossing at once are a storm like any other', () => {
  const world = open({ storm: { after: 3, within_s: 60 }, escalation: [] });
  const rooms = Array.from({ length: 30 }, (_, index) => `room-${index}`);
  for (let crossing = 1; crossing <= 5; crossing += 1) {
    if (crossing === 3) world.takeDelivered();
    for (const room of rooms) world.report('Severe', room);
    world.run(100);
    for (const room of rooms) world.act('clear', room);
    world.run(100);
  }
  world.run(2000);
  const messages = takeMessages(world).filter((each) => !each.includes('crossings'));
  assert.deepEqual(messages, ['phone raised: 27 alerts', 'phone resolved: 27 alerts']);
});
