import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isScheduleOpen, mutesAt, weeklyScheduleSchema } from '../../../../core/detection/rules/active-hours.ts';
import { isSeverityAtLeast } from '../../../../core/notifications/route-match.ts';
import type { AlertChange } from '../../../../core/notifications/tracked-alert.ts';
import { NotificationWorld, ORIGIN, OUTAGE, type Attempted } from '../../../support/notification-world.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

const MACHINES = ['siren', 'horn'];
const EVERY_DAY = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
/** Its edges lie around the hour that daylight saving skips or repeats. */
const SCHEDULE = weeklyScheduleSchema.parse({
  time_zone: 'Europe/Rome',
  windows: [
    { days: EVERY_DAY, from: '02:30', to: '03:10' },
    { days: EVERY_DAY, from: '03:40', to: '01:50' },
  ],
});

const subject = fc.constantFrom('dev-1', 'dev-2');
const people = fc.subarray(['ana', 'ben', 'eva'], { minLength: 1 });
const route = fc.record(
  {
    to: fc.record({ people }),
    channels: fc.constantFrom(['mail'], ['mail', 'push'], ['push', 'mail'], ['siren'], ['siren', 'horn']),
    every_channel: fc.boolean(),
    all_clear: fc.boolean(),
    min_severity: fc.constantFrom('Minor', 'Severe'),
    schedule: fc.constant(SCHEDULE),
    storm: fc.constant({ after: 1, within_s: 60 }),
    remind_every_s: fc.constant(900),
    escalation: fc.constantFrom(
      [{ after_s: 120, to: { people: ['boss'] }, channels: ['mail'] }],
      [
        { after_s: 60, to: {}, channels: ['horn'] },
        { after_s: 300, to: { people: ['boss'] }, channels: ['push', 'mail'] },
      ],
    ),
  },
  { requiredKeys: ['to', 'channels'] },
);
const routeId = fc.constantFrom('first', 'second');
const channel = fc.constantFrom('mail', 'push', 'siren', 'horn');
const event = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.tuple(
      fc.constant('report'),
      subject,
      fc.constantFrom('Minor', 'Severe', 'Extreme'),
      fc.constantFrom(['north'], ['north', 'south']),
      fc.constantFrom(undefined, undefined, 5, 5.1, 7),
    ),
  },
  {
    weight: 5,
    arbitrary: fc.tuple(
      fc.constant('act'),
      subject,
      fc.constantFrom('clear', 'cancel', 'acknowledge', 'release'),
      fc.constantFrom(undefined, 200),
    ),
  },
  { weight: 8, arbitrary: fc.tuple(fc.constant('wait'), fc.constantFrom(0, 0.005, 1, 7, 70, 400, 1500)) },
  {
    weight: 2,
    arbitrary: fc.tuple(
      fc.constant('route'),
      routeId,
      fc.option(route, { nil: undefined }),
      fc.constantFrom(false, false, true),
    ),
  },
  { weight: 1, arbitrary: fc.tuple(fc.constant('mute'), fc.constantFrom(0, 100), fc.constantFrom(30, 2000)) },
  {
    weight: 3,
    arbitrary: fc.tuple(fc.constant('receiver'), channel, fc.constantFrom('up', 'slow', 'down', 'hanging')),
  },
  { weight: 2, arbitrary: fc.tuple(fc.constant('restart'), fc.boolean(), fc.constantFrom(0, 30)) },
);
type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

function apply(world: NotificationWorld, next: Event): void {
  const iso = (afterS: number): string => new Date(world.nowMs + afterS * 1000).toISOString();
  switch (next[0]) {
    case 'report':
      return void world.report(next[2], next[1], {
        zones: [...new Set([...(world.activeAlert(next[1])?.zones ?? []), ...next[3]])],
        // An estimate of shaking selects the planning for earthquakes.
        ...(next[4] && {
          evidence: {
            rule_version: 1,
            readings: [],
            shaking: shakingOfMagnitude(ORIGIN, next[4], world.activeAlert(next[1])?.evidence.shaking),
          },
        }),
      });
    case 'act':
      return world.act(next[2], next[1], next[3]);
    case 'wait':
      return world.advance(next[1]);
    case 'route':
      return world.setRoute(next[1], next[2], { disabled: next[3] });
    case 'mute':
      world.mutes = [{ from: iso(next[1]), until: iso(next[1] + next[2]), devices: ['dev-1'] }];
      return;
    case 'receiver':
      world.replies.set(next[1], next[2] === 'down' || next[2] === 'hanging' ? OUTAGE : { ok: true });
      return void world.delays.set(next[1], { up: 10, down: 10, slow: 3000, hanging: 15_000 }[next[2]]);
    case 'restart':
      return world.restart({ sendersDie: next[1], downS: next[2] });
  }
}

const isEnd = ({ kind }: Pick<AlertChange, 'kind'>): boolean => kind === 'cleared' || kind === 'cancelled';

/** Asserts the invariants that apply to each send attempt, given the attempts before it. */
function assertMaySend(world: NotificationWorld, next: Attempted): void {
  const alert = world.alerts.get(next.alert)!;
  const order = [...world.alerts.keys()];
  const earlier = world.attempts.filter(
    (each) =>
      each.channel === next.channel &&
      each.recipient === next.recipient &&
      world.alerts.get(each.alert)?.subject === alert.subject,
  );
  assert.ok(
    earlier.every(({ outcome }) => outcome !== 'in flight'),
    'two sends are in flight',
  );
  assert.ok(
    earlier.every((each) => each.alert !== next.alert || each.version <= next.version),
    'an older version follows a newer one',
  );
  const isOvertaken = earlier.some((each) => order.indexOf(each.alert) > order.indexOf(next.alert));
  assert.ok(
    (next.kind === 'cancelled' && !MACHINES.includes(next.channel)) || !isOvertaken,
    'an older alert follows a newer one',
  );
  assert.ok(next.recipient !== 'account:eva' || alert.zones.includes('south'), 'somebody gets what they may not see');
  assert.ok(!isEnd(next.snapshot) || isEnd(next), 'an ended alert is announced as active');
  if (next.kind === 'cancelled' || (isEnd(next) && MACHINES.includes(next.channel))) return;
  const route = world.routes.get(next.route ?? '');
  assert.equal(route?.disabled, false, 'a removed or disabled route sends');
  assert.ok(
    route.route.schedule === undefined || isScheduleOpen(SCHEDULE, world.nowMs),
    'it is sent outside the schedule',
  );
  assert.deepEqual(mutesAt(world.mutes, alert.subject, world.nowMs), [], 'it is sent during a mute');
  if (next.purpose !== 'escalation' && next.purpose !== 'reminder') return;
  const acknowledgedUntilUs = alert.acknowledged_by === undefined ? 0 : (alert.acknowledged_until_us ?? Infinity);
  assert.ok(acknowledgedUntilUs <= world.nowMs * 1000, 'an acknowledged alert escalates');
}

/** What must hold once every receiver is back and every timer has run. */
function assertEverybodyKnows(world: NotificationWorld, alert: AlertChange): void {
  const all = world.attempts.filter((each) => each.alert === alert.alert_id);
  const delivered = all.filter(({ outcome }) => outcome === 'delivered');
  const isLatest = ({ version }: Attempted): boolean => version === alert.version;
  if (isEnd(alert)) {
    for (const { channel: id, recipient, outcome } of all) {
      const isOwed = MACHINES.includes(id) || (alert.kind === 'cancelled' && outcome !== 'failed');
      const got = delivered.filter(
        (each) => each.recipient === recipient && (recipient !== 'channel' || each.channel === id),
      );
      assert.ok(!isOwed || got.some(isLatest), `${recipient} on ${id} lacks the end of ${alert.alert_id}`);
    }
    return;
  }
  for (const { id, route: policy, disabled } of world.routes.values()) {
    if (disabled || !isSeverityAtLeast(alert.severity, policy.min_severity ?? 'Minor')) continue;
    const own = delivered.filter((each) => each.route === id);
    if (MACHINES.includes(policy.channels[0] ?? '')) {
      const reached = policy.channels.filter((each) => own.some((sent) => sent.channel === each && isLatest(sent)));
      assert.ok(
        reached.length >= (policy.every_channel ? policy.channels.length : 1),
        `${id} has not sent the latest version`,
      );
    } else {
      for (const handle of policy.to.people.filter((each) => each !== 'eva' || alert.zones.includes('south'))) {
        const got = own.filter(({ recipient }) => recipient === `account:${handle}`);
        assert.ok(
          got.some(({ snapshot }) => isSeverityAtLeast(snapshot.severity, alert.severity)),
          `${handle} lacks the severity`,
        );
      }
    }
    const isAcknowledged = alert.acknowledged_by !== undefined && alert.acknowledged_until_us === undefined;
    const escalations = own.filter(
      ({ recipient, purpose }) => recipient === 'account:boss' && purpose === 'escalation',
    );
    assert.ok(
      isAcknowledged || policy.escalation.length === 0 || escalations.length > 0,
      `${id} has dropped an escalation`,
    );
  }
}

/** A second message is allowed only on another channel, while the first one's outcome was open. */
function assertNoEscalationDoubled(world: NotificationWorld): void {
  const seen = new Set<string>();
  for (const { id, alert, route: via, channel: by, recipient, purpose, outcome } of world.attempts) {
    if (purpose !== 'escalation' || outcome !== 'delivered') continue;
    const key = JSON.stringify([alert, via, by, recipient, world.history.get(id)?.version]);
    assert.ok(!seen.has(key), `an escalation is doubled: ${key}`);
    seen.add(key);
  }
}

test('whatever happens, messages are in order, allowed, and complete in the end', async () => {
  const start = fc.constantFrom('2026-03-29T00:40:00Z', '2026-10-24T23:45:00Z', '2026-10-25T00:55:00Z');
  await fc.assert(
    fc.property(start, route, route, fc.array(event, { minLength: 10, maxLength: 50 }), (at, first, second, events) => {
      const world = new NotificationWorld(at);
      world.addPerson('eva', { zones: ['south'] });
      world.addPerson('boss');
      world.setRoute('first', first);
      world.setRoute('second', second);
      world.onAttempt = (attempted) => assertMaySend(world, attempted);
      for (const next of events) apply(world, next);
      world.replies.clear();
      world.delays.clear();
      world.advance(3 * 3600);
      for (const alert of world.alerts.values()) assertEverybodyKnows(world, alert);
      assertNoEscalationDoubled(world);
    }),
    { numRuns: 150 },
  );
});
