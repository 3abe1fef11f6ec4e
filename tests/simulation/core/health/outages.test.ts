import assert from 'node:assert/strict';
import { test } from 'node:test';
import { uniformAt } from '../../../../firmware-sim/random.ts';
import type { FoundOutage } from '../../../../core/health/outage.ts';
import { OutageWorld, SETTLE_S } from '../../../support/outage-world.ts';
import { sweep } from '../../../support/sweeps.ts';

const SEEDS = sweep({ sample: 2, whole: 10 });
const INTERVALS_S = [10, 10, 60, 60, 300, 3600];
const SITES = ['north', 'south', 'east'];

function openWorld(seed: number) {
  let draws = 0;
  const below = (count: number): number => Math.floor(uniformAt(seed, (draws += 1)) * count);
  const devices = Array.from({ length: 30 }, (_, index) => {
    const site = SITES[index % SITES.length];
    // Each site has two fast devices, without which its outage is rightly found late.
    const everyS = index < 6 ? 10 : (INTERVALS_S[below(INTERVALS_S.length)] ?? 10);
    const gateway = site === 'north' || (site === 'south' && below(2) === 0) ? `gateway-${site}` : undefined;
    return { id: `d${index}`, site, gateway, everyS, phaseS: below(everyS) };
  });
  return { world: new OutageWorld(devices), devices, below };
}

test('a power cut of any length is one outage that holds every alert, and ends', () => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const { world, devices, below } = openWorld(seed);
    const site = SITES[below(SITES.length)] ?? '';
    world.run(60 + below(3600));
    world.down.add(site);
    world.run(60 + below(4 * 3600), () => {
      const members = new Set(
        world.outages.flatMap((outage) => outage.members.map(({ device }) => `offline|${device}`)),
      );
      for (const alert of world.alerts) assert.ok(members.has(alert), `seed ${seed}: ${alert} is in no outage`);
    });
    const { id } = world.outage;
    world.down.clear();
    world.run(3600 + SETTLE_S);
    const { outage } = world;
    assert.deepEqual([outage.id, outage.endedMs !== undefined], [id, true], `seed ${seed}`);
    for (const { device, backMs, releaseMs = Infinity } of outage.members) {
      assert.equal(devices.find((each) => each.id === device)?.site, site, `seed ${seed}: ${device}`);
      assert.ok(backMs !== undefined && backMs < releaseMs, `seed ${seed}: ${device} was released before it was due`);
    }
  }
});

test('whatever fails and returns, a device has one outage, an end is final, and no dead device stays hidden', () => {
  for (let seed = 0; seed < SEEDS; seed += 1) {
    const { world, devices, below } = openWorld(seed);
    const parts = [...SITES, ...SITES, 'gateway-north', 'gateway-south', ...devices.slice(0, 8).map(({ id }) => id)];
    let before: readonly FoundOutage[] = [];
    const checkInvariants = (): void => {
      const away = world.outages.flatMap(({ members }) => members.filter(({ backMs }) => backMs === undefined));
      assert.equal(new Set(away.map(({ device }) => device)).size, away.length, `seed ${seed}`);
      for (const { id, endedMs } of before.filter(({ isTentative }) => isTentative !== true)) {
        const now = world.outages.find((outage) => outage.id === id) ?? assert.fail(`seed ${seed}: ${id} is gone`);
        if (endedMs !== undefined) assert.equal(now.endedMs, endedMs, `seed ${seed}`);
      }
      before = world.outages;
    };
    for (let event = 0; event < 20; event += 1) {
      const part = parts[below(parts.length)] ?? '';
      if (!world.down.delete(part)) world.down.add(part);
      world.isDatabaseUp = below(8) > 0;
      world.run(below(2) === 0 ? below(90) : below(1500), checkInvariants);
    }
    world.isDatabaseUp = true;
    for (const part of [...SITES, 'gateway-north', 'gateway-south']) world.down.delete(part);
    world.run(3 * 3600, checkInvariants);
    for (const { id, members } of world.outages) {
      const hidden = members.filter(({ backMs, releaseMs = Infinity }) => !backMs && releaseMs > world.nowS * 1000);
      assert.deepEqual(hidden, [], `seed ${seed}: ${id}`);
    }
  }
});
