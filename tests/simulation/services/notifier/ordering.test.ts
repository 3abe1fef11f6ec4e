import assert from 'node:assert/strict';
import { test } from 'node:test';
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

test('a flapping alert with a dead receiver keeps the log bounded, and the receiver gets the owed end and the newest alerts', () => {
  const world = open({ channels: ['siren'] });
  world.report('Minor');
  world.advance(1);
  world.replies.set('siren', OUTAGE);
  for (let flap = 0; flap < 300; flap += 1) {
    world.act('clear');
    world.advance(5);
    world.report('Minor');
  }
  assert.ok(world.storedFields < 500, `${world.storedFields} fields`);
  world.replies.clear();
  world.advance(70);
  const got = events(world);
  assert.deepEqual(
    [...got.slice(0, 3), got.at(-1)],
    ['alert-1 raised 1', 'alert-1 cleared 2', 'alert-202 cleared 2', 'alert-301 raised 1'],
  );
});

test("the past incidents of the demo's history notify nobody, even on a route for exercises", () => {
  const world = open({ status: ['Exercise'] });
  for (const subject of ['demo-57-freezer', 'dev-1']) {
    world.report('Minor', subject, { status: 'Exercise', past: true });
    world.report('Minor', subject, { kind: 'cleared' });
  }
  world.advance(600);
  assert.deepEqual(events(world, 'mail'), ['alert-2 cleared 2']);
});
