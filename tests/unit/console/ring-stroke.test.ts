import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clipRing, type ScreenPoint } from '../../../console/map/clipped-ring-path.ts';

const VIEW = { width: 1000, height: 800 };
const MIDDLE = { x: 500, y: 400 };

function ringOf({ x, y }: ScreenPoint, radius: number): readonly ScreenPoint[] {
  return Array.from({ length: 120 }, (_, index) => {
    const angle = (index / 120) * 2 * Math.PI;
    return { x: x + radius * Math.sin(angle), y: y - radius * Math.cos(angle) };
  });
}

const spotsIn = (d: string): readonly ScreenPoint[] =>
  [...d.matchAll(/([-\d.]+) ([-\d.]+)/g)].map(([, x, y]) => ({ x: Number(x), y: Number(y) }));
const isOnMap = ({ x, y }: ScreenPoint): boolean => x >= 0 && y >= 0 && x <= VIEW.width && y <= VIEW.height;

test('a ring on the map is drawn as a whole, one around it not at all', () => {
  const { d, dashOffset } = clipRing(ringOf(MIDDLE, 300), VIEW);
  assert.equal(spotsIn(d).length, 120);
  assert.ok(d.endsWith('Z'));
  assert.equal(dashOffset, 0);
  assert.deepEqual(clipRing(ringOf(MIDDLE, 5000), VIEW), { d: '', dashOffset: 0 });
  assert.deepEqual(clipRing([], VIEW), { d: '', dashOffset: 0 });
});

test('of a large ring the part on the map is drawn, and its dashes do not jump as it grows', () => {
  // From the west, the south and the north, where a ring begins.
  for (const origin of [
    { x: -3000, y: 300 },
    { x: 400, y: -3000 },
    { x: 600, y: 3800 },
  ]) {
    const ring = ringOf(origin, 3400);
    const { d, dashOffset } = clipRing(ring, VIEW);
    const drawn = spotsIn(d);
    assert.ok(drawn.length < 20, `${drawn.length} of 120 points`);
    const expected = ring.filter(isOnMap).map(({ x, y }) => [x.toFixed(1), y.toFixed(1)].join());
    const found = new Set(drawn.map(({ x, y }) => [x.toFixed(1), y.toFixed(1)].join()));
    assert.ok(expected.length > 2 && expected.every((spot) => found.has(spot)));
    const side = Math.hypot((ring[1]?.x ?? 0) - (ring[0]?.x ?? 0), (ring[1]?.y ?? 0) - (ring[0]?.y ?? 0));
    const first = ring.findIndex(({ x, y }) => Math.hypot(x - (drawn[0]?.x ?? 0), y - (drawn[0]?.y ?? 0)) < 0.2);
    assert.ok(Math.abs(dashOffset - first * side) < 0.01);
  }
});

test('a ring that crosses the map in two places is drawn as a whole', () => {
  assert.equal(spotsIn(clipRing(ringOf(MIDDLE, 450), VIEW).d).length, 120);
});
