import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutMapLabels, type MapLabel } from '../../../core/geo/place-labels.ts';

test('labels stand where there is room, and the less important ones give way', () => {
  const label = (id: string, x: number, y: number, lines = [id]): MapLabel => ({ id, x, y, radius: 5, lines });
  const size = { width: 200, height: 100 };
  const widthOf = (text: string): number => text.length * 7;
  const placed = layOutMapLabels(
    [label('first', 100, 50, ['first', 'second line']), label('beside', 104, 52), label('outside', 500, 50)],
    [],
    size,
    widthOf,
  );
  assert.deepEqual(
    placed.map(({ label: { id }, anchor }) => [id, anchor]),
    [
      ['first', 'start'],
      ['beside', 'end'],
    ],
  );
  // Where two lines have no room its name alone is better than nothing.
  const tight = layOutMapLabels([label('name', 20, 15, ['name', 'more'])], [], { width: 80, height: 30 }, widthOf);
  assert.deepEqual(tight[0]?.lines, ['name']);
});
