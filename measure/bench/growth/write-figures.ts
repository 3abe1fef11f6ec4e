import { readFileSync, writeFileSync } from 'node:fs';
import { projectFile } from '../../../runtime/settings/compiled.ts';
import type { Curve } from './curve.ts';
import { drawChart, formatCost, nameOf } from './draw-chart.ts';

const PAGE = 'docs/benchmarks.md';
const CHART = 'docs/images/growth.svg';
const BEGIN = '<!-- Written by "npm run bench -- growth". -->';
const END = '<!-- Until here. -->';

/** Into the documentation. */
export function writeFigures(curves: readonly Curve[]): void {
  writeFileSync(projectFile(CHART), drawChart(curves));
  const page = projectFile(PAGE);
  writeFileSync(page, withFigures(readFileSync(page, 'utf8'), curves));
}

export function withFigures(page: string, curves: readonly Curve[]): string {
  const begin = page.indexOf(BEGIN);
  const end = page.indexOf(END, begin);
  if (begin < 0 || end < 0) throw new Error(`${PAGE} has no place for the figures of growth`);
  return `${page.slice(0, begin + BEGIN.length)}\n\n${tableOf(curves)}\n\n${page.slice(end)}`;
}

function tableOf(curves: readonly Curve[]): string {
  const rows = curves.map(({ costOf, by, unit, points }) => {
    const costs = points.map(({ count, cost }) => `${formatCost(cost)} (${nameOf(count)})`);
    return `| ${costOf} | ${unit} | ${by} | ${costs.join(', ')} |`;
  });
  return ['| cost of | in | by | figures |', '| --- | --- | --- | --- |', ...rows].join('\n');
}
