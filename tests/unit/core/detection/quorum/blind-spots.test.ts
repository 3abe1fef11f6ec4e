import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NoticeMap } from '../../../../../core/detection/quorum/blind-spots.ts';
import type { PossibleVoter } from '../../../../../core/detection/quorum/notice-time.ts';

const KM_PER_DEGREE = 111.195;
const RULE = { k: 2, within_m: 100_000, wave: { fast_m_s: 5000, slow_m_s: 3000, depths_m: [0] } };
const at = (km: number) => ({ lat: km / KM_PER_DEGREE, lon: 0 });
const device = (km: number): PossibleVoter => ({ device: `dev-${km}`, site: null, owner: null, position: at(km) });
const cells = [0, 60, 300].map((km) => ({ position: at(km), km2: 10 }));

test('a cell is noticed by the second device that the wave reaches, or never', () => {
  const map = new NoticeMap(RULE, cells, [device(0), device(20)], 10);
  assert.deepEqual(
    map.times.map((s) => Math.round(s)),
    [4, 12, Infinity],
  );
  assert.deepEqual(map.areas, { soon: 10, late: 10, never: 10 });
});

test('one more device wins where it is the one that was missing, and alone it wins nothing', () => {
  const map = new NoticeMap(RULE, cells, [device(0), device(20)], 10);
  assert.deepEqual(map.gainOf(device(50)), { soon: 10, noticed: 0 });
  assert.deepEqual(map.gainOf(device(300)), { soon: 0, noticed: 0 });
  const beside = new NoticeMap(RULE, cells, [device(0), device(20), device(290)], 10);
  assert.deepEqual(beside.gainOf(device(310)), { soon: 10, noticed: 10 });
});

const firstCellS = (devices: readonly PossibleVoter[]) =>
  Math.round(new NoticeMap(RULE, cells, devices, 10).times[0] ?? NaN);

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
  const map = new NoticeMap(RULE, cells, [device(0), device(20)], 1);
  assert.deepEqual(map.areas, { soon: 0, late: 20, never: 10 });
});

test('the next vote is found where sites and owners cross', () => {
  const school = (ownerAt: (km: number) => string) =>
    Array.from({ length: 10 }, (_, km) => ({ ...device(km), site: 'school', owner: ownerAt(km) }));
  assert.equal(firstCellS([...school(String), device(20)]), 4);
  assert.equal(firstCellS([...school((km) => (km === 0 ? 'bo' : 'ana')), { ...device(20), owner: 'ana' }]), 4);
});
