import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseBenchOptions } from '../../../../measure/bench/bench-options.ts';
import { costGrowthFactor, type ScalingCurve } from '../../../../measure/bench/growth/curve.ts';
import { renderScalingChartSvg } from '../../../../measure/bench/growth/draw-chart.ts';
import { withGrowthTable } from '../../../../measure/bench/growth/write-growth-docs.ts';

const curve = (points: ScalingCurve['points'], changes: Partial<ScalingCurve> = {}): ScalingCurve => ({
  name: 'devices',
  costOf: 'a message',
  by: 'devices',
  unit: 'µs',
  points,
  problems: [],
  ...changes,
});
const LEVEL = curve([
  { count: 100, cost: 1234.5 },
  { count: 1000, cost: 1234.5 },
  { count: 100_000, cost: 1234.5 },
]);
const STEEP = curve([
  { count: 100_000, cost: 0.5 },
  { count: 1_000_000, cost: 5 },
  { count: 10_000_000, cost: 50 },
]);

test('growth is what a unit costs where there is most, by what it costs at the least', () => {
  assert.equal(costGrowthFactor(LEVEL), 1);
  assert.equal(costGrowthFactor(STEEP), 100);
  const falling = [3000, 700, 1400].map((cost, index) => ({ count: 10 ** index, cost }));
  assert.equal(costGrowthFactor(curve(falling)), 2);
});

test('in a chart a cost that stays makes a level line, and one that grows with the number one that rises', () => {
  const lines = [...renderScalingChartSvg([LEVEL, STEEP]).matchAll(/class="curve" d="M([^"h]+)"/g)].map(
    ([, path = '']) => path.split('L').map((place) => place.split(' ').map(Number)),
  );
  const [level = [], steep = []] = lines;
  assert.equal(new Set(level.map(([, y]) => y)).size, 1);
  // A decade up for each decade along, of which a plot has three in both directions.
  const [[x0 = 0, y0 = 0] = [], , [x2 = 0, y2 = 0] = []] = steep;
  assert.ok(Math.abs((x2 - x0) / 300 - 2 / 3) < 0.01);
  assert.ok(Math.abs((y0 - y2) / 126 - 2 / 3) < 0.01);
});

test('the page gets the figures in their place, again and again', () => {
  const page = readFileSync('docs/benchmarks.md', 'utf8');
  const once = withGrowthTable(page, [LEVEL, STEEP]);
  assert.match(once, /\| a message \| µs \| devices \| 1,230 \(100\), 1,230 \(1,000\), 1,230 \(100,000\) \|/);
  assert.match(once, /0\.5 \(100,000\), 5 \(1 million\), 50 \(10 million\)/);
  assert.equal(withGrowthTable(once, [LEVEL, STEEP]), once);
  assert.equal(withGrowthTable(once, []).split('\n').length, withGrowthTable(page, []).split('\n').length);
  assert.throws(() => withGrowthTable('# Benchmarks', [LEVEL]), /has no place/);
});

test('more stored readings are measured on request', () => {
  const parse = (...args: string[]) => parseBenchOptions(['node', 'bench', 'growth', ...args], []).rows;
  assert.equal(parse(), undefined);
  assert.equal(parse('--rows', '100000000'), 100_000_000);
});
