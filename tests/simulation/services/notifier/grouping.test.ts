import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isScheduleOpen, mutesAt, weeklyScheduleSchema } from '../../../../core/detection/rules/active-hours.ts';
import { isSeverityAtLeast } from '../../../../core/notifications/route-match.ts';
import type { AlertChange } from '../../../../core/notifications/tracked-alert.ts';
import { GroupingWorld } from '../../../support/grouping-world.ts';
import { OUTAGE, type Attempted } from '../../../support/notification-world.ts';
import { sweep } from '../../../support/sweeps.ts';

/** A group that never releases its alerts shows only in the 14th run, so the sample has twice as many. */
const RUNS = sweep({ sample: 28, whole: 60 });
/** Longer than a storm's window, the hold of an offline message and the first retries. */
const CALM_S = 150;
const ESCALATE_AFTER_S = 120;
const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];
const shift = (...windows: [string, string][]) =>
  weeklyScheduleSchema.parse({ time_zone: 'UTC', windows: windows.map(([from, to]) => ({ days, from, to })) });
/** The world starts at 11:00. */
const SHIFTS = [shift(['11:00', '11:20'], ['12:00', '11:00']), shift(['11:20', '12:00'], ['13:00', '11:00'])];

const route = fc.record(
  {
    to: fc.record({ people: fc.subarray(['ana', 'ben', 'eva'], { minLength: 1 }) }),
    channels: fc.constantFrom(['mail'], ['mail', 'push']),
    min_severity: fc.constantFrom('Minor', 'Severe'),
    schedule: fc.constantFrom(...SHIFTS),
    storm: fc.constant({ after: 1, within_s: 60 }),
    remind_every_s: fc.constant(900),
    escalation: fc.constant([{ after_s: ESCALATE_AFTER_S, to: { people: ['boss'] }, channels: ['mail'] }]),
  },
  { requiredKeys: ['to', 'channels'] },
);
const site = fc.constantFrom('north', 'south');
const severity = fc.constantFrom('Minor', 'Severe');
const weighted = <T>(weight: number, arbitrary: fc.Arbitrary<T>) => ({ weight, arbitrary });
const event = fc.oneof(
  weighted(6, fc.tuple(fc.constant('power'), site, fc.boolean())),
  weighted(1, fc.tuple(fc.constant('break'), fc.nat(7))),
  weighted(3, fc.tuple(fc.constant('cross'), fc.constantFrom(1, 3, 9))),
  weighted(2, fc.tuple(fc.constant('report'), severity)),
  weighted(
    3,
    fc.tuple(
      fc.constant('act'),
      fc.constantFrom('acknowledge', 'release', 'cancel'),
      fc.constantFrom('dev-1', 'north-1'),
      fc.constantFrom(undefined, 200),
    ),
  ),
  weighted(1, fc.tuple(fc.constant('handOver'))),
  weighted(
    2,
    fc.tuple(fc.constant('answer'), fc.constantFrom<null | string[] | 'withdraw'>(null, ['south'], 'withdraw')),
  ),
  weighted(1, fc.tuple(fc.constant('mute'), fc.constantFrom('dev-1', 'north-1'), fc.constantFrom(100, 2000))),
  weighted(1, fc.tuple(fc.constant('mailDown'))),
  weighted(2, fc.tuple(fc.constant('restart'), fc.boolean())),
  weighted(1, fc.tuple(fc.constant('loseOutages'))),
  weighted(6, fc.tuple(fc.constant('wait'), fc.constantFrom(10, 70, 400, 1900))),
  weighted(4, fc.tuple(fc.constant('check'))),
);
type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;

function apply(world: GroupingWorld, next: Event): void {
  const active = world.activeAlert();
  switch (next[0]) {
    case 'power':
      world.switchPower(next[1], next[2]);
      return world.run(70);
    case 'break':
      world.devices[next[1]]!.isBroken = true;
      return;
    case 'cross':
      return world.cross(next[1]);
    case 'report':
      return void world.report(next[1]);
    case 'act':
      return world.act(next[1], next[2], next[3]);
    case 'handOver':
      return active && world.handOver(active.rule === 'warm' ? 'hot' : 'warm', active.severity);
    case 'answer':
      return world.answerOutages(next[1]);
    case 'mute':
      world.mutes = [{ until: new Date(world.nowMs + next[2] * 1000).toISOString(), devices: [next[1]] }];
      return;
    case 'mailDown':
      return void world.replies.set('mail', OUTAGE);
    case 'restart':
      world.advance(0);
      return world.restart({ sendersDie: next[1] });
    case 'loseOutages':
      return world.loseOutages();
    case 'wait':
      return world.run(next[1], next[1] > 1000 ? 100 : 10);
    case 'check':
      // Saving a channel ends its pause.
      world.replies.clear();
      world.switchChannel('mail', false);
      return world.run(CALM_S);
  }
}

const isEnd = ({ reason }: Attempted): boolean => ['resolved', 'missed', 'cancelled'].includes(reason);
const isActive = ({ kind }: AlertChange): boolean => kind === 'raised' || kind === 'updated';
const receivedBy = (world: GroupingWorld, person: string): Attempted[] =>
  world.attempts.filter(({ recipient, outcome }) => recipient === `account:${person}` && outcome === 'delivered');

/** The messages about the alert, about one that it has taken over, or about a group that still answers for it. */
function messagesAbout(world: GroupingWorld, alert: AlertChange, received: readonly Attempted[]): Attempted[] {
  const earlier = world.alerts.get(alert.follows ?? '');
  const own = received.filter(({ alert: id, group }) => {
    if (group === undefined) return id === alert.alert_id;
    if (group.kind === 'recurrence')
      return group.id === alert.recurrence && !received.some((each) => each.group?.id === group.id && isEnd(each));
    const outage = world.outages.current.find((each) => each.id === group.id);
    const { releaseMs = outage?.endedMs ?? Infinity } = outage?.members.find(
      (each) => each.device === alert.subject,
    ) ?? {
      releaseMs: 0,
    };
    return world.nowMs < releaseMs + CALM_S * 1000;
  });
  return [...own, ...(earlier === undefined ? [] : messagesAbout(world, earlier, received))];
}

function assertNothingHidden(world: GroupingWorld): void {
  const calmSinceMs = world.nowMs - CALM_S * 1000;
  for (const alert of world.alerts.values()) {
    const isMuted = mutesAt(world.mutes, alert.subject, calmSinceMs).length > 0;
    if (!isActive(alert) || isMuted || alert.decided_us / 1000 > calmSinceMs) continue;
    for (const { id, route: policy } of world.routes.values()) {
      const { schedule, min_severity: minimum = 'Minor', to } = policy;
      const isOpen = [calmSinceMs, world.nowMs].every((atMs) => !schedule || isScheduleOpen(schedule, atMs));
      if (id === 'program' || !isOpen || !isSeverityAtLeast(alert.severity, minimum)) continue;
      for (const person of to.people.filter((each) => each !== 'eva' || alert.zones.includes('south'))) {
        const known = messagesAbout(world, alert, receivedBy(world, person));
        assert.ok(
          known.some(({ snapshot }) => isSeverityAtLeast(snapshot.severity, alert.severity)),
          `${person} does not know of ${alert.alert_id} (${alert.subject}) from ${id}`,
        );
      }
    }
  }
}

/** For a world that has been left alone for hours: only the acknowledgement of an outage that goes on may keep it quiet. */
function assertEscalated(world: GroupingWorld): void {
  const routes = [...world.routes.values()].map((each) => each.route).filter(({ escalation }) => escalation.length > 0);
  for (const alert of world.alerts.values()) {
    const isAnswered = alert.acknowledged_by !== undefined && alert.acknowledged_until_us === undefined;
    const isRouted = routes.some(({ min_severity: least = 'Minor' }) => isSeverityAtLeast(alert.severity, least));
    if (!isActive(alert) || isAnswered || !isRouted) continue;
    const outage = world.outages.current.find(
      ({ members, endedMs }) => endedMs === undefined && members.some(({ device }) => device === alert.subject),
    );
    if (outage?.acknowledgements.some(({ zones }) => zones === null || zones.includes(alert.zones[0]!))) continue;
    const known = messagesAbout(world, alert, receivedBy(world, 'boss'));
    assert.ok(known.length > 0, `${alert.alert_id} (${alert.subject}) has not escalated`);
  }
}

/** A later alert about the same device takes the place of an end that is still waiting. */
function assertEndsHeard(world: GroupingWorld, person: string): void {
  const received = receivedBy(world, person);
  const subjectOf = ({ alert }: Attempted): string => world.alerts.get(alert)!.subject;
  for (const [index, start] of received.entries()) {
    if (isEnd(start)) continue;
    const ends = received.slice(index).filter(isEnd);
    const outageOf = ({ group }: Attempted) => world.knownOutages.get(group?.id ?? '');
    const isAboutDevice = (end: Attempted): boolean =>
      outageOf(end)?.members.some(({ device }) => device === subjectOf(start)) ?? subjectOf(end) === subjectOf(start);
    const isOutageKept = world.outages.current.some(({ id }) => id === start.group?.id);
    const isHeard = ends.some((end) => (isOutageKept ? end.group?.id === start.group?.id : isAboutDevice(end)));
    assert.ok(isHeard, `${person} lacks the end of ${start.group?.id ?? start.alert} (${subjectOf(start)})`);
  }
}

function assertWithinSites({ recipient, group }: Attempted): void {
  if (recipient !== 'account:eva') return;
  assert.notEqual(group?.kind, 'recurrence');
  if (group?.kind !== 'outage') return;
  assert.ok(group.total > 0 && group.total <= 3);
  assert.notEqual(group.subject?.id, 'north');
  for (const name of [group.silent, group.notDue, group.unwatched].flatMap(({ names }) => names))
    assert.match(name, /^south-/);
}

function open(isGrouping: boolean, offlineS: number, routes: readonly object[]): GroupingWorld {
  const world = new GroupingWorld(isGrouping);
  world.offlineS = offlineS;
  world.addDevices('north', [10, 10, 60, 600], 'Minor');
  world.addDevices('north', [10]);
  world.addDevices('south', [10, 10, 60]);
  world.addPerson('eva', { zones: ['south'] });
  world.addPerson('boss');
  for (const [index, each] of routes.entries()) world.setRoute(`route-${index}`, each);
  world.setRoute('program', { channels: ['siren'] });
  world.onAttempt = assertWithinSites;
  return world;
}

function endEverything(world: GroupingWorld): void {
  for (const device of world.devices) Object.assign(device, { isPowered: true, isBroken: false });
  world.act('clear');
  world.run(3000, 150);
}

const sentToProgram = (world: GroupingWorld): string[] =>
  world.attempts
    .filter(({ channel }) => channel === 'siren')
    .map(({ alert, version, kind, atMs, group }) => JSON.stringify([alert, version, kind, atMs, group]))
    .sort();

test('grouping hides nothing from people, and changes nothing for programs', async () => {
  const routes = fc.array(route, { minLength: 1, maxLength: 2 });
  const events = fc.array(event, { minLength: 8, maxLength: 30, size: 'max' });
  let groupMessages = 0;
  await fc.assert(
    fc.property(fc.constantFrom(30, 300), routes, events, (offlineS, policies, night) => {
      const world = open(true, offlineS, policies);
      const ungrouped = open(false, offlineS, policies);
      for (const next of [...night, ['check'] as Event]) {
        apply(world, next);
        apply(ungrouped, next);
        if (next[0] === 'check') assertNothingHidden(world);
      }
      for (const each of [world, ungrouped]) each.run(2.5 * 3600, 150);
      assertNothingHidden(world);
      assertEscalated(world);
      for (const each of [world, ungrouped]) endEverything(each);
      for (const person of world.people.keys()) assertEndsHeard(world, person);
      assert.deepEqual(sentToProgram(world), sentToProgram(ungrouped));
      groupMessages += world.attempts.filter(({ group }) => group !== undefined).length;
    }),
    { numRuns: RUNS },
  );
  assert.ok(groupMessages > (10 * RUNS) / 3, `only ${groupMessages} messages were about groups`);
});
