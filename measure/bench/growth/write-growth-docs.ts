import { readFileSync, writeFileSync } from 'node:fs';
import { projectFilePath } from '../../../runtime/settings/compiled.ts';
import { formatMarkdownTable } from '../../../testbed/report/tables.ts';
import type { ScalingCurve } from './curve.ts';
import { renderScalingChartSvg, formatCost, formatPowerOfTen } from './draw-chart.ts';

const PAGE = 'docs/benchmarks.md';
const CHART = 'docs/images/growth.svg';
const BEGIN = '<!-- Written by "npm run bench -- growth". -->';
const END = '<!-- Until here. -->';

export function writeGrowthDocs(measured: readonly ScalingCurve[]): void {
  // The page has one figure for the cost of a message, from the peers benchmark.
  const curves = measured.filter(({ name }) => name !== 'devices');
  writeFileSync(projectFilePath(CHART), renderScalingChartSvg(curves));
  const page = projectFilePath(PAGE);
  writeFileSync(page, withGrowthTable(readFileSync(page, 'utf8'), curves));
}

export function withGrowthTable(page: string, curves: readonly ScalingCurve[]): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END, begin);
  if (begin < 0 || end < 0) throw new Error(`${PAGE} has no place for the figures of growth`);
  return `${page.slice(0, begin + BEGIN.length)}\n\n${tableOf(curves)}\n\n${page.slice(end)}`;
}

function tableOf(curves: readonly ScalingCurve[]): string {
  const rows = curves.map(({ costOf, by, unit, points }) => {
    const costs = points.map(({ count, cost }) => `${formatCost(cost)} (${formatPowerOfTen(count)})`);
    return [costOf, unit, by, costs.join(', ')];
  });
  return formatMarkdownTable(['cost of', 'in', 'by', 'figures'], rows);
}
