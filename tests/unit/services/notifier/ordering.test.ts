import assert from 'node:assert/strict';
import { test } from 'node:test';
import { twilioChannelType } from '../../../../services/notifier/channels/twilio.ts';
import { ChannelScheduler, type QueuedMessage } from '../../../../services/notifier/dispatch/channel-scheduler.ts';
import { NotificationWorld, OUTAGE } from '../../../support/notification-world.ts';

function open(route: object): NotificationWorld {
  const world = new NotificationWorld();
  world.setRoute('duty', route);
  return world;
}

const delivered = (world: NotificationWorld, channel: string) =>
  world.attempts.filter((each) => each.channel === channel && each.outcome === 'delivered');
const events = (world: NotificationWorld, channel = 'siren') =>
  delivered(world, channel).map(({ alert, kind, version }) => `${alert} ${kind} ${version}`);

test('a receiver that keeps up gets transitions that happen at once in their order', () => {
  const world = open({ channels: ['siren'] });
  world.report('Minor');
  world.report('Severe');
  world.act('clear');
  world.report('Minor');
  world.advance(1);
  assert.deepEqual(events(world), ['alert-1 raised 1', 'alert-1 updated 2', 'alert-1 cleared 3', 'alert-2 raised 1']);
});

test('a new alert does not share a job with an all-clear, which waits for its readings', () => {
  const world = open({ channels: ['siren'] });
  world.report('Minor');
  world.advance(1);
  world.takeDelivered();
  world.act('clear');
  world.report('Minor', 'dev-2');
  world.advance(1);
  assert.deepEqual(events(world), ['alert-2 raised 1', 'alert-1 cleared 2']);
  assert.equal(new Set(world.attempts.map(({ job }) => job)).size, 2);
});

test('after an outage, an alert that came and went is reported as over, with its peak, before the next one', () => {
  const world = open({ channels: ['siren', 'mail'], every_channel: true });
  for (const channel of ['siren', 'mail']) world.replies.set(channel, OUTAGE);
  for (const severity of ['Minor', 'Extreme', 'Minor'] as const) {
    world.report(severity);
    world.advance(10);
  }
  world.act('clear');
  world.advance(5 * 3600);
  world.report('Minor');
  world.report('Severe');
  world.advance(30);
  world.replies.clear();
  world.advance(70);
  for (const channel of ['siren', 'mail']) {
    assert.deepEqual(events(world, channel), ['alert-1 cleared 4', 'alert-2 raised 2']);
    const [missed] = delivered(world, channel);
    assert.deepEqual([missed?.reason, world.history.get(missed?.id ?? '')?.severity], ['missed', 'Extreme']);
  }
});

test('for a slow receiver, the end waits only for the send in flight', () => {
  const world = open({ channels: ['siren'] });
  world.delays.set('siren', 10_000);
  for (let change = 0; change < 30; change += 1) {
    world.report('Minor');
    world.advance(0.2);
  }
  world.act('clear');
  world.advance(14.1);
  assert.deepEqual(events(world), ['alert-1 raised 1', 'alert-1 cleared 31']);
});

test('Retry-After also holds back newer versions', () => {
  const world = open({ channels: ['siren'] });
  world.replies.set('siren', { ok: false, failure: '429', concerns: 'channel', retryAfterS: 20 });
  world.shake();
  world.advance(1);
  world.replies.clear();
  world.shake();
  world.advance(18.9);
  assert.equal(world.attempts.length, 1);
  world.advance(0.5);
  assert.deepEqual(events(world), ['alert-1 raised 2']);
});

test('a storm never delays an earthquake or an Extreme alert, and counts each severity separately', () => {
  const world = open({});
  for (let device = 1; device <= 12; device += 1) world.report('Minor', `dev-${device}`);
  world.advance(1);
  assert.equal(world.takeDelivered().length, 10);
  world.report('Severe', 'dev-20');
  for (let device = 21; device <= 32; device += 1) world.report('Extreme', `dev-${device}`);
  world.shake('Minor');
  world.report('Severe', 'dev-12');
  world.advance(1);
  assert.equal(world.takeDelivered().length, 15);
  world.advance(60);
  assert.deepEqual(
    world.attempts.map(({ alert, purpose }) => [alert, purpose]),
    [['alert-11', 'summary']],
  );
});

test('staff and machines go before queued subscribers, and a hanging receiver holds up nobody else', () => {
  const world = open({ channels: ['mail', 'siren', 'horn'], every_channel: true, rules: ['warm'] });
  world.addSubscribers(300);
  world.delays.set('mail', 100).set('horn', 15_000);
  world.shake();
  for (let device = 2; device < 32; device += 1) world.report('Severe', `dev-${device}`, { status: 'Actual' });
  world.advance(1);
  const alert = world.report('Extreme');
  world.advance(0.101);
  const reached = world.attempts
    .filter((each) => each.alert === alert)
    .map(({ channel, outcome }) => `${channel} ${outcome}`);
  assert.deepEqual(reached.toSorted(), ['horn in flight', 'mail delivered', 'siren delivered']);
  const subscribers = () => delivered(world, 'mail').filter(({ route }) => route === null).length;
  assert.ok(subscribers() < 50);
  world.advance(15);
  assert.equal(subscribers(), 300);
});

test('subscribers whose email is still queued when an earthquake ends get it as over, and only the others get a closing email', () => {
  for (const [end, reason] of [
    ['clear', 'missed'],
    ['cancel', 'cancelled'],
  ] as const) {
    const world = new NotificationWorld();
    world.addSubscribers(60);
    world.delays.set('mail', 100);
    world.shake();
    world.advance(0.45);
    const warned = new Set(world.attempts.map(({ recipient }) => recipient));
    world.act(end, 'quake');
    world.advance(130);
    const closing = world.attempts.filter((each) => each.reason === 'resolved').map(({ recipient }) => recipient);
    assert.deepEqual(closing.toSorted(), end === 'clear' ? [...warned].toSorted() : []);
    const later = world.attempts.slice(warned.size).filter((each) => each.reason !== 'resolved');
    assert.deepEqual(new Set(later.map((each) => each.reason)), new Set([reason]));
    assert.equal(later.length, end === 'clear' ? 60 - warned.size : warned.size);
    assert.ok(later.every(({ recipient }) => warned.has(recipient) === (end === 'cancel')));
  }
});

test('one recipient’s failures affect nobody else', () => {
  const world = open({ to: { people: ['ana', 'ben'] }, channels: ['push'] });
  const refused = { ok: false, failure: '429', concerns: 'recipient', retryAfterS: 3600 } as const;
  world.replies.set('push', ({ recipient }) => (recipient === 'account:ana' ? refused : { ok: true }));
  for (const subject of ['dev-1', 'dev-2']) {
    world.report('Minor', subject);
    world.advance(0.1);
    assert.deepEqual(world.takeDelivered(), ['ben raised']);
  }
});

test('an earthquake that is found hours later is not announced as live, but reported when it ends', () => {
  const world = open({ channels: ['siren'], escalation: [{ after_s: 60, to: {}, channels: ['horn'] }] });
  world.addSubscribers(1);
  for (const channel of ['siren', 'mail']) world.replies.set(channel, OUTAGE);
  world.shake();
  world.advance(1);
  world.replies.clear();
  world.restart({ downS: 5 * 3600 });
  world.advance(100);
  assert.deepEqual(world.takeDelivered(), []);
  world.act('clear', 'quake');
  world.advance(1);
  assert.deepEqual(world.takeDelivered(), ['siren missed', 'subscriber:00-0 missed']);
});

test('a rate limit holds in every window, and lower priorities leave a part of it to higher ones', () => {
  const scheduler = new ChannelScheduler<QueuedMessage>();
  const state = {
    concurrency: 100,
    rate: { count: 30, seconds: 60 },
    isFailing: false,
    retryNotBeforeMs: 0,
    pausedUntilMs: 0,
  };
  const offer = (prefix: string, priority: QueuedMessage['priority']) => {
    for (let index = 0; index < 40; index += 1)
      scheduler.put({ id: `${prefix}${index}`, channel: 'mail', priority, isRetry: false });
  };
  const take = (nowMs: number) => {
    const { messages, wakeMs } = scheduler.take(
      nowMs,
      () => state,
      () => true,
    );
    return [messages.map(([{ id }]) => id.charAt(0)).join(''), wakeMs];
  };
  offer('p', 4);
  assert.deepEqual(take(0), ['p'.repeat(21), 60_000]);
  offer('s', 2);
  assert.deepEqual(take(1000), ['s'.repeat(3), 60_000]);
  offer('u', 0);
  assert.deepEqual(take(2000), ['u'.repeat(6), 60_000]);
  assert.deepEqual(take(60_000), ['u'.repeat(21), 61_000]);
});

test('a start that waits for a busy channel is replaced by the end', () => {
  const world = open({ channels: ['siren'] });
  world.delays.set('siren', 15_000);
  for (let device = 2; device < 60; device += 1) world.report('Minor', `dev-${device}`);
  world.advance(1);
  const alert = world.report('Minor');
  world.advance(2);
  world.act('cancel');
  world.advance(200);
  assert.deepEqual(
    events(world).filter((event) => event.startsWith(`${alert} `)),
    [`${alert} cancelled 2`],
  );
});

test('a siren that may have got the start gets the end before other alerts', () => {
  const world = open({ channels: ['siren'] });
  world.delays.set('siren', 3000);
  world.shake();
  for (let device = 1; device < 100; device += 1) world.report('Minor', `dev-${device}`);
  world.advance(1);
  world.act('clear', 'quake');
  world.restart({ sendersDie: true, downS: 20 });
  world.advance(3.1);
  assert.ok(events(world).includes('alert-1 cleared 2'), 'the end waits behind Minor alerts');
});

test('everybody queued behind a hanging channel gets an earthquake by the next one after 5 s', () => {
  const world = open({ to: { roles: ['operator'] }, channels: ['mail', 'push'] });
  for (let person = 0; person < 12; person += 1) world.addPerson(`operator-${person}`);
  world.delays.set('mail', 30_000);
  world.shake();
  world.advance(5.1);
  assert.equal(delivered(world, 'push').length, 14);
});

test('a summary is sent early rather than after a later alert of the same device', () => {
  const world = open({ storm: { after: 1, within_s: 60 } });
  world.report('Minor', 'dev-2');
  world.report('Minor');
  world.advance(1);
  world.act('clear');
  world.report('Extreme');
  world.advance(100);
  assert.deepEqual(events(world, 'mail'), ['alert-1 raised 1', 'alert-2 cleared 2', 'alert-3 raised 1']);
  assert.ok((world.attempts.at(-1)?.atMs ?? Infinity) < world.nowMs - 99_000);
});

test('subscribers who are still queued ten minutes after the last update get no live warning', () => {
  const world = new NotificationWorld();
  world.addSubscribers(30);
  world.delays.set('mail', 110_000);
  world.shake();
  const startMs = world.nowMs;
  world.advance(2000);
  assert.equal(Math.max(...world.attempts.map(({ atMs }) => atMs - startMs)), 550_000);
});

test('subscribers are planned only after the siren has had time to get an earthquake', () => {
  const world = open({ channels: ['siren'] });
  world.addSubscribers(10);
  world.advance(1);
  world.shake();
  world.advance(0.099);
  assert.deepEqual(
    [...world.history.values()].map(({ channel }) => channel),
    ['siren'],
  );
  world.advance(1);
  assert.equal(delivered(world, 'mail').length, 10);
});

test('an earthquake SMS leaves at once, whenever it joins a backlog of Extreme alerts', () => {
  const traits = twilioChannelType.traits({ to: Array.from({ length: 10 }, String) } as never);
  const state = { ...traits, concurrency: 2, isFailing: false, retryNotBeforeMs: 0, pausedUntilMs: 0 };
  const urgent = { channel: 'sms', priority: 0, isRetry: false } as const;
  for (let warnedS = 0; warnedS < 100; warnedS += 1) {
    const scheduler = new ChannelScheduler<QueuedMessage>();
    const sentS = new Map<string, number>();
    for (let index = 0; index < 6; index += 1) scheduler.put({ ...urgent, id: `freezer ${index}` });
    for (let nowS = 0; nowS < 120; nowS += 1) {
      if (nowS === warnedS) scheduler.put({ ...urgent, id: 'warning', isWarning: true });
      const { messages } = scheduler.take(
        nowS * 1000,
        () => state,
        () => true,
      );
      for (const [{ id }] of messages) {
        sentS.set(id, nowS);
        scheduler.count('sms', -1);
      }
    }
    assert.deepEqual([sentS.get('warning'), sentS.size], [warnedS, 7]);
  }
});

test('a route for limits gets a limit on consumption, and no other rate rule', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', { channels: ['siren'], kinds: ['threshold'] });
  const evidence = { rule_version: 1, readings: [] };
  world.report('Severe', 'dev-1', { rule_kind: 'rate', evidence });
  const used = world.report('Severe', 'dev-2', { rule_kind: 'rate', evidence: { ...evidence, per: 'day' } });
  world.advance(1);
  assert.deepEqual(
    world.attempts.map(({ alert }) => alert),
    [used],
  );
});
