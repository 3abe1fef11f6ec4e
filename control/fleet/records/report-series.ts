/** Chooses the series of a report, each with its limits. */
import type { Pool } from 'pg';
import type { ReportMetric, ReportQuery } from '../../../contracts/api/records.ts';
import type { ReadingVoid } from '../../../contracts/api/voids.ts';
import type { RuleTargetDevice } from '../../../core/detection/engine/rule-index.ts';
import { kineticScaleOf } from '../../../core/records/kinetic-temperature.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { displayUnitOf } from '../../../core/telemetry/value-unit.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { ActiveRuleCache } from '../../alerting/rules/active-rules.ts';
import { describeMetricWatch } from '../devices/metric-watch.ts';
import { listConfiguredSeries, mergeOf, type ConfiguredSeries } from '../metrics/metric-settings.ts';
import { DIAGNOSTIC } from '../overview/tile-metrics.ts';
import { loadLimitHistory, hasBounds, type LimitPeriod } from './limit-history.ts';
import type { ReportPeriod } from './report-period.ts';

export interface ReportSeries extends NamedSeries, Pick<ReportMetric, 'watched' | 'band' | 'continued_as'> {
  readonly limits: readonly LimitPeriod[];
  readonly displayUnit: string | null;
  /** What it must have in the period to be listed. */
  readonly needs?: 'readings or voids' | 'deleted readings' | undefined;
}

interface Fleet {
  readonly rules: ActiveRuleCache;
  readonly targets: readonly RuleTargetDevice[];
  readonly voids: readonly ReadingVoid[];
}

export function isListed(
  { needs }: ReportSeries,
  { readings, voids }: Pick<ReportMetric, 'readings' | 'voids'>,
): boolean {
  if (needs === 'deleted readings') return voids.some((each) => each.readings > 0);
  return needs === undefined || readings > 0 || voids.length > 0;
}

export async function selectReportSeries(
  database: Pool,
  { rules, targets, voids }: Fleet,
  query: Pick<ReportQuery, 'metric' | 'watched'>,
  period: ReportPeriod,
): Promise<ReportSeries[]> {
  const ids = targets.map(({ device }) => device);
  const all = await listConfiguredSeries(database, ids);
  const limitsOf = await loadLimitHistory(database, ids, period);
  const selected: ReportSeries[] = [];
  for (const target of targets) {
    const stored = all.filter(({ device }) => device === target.device);
    const asked = stored.filter(({ name, isNumber }) => isNumber && (query.metric?.includes(name) ?? true));
    const own: ReportSeries[] = [];
    for (const each of asked) {
      const { device, metricId, name, unit } = each;
      const { watched, band } = await describeMetricWatch(rules, target, each);
      const limits = limitsOf(target, each);
      const needs = each.wasDeleted && !watched && query.metric === undefined ? 'readings or voids' : undefined;
      const series = { device, metricId, name, unit, displayUnit: displayUnitOf(each) };
      own.push({ ...series, watched, band, limits, needs, ...findSuccessor(each, stored) });
    }
    const chosen = query.watched === true ? selectWatched(own) : own;
    for (const each of own) {
      const { continued_as: successor } = each;
      const isBorrowing = successor !== undefined && !each.limits.some(hasBounds);
      const limits = isBorrowing ? limitsOf(target, { ...each, name: successor.metric }) : each.limits;
      if (chosen.includes(each)) selected.push({ ...each, limits });
      // Otherwise a merge or a corrected unit would take an excursion out of the report.
      else if (
        successor !== undefined &&
        (limits.some(hasBounds) || chosen.some(({ name }) => name === successor.metric))
      )
        selected.push({ ...each, limits, needs: 'readings or voids' });
      else if (voids.some(({ device, metric }) => device === each.device && metric === each.name))
        selected.push({ ...each, needs: 'deleted readings' });
    }
  }
  return selected;
}

/** @param all the series of its device */
function findSuccessor(series: ConfiguredSeries, all: readonly ConfiguredSeries[]): Pick<ReportMetric, 'continued_as'> {
  const target = mergeOf(series, all)?.merged_into;
  if (target !== undefined)
    return { continued_as: { metric: archivedMetricName.originalOf(target) ?? target, after: 'merge' } };
  const metric = archivedMetricName.originalOf(series.name);
  return metric === undefined ? {} : { continued_as: { metric, after: 'unit-correction' } };
}

/** @param series of one device */
function selectWatched(series: readonly ReportSeries[]): readonly ReportSeries[] {
  const measured = series.filter(({ name }) => !DIAGNOSTIC.test(name));
  const watched = measured.filter((each) => each.watched || each.limits.some(hasBounds));
  return watched.length > 0 ? watched : measured.filter(({ unit }) => kineticScaleOf(unit) !== undefined);
}
