import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { warningTimesByDistance } from '../../../../../core/places/warning-times.ts';
import { CoverageMap } from '../../../../../core/detection/quorum/coverage-map.ts';
import { detectionTimeS, type EligibleStation } from '../../../../../core/detection/quorum/detection-time.ts';

const KM_PER_DEGREE = 111.195;
const RULE = { k: 2, within_m: 100_000, wave: { fast_m_s: 5000, slow_m_s: 3000, depths_m: [0] } };
const at = (km: number) => ({ lat: km / KM_PER_DEGREE, lon: 0 });
const device = (km: number): EligibleStation => ({ device: `dev-${km}`, site: null, owner: null, position: at(km) });
const cells = [0, 60, 300].map((km) => ({ position: at(km), km2: 10 }));

test('a cell is noticed by the second device that the wave reaches, or never', () => {
  const map = new CoverageMap(RULE, cells, [device(0), device(20)], 10);
  assert.deepEqual(
    map.sources.map(({ detectedS }) => Math.round(detectedS)),
    [4, 12, Infinity],
  );
  assert.deepEqual(map.areas, { soon: 10, late: 10, never: 10 });
});

test('one more device wins where it is the one that was missing, and alone it wins nothing', () => {
  const map = new CoverageMap(RULE, cells, [device(0), device(20)], 10);
  assert.deepEqual(map.gainOf(device(50)), { soon: 10, noticed: 0 });
  assert.deepEqual(map.gainOf(device(300)), { soon: 0, noticed: 0 });
  const beside = new CoverageMap(RULE, cells, [device(0), device(20), device(290)], 10);
  assert.deepEqual(beside.gainOf(device(310)), { soon: 10, noticed: 10 });
});

const firstCellS = (devices: readonly EligibleStation[]) =>
  Math.round(new CoverageMap(RULE, cells, devices, 10).sources[0]?.detectedS ?? NaN);

test('of many devices the nearest ones decide, in whichever order they are listed', () => {
  const many = Array.from({ length: 18 }, (_, index) => device(5 + 5 * index));
  const mixed = [device(5), ...many.slice(2), device(10)];
  assert.deepEqual([many, many.toReversed(), mixed].map(firstCellS), [2, 2, 2]);
});

test('many devices with one vote together do not hide the next vote', () => {
  for (const shared of [{ site: 'school' }, { owner: 'ana' }]) {
    const all = [...Array.from({ length: 10 }, (_, km) => ({ ...device(km), ...shared })), device(20)];
    assert.deepEqual([all, all.toReversed()].map(firstCellS), [4, 4]);
  }
});

test('what is noticed late is not counted as never noticed', () => {
  const map = new CoverageMap(RULE, cells, [device(0), device(20)], 1);
  assert.deepEqual(map.areas, { soon: 0, late: 20, never: 10 });
});

test('the next vote is found where sites and owners cross', () => {
  const school = (ownerAt: (km: number) => string) =>
    Array.from({ length: 10 }, (_, km) => ({ ...device(km), site: 'school', owner: ownerAt(km) }));
  assert.equal(firstCellS([...school(String), device(20)]), 4);
  assert.equal(firstCellS([...school((km) => (km === 0 ? 'bo' : 'ana')), { ...device(20), owner: 'ana' }]), 4);
});

test('a slow station counts when it reports', () => {
  const slow = (delayS: number) => ({ ...device(5), delayS });
  assert.equal(firstCellS([slow(6), device(20), device(50)]), 7);
  assert.equal(firstCellS([slow(30), device(20), device(50)]), 10);
  const map = new CoverageMap(RULE, cells.slice(0, 1), [slow(30), device(20)], 10);
  assert.deepEqual([map.gainOf(device(40)).soon, map.gainOf({ ...device(40), delayS: 6 }).soon], [10, 0]);
});

test('times and gains equal those of counting the votes of all devices', async () => {
  const group = fc.constantFrom(null, 'a', 'b', 'c');
  const fleet = fc.uniqueArray(fc.record({ km: fc.integer({ min: 1, max: 150 }), site: group, owner: group }), {
    selector: ({ km }) => km,
    minLength: 1,
  });
  const cell = { position: at(0), km2: 1 };
  await fc.assert(
    fc.property(fleet, fc.integer({ min: 2, max: 3 }), (drawn, k) => {
      const rule = { ...RULE, k };
      const all = drawn.map(({ km, site, owner }) => ({ ...device(km), site, owner }));
      const [added = device(0), ...others] = all;
      const timeOf = (devices: readonly EligibleStation[]) => detectionTimeS(rule, cell.position, devices) ?? Infinity;
      const [before, after] = [timeOf(others), timeOf(all)];
      const map = new CoverageMap(rule, [cell], others, 10);
      assert.equal(map.sources[0]?.detectedS, before);
      assert.deepEqual(map.gainOf(added), {
        soon: Number(before > 10 && after <= 10),
        noticed: Number(before === Infinity && after < Infinity),
      });
    }),
    { numRuns: 1000 },
  );
});

test('a place gets no warning of an earthquake beneath it, and more the farther away a detected one is', () => {
  const { sources } = new CoverageMap(RULE, cells, [device(0), device(20), device(290), device(311)], 10);
  // At 60 km: S after 20 s, detected after 12 s. At 300 km: S after 100 s, detected after 2.2 s. Both less 2 s of latency.
  assert.deepEqual(warningTimesByDistance(at(0), sources, { slowMS: 2990, depthM: 0 }), [
    { from_km: 0, to_km: 25, min_s: 0, max_s: 0 },
    { from_km: 50, to_km: 100, min_s: 6, max_s: 6 },
    { from_km: 200, to_km: 400, min_s: 96, max_s: 96 },
  ]);
});
