import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NotificationWorld, OUTAGE } from '../../../support/notification-world.ts';

const DUTY = { escalation: [{ after_s: 300, to: { people: ['ben'] } }], remind_every_s: 600 };

function open(route: object = DUTY, start?: string) {
  const world = new NotificationWorld(start);
  world.setRoute('duty', route);
  /** What arrives within that time. */
  const within = (seconds: number): readonly string[] => {
    world.advance(seconds);
    return world.takeDelivered();
  };
  return { world, within };
}

test('a person gets the start, a higher severity and the all-clear; a machine gets every transition', () => {
  const { world, within } = open({ channels: ['mail', 'siren'], every_channel: true });
  const steps = [
    [() => world.report('Minor'), ['siren raised', 'ana raised']],
    [() => world.report('Minor'), ['siren updated']],
    [() => world.report('Severe'), ['siren worsened', 'ana worsened']],
    [() => world.report('Minor'), ['siren updated']],
    [() => world.report('Severe'), ['siren updated']],
    [() => world.act('acknowledge'), ['siren updated']],
    [() => world.act('clear'), ['siren resolved', 'ana resolved']],
  ] as const;
  for (const [cause, expected] of steps) {
    cause();
    assert.deepEqual(within(1), expected);
  }
  for (let sweep = 0; sweep < 3; sweep += 1) within(100);
  assert.equal(world.storedFields, 0, 'an ended alert is forgotten');
});

test('without all_clear, people get no end but still get a cancellation', () => {
  const { world, within } = open({ all_clear: false });
  for (const [end, expected] of [
    ['clear', []],
    ['cancel', ['ana cancelled']],
  ] as const) {
    world.report('Minor');
    assert.deepEqual(within(1), ['ana raised']);
    world.act(end);
    assert.deepEqual(within(1), expected);
  }
});

test('people are notified when an alert spreads into their zone, and never before', () => {
  const { world, within } = open({ to: { roles: ['viewer'] } });
  world.addPerson('ben', { zones: ['south'] });
  world.addPerson('eva', { zones: ['east'] });
  world.report('Severe');
  assert.deepEqual(within(1), ['ana raised']);
  world.report('Severe', 'dev-1', { zones: ['north', 'south'] });
  assert.deepEqual(within(1), ['ben raised']);
  world.act('cancel');
  assert.deepEqual(within(1), ['ana cancelled', 'ben cancelled']);
});

test('a role in a zone admin’s route leaves out the staff of other zones', () => {
  const { world, within } = open();
  world.setRoute('duty', { to: { roles: ['operator'] } }, { reach: ['north'] });
  world.addPerson('ana', { zones: ['north'] });
  world.addPerson('ben', { zones: ['south'] });
  world.report('Severe', 'dev-1', { zones: ['north', 'south'] });
  assert.deepEqual(within(1), ['ana raised']);
});

test('an alert that is still active is sent when the schedule opens, and escalates from then', () => {
  // Clocks in Rome jump from 02:00 to 03:00 that night, so 07:00 is 5 hours after 01:00.
  const schedule = { time_zone: 'Europe/Rome', windows: [{ days: ['sun'], from: '07:00', to: '20:00' }] };
  const { world, within } = open({ ...DUTY, schedule }, '2026-03-29T00:00:00Z');
  world.report('Minor');
  world.report('Minor', 'dev-2');
  world.act('clear', 'dev-2');
  assert.deepEqual(within(5 * 3600 - 1), []);
  assert.deepEqual(within(2), ['ana raised']);
  assert.deepEqual(within(298), []);
  assert.deepEqual(within(2), ['ben escalation']);
  assert.deepEqual(within(301), ['ana reminder']);
});

test('escalation and reminders start when the alert first matches the route', () => {
  const { world, within } = open({ ...DUTY, min_severity: 'Severe' });
  world.report('Minor');
  assert.deepEqual(within(1000), []);
  world.report('Extreme');
  assert.deepEqual(within(299), ['ana raised']);
  assert.deepEqual(within(1000), ['ben escalation', 'ana reminder', 'ben reminder', 'ana reminder']);
});

test('a higher severity asks for a new acknowledgement', () => {
  const { world, within } = open();
  world.report('Minor');
  within(1);
  world.act('acknowledge');
  assert.deepEqual(within(1000), []);
  world.report('Extreme');
  assert.deepEqual(within(299), ['ana worsened']);
  assert.deepEqual(within(2), ['ben escalation']);
});

test('a mute holds escalations and reminders, which go on once afterwards', () => {
  const { world, within } = open();
  world.report('Minor');
  within(1);
  world.mutes = [{ until: new Date(world.nowMs + 7_200_000).toISOString() }];
  assert.deepEqual(within(7199), []);
  assert.deepEqual(within(500).toSorted(), ['ana reminder', 'ben escalation']);
});

test('a disabled route sends nothing more, and an edited one notifies its new recipient', () => {
  const { world, within } = open({ remind_every_s: 600 });
  world.report('Minor');
  within(1);
  world.setRoute('duty', DUTY, { disabled: true });
  assert.deepEqual(within(1000), []);
  world.setRoute('duty', { remind_every_s: 600, to: { people: ['ben'] } });
  assert.deepEqual(within(601), ['ben raised', 'ben reminder']);
});

test('a reminder that a channel refuses goes to its fallback, and reminders resume after every channel has refused one', () => {
  const { world, within } = open({ channels: ['phone', 'chats'], remind_every_s: 600 });
  const refused = { ok: false, failure: 'no quota', concerns: 'recipient', isFinal: true } as const;
  world.report('Minor');
  assert.deepEqual(within(1), ['phone raised']);
  world.replies.set('phone', refused);
  assert.deepEqual(within(1200), ['chats reminder', 'chats reminder']);
  world.replies.set('chats', refused);
  world.advance(1800);
  assert.equal(world.attempts.length, 6);
  world.replies.clear();
  assert.deepEqual(within(1200), ['phone reminder', 'phone reminder']);
});

test('after a release, each escalation and reminder comes once, counted from the release', () => {
  const { world, within } = open();
  world.report('Minor');
  within(100);
  world.act('acknowledge');
  within(100);
  world.act('release');
  assert.deepEqual(within(299), []);
  assert.deepEqual(within(600), ['ben escalation', 'ana reminder']);
});

test('only alerts of the reminders’ lowest severity are reminded of, but any expired acknowledgement is', () => {
  const { world, within } = open({ ...DUTY, remind_min_severity: 'Severe' });
  world.report('Moderate');
  assert.deepEqual(within(2000), ['ana raised', 'ben escalation']);
  world.report('Severe');
  assert.deepEqual(within(700).toSorted(), ['ana reminder', 'ana worsened', 'ben reminder', 'ben worsened']);
  world.report('Moderate');
  assert.deepEqual(within(2000), []);
  world.act('acknowledge', 'dev-1', 3600);
  assert.deepEqual(
    within(6000).filter((each) => each.startsWith('ana')),
    ['ana reminder'],
  );
});

test('when an acknowledgement runs out, people are asked again', () => {
  const { world, within } = open({ escalation: DUTY.escalation });
  world.report('Minor');
  within(1);
  world.act('acknowledge', 'dev-1', 3600);
  assert.deepEqual(within(3599), []);
  assert.deepEqual(within(2), ['ana reminder']);
  assert.deepEqual(within(3600), ['ben escalation']);
});

test('whoever got the start gets the end, despite mutes and a removed route', () => {
  for (const [end, expected] of [
    ['cancel', ['ana cancelled', 'ben cancelled', 'siren cancelled']],
    ['clear', ['siren resolved']],
  ] as const) {
    const { world, within } = open({ escalation: [...DUTY.escalation, { after_s: 400, to: {}, channels: ['siren'] }] });
    world.report('Minor');
    assert.deepEqual(within(401), ['ana raised', 'ben escalation', 'siren escalation']);
    world.mutes = [{ until: '2030-01-01T00:00:00Z' }];
    world.setRoute('duty', undefined);
    world.act(end);
    assert.deepEqual(within(1).toSorted(), expected);
  }
});

test('channels are tried in the route’s order, and later alerts try the preferred one again', () => {
  const { world, within } = open({ channels: ['phone', 'mail'] });
  world.report('Minor');
  assert.deepEqual(within(1), ['phone raised']);
  world.replies.set('phone', OUTAGE);
  world.report('Minor', 'dev-2');
  assert.deepEqual(within(12), ['ana raised']);
  world.replies.delete('phone');
  assert.deepEqual(within(100), [], 'nobody gets it twice');
  world.report('Minor', 'dev-3');
  assert.ok(within(1).includes('phone raised'));
  world.report('Minor', 'dev-4');
  assert.deepEqual(within(1), ['phone raised']);
});

test('the next channel starts after 5 s if the preferred one hangs', () => {
  const { world, within } = open({ channels: ['push', 'mail'] });
  world.delays.set('push', 15_000);
  world.replies.set('push', OUTAGE);
  world.shake();
  assert.deepEqual(within(4.9), []);
  assert.deepEqual(within(0.2), ['ana raised']);
  assert.deepEqual(within(100), []);
});

test('an account that has stopped a route’s emails is reached by its other channels', () => {
  for (const [channels, expected] of [
    [['mail'], []],
    [['mail', 'push'], ['push']],
    [['mail', 'siren'], ['siren']],
  ] as const) {
    const { world } = open({ channels });
    world.stoppedMails.add('duty|ana');
    world.report('Minor');
    world.advance(1);
    assert.deepEqual(
      world.attempts.map(({ channel }) => channel),
      expected,
    );
  }
});

test('a daily summary has everything in one message, at its time of day', () => {
  const { world } = open({ summary_at: '08:00', time_zone: 'Europe/Budapest' });
  for (const subject of ['dev-1', 'dev-2', 'dev-1']) {
    world.report('Minor', subject);
    world.advance(60);
    world.act('clear');
  }
  world.advance(86_400);
  assert.deepEqual(world.attempts.map(({ reason }) => reason).toSorted(), ['missed', 'missed', 'raised']);
  assert.deepEqual(
    new Set(world.attempts.map(({ atMs }) => new Date(atMs).toISOString())),
    new Set(['2026-11-24T07:00:00.000Z']),
  );
  assert.equal(new Set(world.attempts.map(({ id }) => id)).size, 1);
});

test('a siren whose channel is disabled, or that answers 410, gets the end when it is enabled again', () => {
  for (const how of ['disabled', 'gone']) {
    const { world, within } = open({ channels: ['siren'] });
    world.report('Severe');
    within(1);
    if (how === 'disabled') world.switchChannel('siren', true);
    else world.replies.set('siren', { ok: false, failure: '410', concerns: 'channel', isGone: true });
    world.act('clear');
    world.advance(1);
    world.report('Severe', 'dev-2');
    world.act('clear', 'dev-2');
    for (let hour = 0; hour < 3; hour += 1) assert.deepEqual(within(3600), []);
    world.replies.clear();
    world.switchChannel('siren', false);
    assert.deepEqual(within(1), ['siren resolved']);
  }
});

test('a fixed destination does not replace the person that an alert is escalated to', () => {
  const { world, within } = open({ channels: ['mail', 'phone'], escalation: DUTY.escalation });
  world.replies.set('mail', OUTAGE);
  world.report('Minor');
  assert.deepEqual(within(310), ['phone raised', 'phone escalation']);
  world.replies.clear();
  assert.deepEqual(within(100), ['ben escalation']);
});

test('an alert that waits for a summary escalates from when that is sent', () => {
  const { world, within } = open({ storm: { after: 1, within_s: 600 }, escalation: DUTY.escalation });
  world.report('Minor');
  world.report('Minor', 'dev-2');
  assert.deepEqual(within(899), ['ana raised', 'ben escalation', 'ana raised']);
  assert.deepEqual(within(2), ['ben escalation']);
});
