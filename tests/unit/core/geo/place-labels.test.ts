import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutMapLabels, type PixelBox, type MapLabel } from '../../../../core/geo/place-labels.ts';

const SIZE = { width: 400, height: 300 };
const AT_100: MapLabel = { id: 'a', x: 100, y: 100, radius: 5, lines: ['abc'] };
const dot = (x: number, y: number): PixelBox => ({ x, y, w: 0.1, h: 0.1 });

/** Ten pixels a letter: a label of three letters takes 34 by 16. */
function place(labels: readonly MapLabel[], taken: readonly PixelBox[] = [], size: Partial<typeof SIZE> = {}) {
  return layOutMapLabels(labels, taken, { ...SIZE, ...size }, (text) => 10 * text.length).map(
    ({ label, lines, anchor, x, y }) => [label.id, lines.length, anchor, x, y],
  );
}

test('a label stands to the right, and where that is taken in the next best place', () => {
  const places = [
    [dot(143.5, 105), 'start', 110, 103.5],
    [dot(56.5, 100), 'end', 90, 103.5],
    [dot(100, 78), 'middle', 100, 87.5],
    [dot(100, 122), 'middle', 100, 119.5],
    [dot(130, 84), 'start', 108, 93.5],
    [dot(130, 117), 'start', 108, 114.5],
    [dot(70, 84), 'end', 92, 93.5],
    [dot(70, 117), 'end', 92, 114.5],
  ] as const;
  const taken: PixelBox[] = [];
  for (const [box, anchor, x, y] of places) {
    assert.deepEqual(place([AT_100], taken), [['a', 1, anchor, x, y]]);
    taken.push(box);
  }
  assert.deepEqual(place([AT_100], taken), []);
});

test('a label keeps off the borders, and may touch another one', () => {
  const anchorsIn = (size: Partial<typeof SIZE>, label: Partial<MapLabel> = {}) =>
    place([{ ...AT_100, ...label }], [], size).map(([, , anchor, , y]) => [anchor, y]);
  assert.deepEqual(anchorsIn({ width: 150 }), [['start', 103.5]]);
  assert.deepEqual(anchorsIn({ width: 149.9 }), [['end', 103.5]]);
  assert.deepEqual(anchorsIn({ width: 60 }, { x: 50 }), [['end', 103.5]]);
  assert.deepEqual(anchorsIn({ width: 60 }, { x: 49.9 }), [['end', 93.5]]);
  assert.deepEqual(anchorsIn({ height: 114 }), [['start', 103.5]]);
  assert.deepEqual(anchorsIn({ height: 113.9 }), [['middle', 87.5]]);
  assert.deepEqual(anchorsIn({}, { y: 14 }), [['start', 17.5]]);
  assert.deepEqual(anchorsIn({}, { y: 13.5 }), [['middle', 33]]);
  for (const box of [
    { x: 144, y: 92, w: 10, h: 16 },
    { x: 105, y: 92, w: 5, h: 16 },
    { x: 110, y: 108, w: 34, h: 5 },
    { x: 110, y: 90, w: 34, h: 2 },
  ]) {
    assert.equal(place([AT_100], [box])[0]?.[2], 'start');
  }
});

test('the most important label comes first, and a name alone is better than nothing', () => {
  const two = { ...AT_100, lines: ['abc', 'defgh'] };
  assert.deepEqual(place([two]), [['a', 2, 'start', 110, 96]]);
  assert.deepEqual(place([two], [], { height: 114 }), [['a', 2, 'middle', 100, 72.5]]);
  assert.deepEqual(place([two], [], { width: 150 }), [['a', 2, 'end', 90, 96]], 'its longest line needs the room');
  assert.deepEqual(place([{ ...two, y: 20 }], [], { height: 40 }), [['a', 1, 'start', 110, 23.5]]);
  const second = { ...AT_100, id: 'b' };
  assert.deepEqual(place([AT_100, second]), [
    ['a', 1, 'start', 110, 103.5],
    ['b', 1, 'end', 90, 103.5],
  ]);
});
