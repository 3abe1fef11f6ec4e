import { useMemo } from 'preact/hooks';
import type { BacktestResult } from '../../../contracts/api/jobs.ts';
import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import type { ChartLane, TimeRange } from '../../components/chart/chart-model.ts';
import { TimeChart } from '../../components/chart/time-chart.tsx';
import { SIDES, type Side } from '../../components/value/limit-draft.ts';
import { ThresholdChart, toSpan } from '../../components/value/threshold-chart.tsx';
import { texts } from '../../i18n/texts.ts';
import { withLimit } from './condition.ts';
import { getAtPath, type RuleDraft } from './definition.ts';
import { resultTypeOf, textAt } from './formula/formula-draft.ts';

const STRIP_HEIGHT_PX = 32;

interface BacktestChartProps {
  readonly result: BacktestResult;
  readonly draft: RuleDraft;
  readonly stored: RuleDraft;
  /** Without it, the thresholds cannot be dragged. */
  readonly change?: ((draft: RuleDraft) => void) | undefined;
}

/** The field of the rule that holds the threshold on this side. */
function pathOf(rule: RuleDraft, side: Side): string {
  const mainSide = rule['when'] === 'below' ? 'below' : 'above';
  return side === mainSide ? 'limit' : 'or_below/limit';
}

function thresholdsOf(rule: RuleDraft): Partial<Record<Side, number>> {
  const kind = String(rule['kind']);
  // The limits of a condition are fixed, and a formula with a mistake may be one.
  const isCondition = kind === 'formula' && resultTypeOf(rule) !== 'number';
  if (!kindHas(kind, 'hasLimit') || isCondition || 'per' in rule) return {};
  const entries = SIDES.map((side) => [side, getAtPath(rule, pathOf(rule, side))] as const);
  return Object.fromEntries(entries.filter(([, bound]) => typeof bound === 'number'));
}

/** Other kinds than threshold compare a derived value. It has another unit than the readings, and one peak per alert. */
function laneOf({ peaks }: BacktestResult, isDerived: boolean, unit: string | undefined): ChartLane {
  const label = texts.value.rule.measured;
  const points = peaks.map(({ at, value }) => ({ atMs: Date.parse(at), min: value, max: value, mean: value }));
  const segments = isDerived ? points.map((point) => [point]) : [points];
  return {
    metric: label,
    unit: isDerived ? null : (unit ?? null),
    isBoolean: false,
    thresholds: [],
    lines: segments.map((segment) => ({ label, points: segment, bucketMs: 0 })),
  };
}

/** The peaks against the thresholds. The draft's alerts are shaded, and in grey those that it no longer raises. */
export function BacktestChart({ result, draft, stored, change }: BacktestChartProps) {
  const isDerived = draft['kind'] !== 'threshold';
  const unit = textAt(draft, 'unit');
  const { lane, range, spans } = useMemo(() => {
    const removed = result.no_longer_told.map((alert) => ({ ...toSpan(alert), colour: 'text-3' }));
    return {
      lane: laneOf(result, isDerived, unit),
      range: [Date.parse(result.from), Date.parse(result.to)] satisfies TimeRange,
      spans: [...removed, ...result.told.map(toSpan)],
    };
  }, [result, isDerived, unit]);
  const drafted = thresholdsOf(draft);
  if (result.peaks.length === 0 || Object.keys(drafted).length === 0)
    return (
      <div class="value-chart alerts-only">
        <TimeChart {...{ spans, range }} lanes={[{ ...lane, lines: [] }]} laneHeightPx={STRIP_HEIGHT_PX} />
      </div>
    );
  const { version_in_force: version } = result;
  return (
    <div class="value-chart">
      <ThresholdChart
        {...{ range, spans }}
        lane={change ? lane : { ...lane, thresholds: Object.values(drafted) }}
        active={change && stored['unit'] === unit ? Object.values(thresholdsOf(stored)) : []}
        activeLabel={version === null ? '' : texts.value.rule.versionShort(version)}
        handles={change ? drafted : {}}
        onMove={(side, bound) => change?.(withLimit(draft, pathOf(draft, side), bound, stored))}
      />
    </div>
  );
}
