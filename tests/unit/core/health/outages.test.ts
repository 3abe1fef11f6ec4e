import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memberStateOf, type FoundOutage } from '../../../../core/health/outage.ts';
import { fleetOf, OutageWorld, SETTLE_S, type WorldDevice } from '../../../support/outage-world.ts';

const north = (count: number, more: Partial<WorldDevice> = {}) =>
  fleetOf('n', count, { everyS: 10, site: 'north', ...more });
const SOUTH = fleetOf('s', 8, { everyS: 10, site: 'south' });
const TANK = { id: 'tank', everyS: 3600, site: 'north', phaseS: 60 };

const causeOf = ({ cause, subject }: FoundOutage): string => `${cause} ${subject?.name ?? ''}`.trim();
const inState = (outage: FoundOutage, state: string): string[] =>
  outage.members.flatMap((member) => (memberStateOf(member, outage) === state ? member.device : [])).sort();
const releaseOf = ({ members }: FoundOutage, id: string) => members.find(({ device }) => device === id)?.releaseMs;

function afterFailure(devices: readonly WorldDevice[], down: readonly string[], seconds = 600): OutageWorld {
  const world = new OutageWorld(devices);
  world.run(60);
  for (const each of down) world.down.add(each);
  world.run(seconds);
  return world;
}

test('a single device, or half of a site, is no outage', () => {
  assert.deepEqual(afterFailure([...north(1), ...SOUTH], ['n0']).outages, []);
  assert.deepEqual(afterFailure([...north(4), ...SOUTH], ['n0', 'n1']).outages, []);
});

test('the narrowest cause that explains all the silence is known within 35 s, whenever the power fails', () => {
  const behind = north(3, { gateway: 'barn' });
  const cases = [
    ['gateway barn', [...behind, ...SOUTH], ['north']],
    ['gateway barn', [...north(1, { gateway: 'barn' }), ...SOUTH], ['barn']],
    ['site north', [...behind, { id: 'direct', everyS: 10, site: 'north' }, ...SOUTH], ['north']],
    ['site north', north(3), ['north']],
    ['network', [...north(3), ...SOUTH], ['north', 'south']],
  ] as const;
  for (const [cause, devices, down] of cases) {
    for (let offsetS = 0; offsetS < 10; offsetS += 1) {
      const world = new OutageWorld(devices);
      world.run(60 + offsetS);
      for (const each of down) world.down.add(each);
      const ids = new Set<string>();
      world.run(35, () => world.outages.forEach(({ id }) => ids.add(id)));
      assert.equal(causeOf(world.outage), cause, `${offsetS} s`);
      const { id } = world.outage;
      world.run(600);
      assert.deepEqual([causeOf(world.outage), world.outage.id], [cause, id]);
      if (cause !== 'network') assert.equal(ids.size, 1);
    }
  }
});

test('a broker is blamed for its devices, but not for one that died earlier', () => {
  const world = afterFailure(north(2, { gateway: 'barn' }), ['n0'], 7200);
  world.brokenInputs.add('barn');
  world.run(10);
  assert.deepEqual(world.outages, []);
  world.run(300);
  assert.deepEqual([causeOf(world.outage), inState(world.outage, 'offline')], ['broker barn', ['n1']]);
});

test('members are those that were on time, also slow ones, and a slow one that reports leaves uncounted', () => {
  const world = afterFailure([...north(6), TANK, { ...TANK, id: 'soil' }], ['n0', 'n1'], 7200);
  for (const id of ['n2', 'n3', 'n4', 'tank']) world.down.add(id);
  world.run(60);
  assert.deepEqual(inState(world.outage, 'offline'), ['n2', 'n3', 'n4', 'soil', 'tank']);
  world.run(3600);
  assert.deepEqual(inState(world.outage, 'offline'), ['n2', 'n3', 'n4', 'tank']);
  assert.equal(world.outage.members.length, 4);
});

test('an outage ends one settle time after its recovery, and releases each member when it is due', () => {
  const world = afterFailure([...north(5), TANK], ['north', 'n0']);
  world.maintained.add('n1');
  world.down.delete('north');
  world.run(20);
  const { recoveredMs = NaN } = world.outage;
  assert.equal(world.outage.endedMs, undefined);
  world.run(SETTLE_S);
  const { outage } = world;
  assert.equal(outage.endedMs, recoveredMs + SETTLE_S * 1000);
  const states = ['offline', 'unwatched', 'back', 'not-due'].map((state) => inState(outage, state));
  assert.deepEqual(states, [['n0'], ['n1'], ['n2', 'n3', 'n4'], ['tank']]);
  assert.deepEqual([releaseOf(outage, 'n0'), releaseOf(outage, 'tank')], [outage.endedMs, recoveredMs + 5_404_000]);
  world.run(3600);
  assert.deepEqual([inState(world.outage, 'not-due'), world.outage.endedMs], [[], outage.endedMs]);
});

test('an outage ends at once when all are back, keeps its identity while unchanged, and is forgotten after 25 hours', () => {
  const world = afterFailure(north(3), ['north']);
  const before = world.outage;
  world.run(60);
  assert.equal(world.outage, before);
  world.down.clear();
  world.run(10);
  assert.equal(world.outage.endedMs, world.nowS * 1000);
  world.run(25 * 3600);
  assert.equal(world.outages.length, 1);
  world.run(600);
  assert.deepEqual(world.outages, []);
});

test('a cause that returns before the end continues its outage', () => {
  for (const gateway of [undefined, 'barn']) {
    const world = afterFailure(north(4, { gateway }), ['north', 'n0']);
    const { id, members } = world.outage;
    world.down.delete('north');
    world.run(60);
    assert.ok(world.outage.recoveredMs);
    world.down.add('north');
    world.run(3600);
    assert.deepEqual([world.outage.id, world.outage.recoveredMs], [id, undefined]);
    assert.deepEqual(
      world.outage.members.map(({ silentSinceMs, backMs, releaseMs }) => [silentSinceMs, backMs, releaseMs]),
      members.map(({ silentSinceMs }) => [silentSinceMs, undefined, undefined]),
    );
  }
});

test('devices that stay dead are released when the return stalls, and join no outage until they have reported', () => {
  const world = afterFailure(north(5), ['n0', 'n1', 'n2', 'n3', 'n4']);
  world.down.delete('n4');
  world.run(6 * SETTLE_S - 20);
  assert.equal(world.outage.recoveredMs, undefined);
  world.run(SETTLE_S + 60);
  assert.ok(world.outage.endedMs);
  world.run(26 * 3600, () => assert.ok(world.outages.every(({ endedMs }) => endedMs !== undefined)));
  assert.deepEqual(world.outages, []);
});

test('a device that was not due at the end of one outage moves on to the next', () => {
  const world = afterFailure([...north(3), TANK], ['north']);
  world.down.clear();
  world.run(SETTLE_S + 60);
  world.down.add('north');
  world.run(4 * 3600);
  assert.deepEqual(
    world.outages.map((outage) => inState(outage, 'offline')),
    [[], ['n0', 'n1', 'n2', 'tank']],
  );
});

test('a gateway is not back, and its outage does not widen, only because PostgreSQL is down', () => {
  const world = afterFailure(north(3, { gateway: 'barn' }), ['barn']);
  const before = world.outage;
  world.isDatabaseUp = false;
  world.run(3600);
  assert.equal(world.outage, before);
});

test('a backlog does not bring a dead sensor back, and a wrong clock keeps no live one away', () => {
  const world = afterFailure(north(3, { gateway: 'barn', clockBehindS: 7200 }), ['barn', 'n0']);
  world.down.delete('barn');
  world.send('n0', 400);
  world.run(SETTLE_S + 60);
  assert.deepEqual([inState(world.outage, 'offline'), inState(world.outage, 'back')], [['n0'], ['n1', 'n2']]);
});

test('an outage without an alert leaves no trace, but one whose alerts came and went between two checks does', () => {
  const quiet = new OutageWorld(north(3), 300);
  quiet.down.add('north');
  quiet.run(120);
  assert.equal(quiet.outage.isTentative, true);
  quiet.down.clear();
  quiet.run(20);
  assert.deepEqual(quiet.outages, []);

  const brief = new OutageWorld(north(3, { phaseS: 0 }));
  brief.down.add('north');
  brief.run(30);
  assert.equal(brief.outage.isTentative, true);
  brief.down.clear();
  brief.run(10);
  assert.deepEqual([brief.outage.isTentative, inState(brief.outage, 'back').length], [undefined, 3]);
});

test('an outage whose state is gone is found again', () => {
  const world = afterFailure([...north(3), TANK, ...SOUTH], ['north'], 4 * 3600);
  const { members } = world.outage;
  world.outages = [];
  world.run(10);
  assert.deepEqual(inState(world.outage, 'offline'), members.map(({ device }) => device).sort());
});

test('a gap in ingest of 5 minutes is an outage of Telltale alone', () => {
  const world = afterFailure([...north(3), TANK], [], 60);
  world.skip(240);
  world.run(600);
  assert.deepEqual(world.outages, []);
  world.skip(4500);
  world.down.add('n0');
  world.run(SETTLE_S + 10);
  const { outage } = world;
  assert.deepEqual([outage.cause, (outage.recoveredMs ?? 0) - outage.beganMs], ['telltale', 4_500_000]);
  assert.deepEqual([inState(outage, 'offline'), inState(outage, 'not-due')], [['n0'], ['tank']]);
});
