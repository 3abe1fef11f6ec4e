import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findPointAt,
  groupByAxis,
  segmentsOf,
  toChartLane,
  toConsumptionLine,
  valueScaleOf,
  withSharedAxisSpans,
  type ChartLane,
  timeTicksOf,
} from '../../../console/components/chart/chart-model.ts';
import { timeAxisOf } from '../../../console/components/chart/time-axis.ts';

const readings = { from: new Date(0).toISOString(), step_s: null };
const DISPLAY_UNITS: Record<string, string> = { co2: 'ppm', pressure: 'hPa', battery: '/100' };
function laneOf(metric: string, unit: string | null, values: number[], at = values.map((_, index) => index * 1000)) {
  const series = {
    metric,
    unit,
    display_unit: DISPLAY_UNITS[metric],
    at_ms: at,
    min: values,
    max: values,
    mean: values,
  };
  return toChartLane([{ label: metric, readings, series }]);
}

test('an axis has distinct round ticks in the display unit, whatever the spread', () => {
  const axisOf = (lane: ChartLane) => {
    const { ticks, decimals } = valueScaleOf(lane, 3);
    return [lane.unit, ...ticks.map((tick) => tick.toFixed(decimals))].join(' ');
  };
  assert.equal(axisOf(laneOf('temp', 'Cel', [-18.4, -17.6])), 'Cel -18.4 -18.2 -18.0 -17.8 -17.6');
  assert.equal(axisOf(laneOf('co2', '/', [0.00082, 0.000844])), 'ppm 820 830 840');
  assert.equal(axisOf(laneOf('pressure', 'Pa', [101_300, 101_540])), 'hPa 1013 1014 1015');
  assert.equal(axisOf(laneOf('battery', '/', [0.87])), '/100 85 90');
});

test('the axes of one sensor have the same span, each around its own level', () => {
  const lanes = [laneOf('acc_x', 'm/s2', [0, 2]), laneOf('acc_z', 'm/s2', [9.8, 9.9]), laneOf('t', 'Cel', [20, 20.1])];
  const spans = withSharedAxisSpans(lanes).map((lane) => valueScaleOf(lane, 3));
  assert.deepEqual(
    spans.map(({ low, high }) => [low.toFixed(2), high.toFixed(2)].join()),
    ['-0.16,2.16', '8.69,11.01', '19.99,20.11'],
  );
});

test('a period with a slower rhythm is drawn as a line', () => {
  const slow = Array.from({ length: 5 }, (_, index) => index * 600_000);
  const fast = Array.from({ length: 20 }, (_, index) => 3_000_000 + index * 10_000);
  const times = [...slow, ...fast];
  const [line] = laneOf(
    'level',
    'm',
    times.map(() => 2),
    times,
  ).lines;
  assert.ok(line);
  assert.equal(segmentsOf(line).length, 1);
});

test('a line breaks at a gap, where the pointer finds nothing', () => {
  const [line] = laneOf('level', 'm', [2, 2, 2, 9, 2, 2], [0, 10_000, 20_000, 110_000, 200_000, 210_000]).lines;
  assert.ok(line);
  const segments = segmentsOf(line);
  assert.deepEqual(
    segments.map(({ length }) => length),
    [3, 1, 2],
  );
  const found = [14_000, 60_000, 111_000, 300_000].map((ms) => findPointAt(segments, ms, 2000)?.atMs);
  assert.deepEqual(found, [10_000, undefined, 110_000, undefined]);
});

test('humidities in % and %RH share an axis, and other quantities do not', () => {
  const sources = ['%', 'Cel', '%RH', null].map((unit) => {
    const series = { metric: 'humidity', unit, at_ms: [0], min: [55], max: [55], mean: [55] };
    return { label: String(unit), readings, series };
  });
  const groups = groupByAxis(sources).map((group) => group.map(({ label }) => label));
  assert.deepEqual(groups, [['%', '%RH'], ['Cel'], ['null']]);
});

test("a year's axis has the starts of months with their years, also on a phone", () => {
  const settings = { locale: 'en-GB', timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone };
  const { ticks, formatTick } = timeAxisOf([Date.UTC(2026, 2, 10), Date.UTC(2027, 2, 10)], 3.5, settings);
  assert.deepEqual(ticks.map(formatTick), ['May 2026', 'Sept 2026', 'Jan 2027']);
  assert.ok(ticks.every((ms) => new Date(ms).getDate() === 1));
});

test("the line of a counter's consumption has no spike at a dropout", () => {
  const points = [900, 910, 920, 0, 940, 990].map((max, hour) => ({
    atMs: hour * 3_600_000,
    min: max,
    max,
    mean: max,
  }));
  const line = toConsumptionLine({ label: 'water', bucketMs: 0, points }, 3600);
  assert.deepEqual(
    line.points.map(({ mean }) => Math.round(mean)),
    [10, 10, 10, 50],
  );
});

test('a week on a phone has at least two dates, whichever day it is', () => {
  for (let day = 1; day <= 15; day += 1) {
    const { ticks } = timeTicksOf([Date.UTC(2027, 0, day, 3), Date.UTC(2027, 0, day + 7, 3)], 3, 0);
    assert.ok(ticks.length >= 2, `${ticks.length} from January ${day}`);
  }
});
