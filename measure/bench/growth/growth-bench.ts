import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Bench, BenchContext, BenchReport } from '../bench.ts';
import { median } from '../median.ts';
import { measureRules } from '../rules/measure-rules.ts';
import { costRatioOf, type ScalingCurve } from './curve.ts';
import { formatCost, formatCount } from './draw-chart.ts';
import { measureDeviceScaling } from './grow-devices.ts';
import { measureHistoryScaling } from './grow-history.ts';
import { measureSubscriberScaling } from './grow-subscribers.ts';
import { writeGrowthDocs } from './write-growth-docs.ts';

const RULES = [10, 100, 1000] as const;
/** Rule counts are measured in interleaved rounds, because a shared machine's speed varies. */
const ROUNDS = 3;

function measureRuleScaling({ stop }: BenchContext): ScalingCurve {
  const costs = new Map(RULES.map((rules): [number, number[]] => [rules, []]));
  for (const rules of RULES) measureRules(rules);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [rules, found] of costs) {
      stop.throwIfAborted();
      found.push(measureRules(rules).perReadingUs);
    }
  }
  return {
    ...{ name: 'rules', costOf: 'checking a reading', by: 'rules', unit: 'µs' },
    points: [...costs].map(([count, found]) => ({ count, cost: median(found) })),
    problems: [],
  };
}

const MAX_ROWS = 10_000_000;
/** Allowed cost ratio at the largest scale, with margin for cache misses and machine noise. */
const MAX_COST_RATIO = 1.5;

async function runGrowthBench(context: BenchContext): Promise<BenchReport> {
  const folder = join(context.folder, 'growth');
  await mkdir(folder);
  const own = { ...context, folder };
  const curves: readonly ScalingCurve[] = [
    measureRuleScaling(own),
    await measureSubscriberScaling(own),
    ...(await measureHistoryScaling(context.rows ?? MAX_ROWS, own)),
    await measureDeviceScaling(own),
  ];
  writeGrowthDocs(curves);
  return {
    fields: Object.fromEntries(
      curves.map(({ name, unit, points }) => [
        name,
        Object.fromEntries(points.map(({ count, cost }) => [`${unit === 'µs' ? 'us' : unit}_${count}`, round(cost)])),
      ]),
    ),
    lines: curves.map(({ costOf, by, unit, points }) => {
      const costs = points.map(({ count, cost }) => `${formatCost(cost)} ${unit} with ${formatCount(count)}`);
      return `${costOf}: ${costs.join(', ')} ${by}`;
    }),
    problems: curves.flatMap((curve) => {
      const growth = costRatioOf(curve);
      const isLevel = growth <= MAX_COST_RATIO;
      return [...curve.problems, ...(isLevel ? [] : [`${curve.costOf} costs ${growth.toFixed(2)} times as much`])];
    }),
  };
}

function round(cost: number): number {
  return Number(cost.toPrecision(4));
}

export const growthBench: Bench = {
  name: 'growth',
  description: 'unit costs as devices, rules, subscribers and stored readings grow; updates the docs',
  run: runGrowthBench,
};
