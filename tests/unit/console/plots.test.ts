import assert from 'node:assert/strict';
import { test } from 'node:test';
import { layOutMapLabels, type MapLabel } from '../../../core/geo/place-labels.ts';
import { toReadingsPlotData } from '../../../console/pages/device/lanes.ts';

const FROM = '2026-11-21T00:00:00.000Z';
const series = (metric: string, unit: string | null, at: number[], values: number[]) => ({
  metric,
  unit,
  at_ms: at,
  min: values,
  max: values,
  mean: values,
});

test('metrics of one unit have lanes of one height, each around its own middle', () => {
  const at = [0, 1000, 2000];
  const readings = {
    from: FROM,
    to: FROM,
    resolution: 'raw' as const,
    step_s: null,
    next: null,
    series: [
      series('acc_x', 'm/s2', at, [0, 2, 0]),
      series('acc_z', 'm/s2', at, [9.8, 9.9, 9.8]),
      series('temperature', 'Cel', at, [20, 20, 20]),
    ],
  };
  const { lanes, times, lines } = toReadingsPlotData(readings);
  assert.deepEqual(
    times,
    [0, 1, 2].map((s) => Date.parse(FROM) / 1000 + s),
  );
  const heights = lanes.map(({ low, high }) => high - low);
  assert.equal(heights[0], 2);
  assert.ok(Math.abs((heights[1] ?? 0) - 2) < 1e-9);
  // What does not change is a line in the middle of its lane, the lowest one.
  assert.deepEqual(lines[2], [0.5, 0.5, 0.5]);
  assert.ok((lines[0] ?? []).every((value) => typeof value === 'number' && value >= 2 && value <= 3));
});

test('a line breaks where nothing came, and not where another metric was measured', () => {
  const readings = {
    from: FROM,
    to: FROM,
    resolution: 'raw' as const,
    step_s: null,
    next: null,
    series: [
      series('a', null, [0, 1000, 2000, 3000, 60_000], [1, 2, 1, 2, 1]),
      series('b', null, [500, 1500, 2500], [1, 2, 1]),
    ],
  };
  const [line = []] = toReadingsPlotData(readings).lines;
  assert.equal(line.filter((value) => value === null).length, 1);
  assert.equal(line.filter((value) => value === undefined).length, 3);
});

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
