import { useMemo } from 'preact/hooks';
import type { Consumption } from '../../../contracts/api/consumption.ts';
import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import { valueTexts } from '../../i18n/value.ts';
import type { ChartLane, TimeRange } from '../chart/chart-model.ts';
import { convertTo, parseBound, SIDES, type LimitDraft, type Side } from './limit-draft.ts';
import { describeSource } from './limit-text.ts';
import { isInOtherUnit } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import { ThresholdChart, toSpan } from './threshold-chart.tsx';

export interface LimitChartProps {
  readonly shown: ShownValue;
  readonly lane: ChartLane;
  readonly range: TimeRange;
  /** The one in force. */
  readonly limit: Limit | null;
  readonly draft?: LimitDraft | undefined;
  /** Those that the draft would have raised. */
  readonly alerts?: readonly BacktestAlert[] | undefined;
  readonly onMove?: ((side: Side, bound: number) => void) | undefined;
}

/** The draft's amount, or else that of the limit in force, if it is for the period of one bar. */
export function thresholdsOfBars(
  { per, unit, display_unit: shown }: Consumption,
  limit: Limit | null,
  draft?: LimitDraft,
) {
  const active = draft ?? limit;
  if (active?.per !== per || draft?.isExempt) return [];
  const amount = typeof active.above === 'string' ? parseBound(active.above) : active.above;
  return typeof amount === 'number' && amount >= 0 ? [convertTo(shown ?? unit, active.unit ?? unit, amount)] : [];
}

/** A value's readings with the limit in force, and a handle for each side of the draft. */
export function LimitChart({ shown: { device, probe }, lane, range, limit, draft, alerts, onMove }: LimitChartProps) {
  const t = valueTexts.value;
  const inForce = SIDES.flatMap((side) => {
    const bound = limit?.enabled !== true || limit.per || isInOtherUnit(limit, probe) ? null : limit[side];
    return bound === null ? [] : convertTo(lane.unit, limit?.unit ?? probe.unit, bound);
  });
  const draftedAt = (side: Side): number | undefined => {
    const bound = parseBound(draft?.[side] ?? '');
    return Number.isNaN(bound) ? undefined : bound;
  };
  const isDraggable = draft?.isExempt === false && draft.per === null && !lane.isBoolean;
  const latest = convertTo(lane.unit, probe.unit, Number(probe.value));
  const laneWithLatest = useMemo(() => ({ ...lane, covered: [latest] }), [lane, latest]);
  const spans = useMemo(() => (alerts ?? []).map(toSpan), [alerts]);
  return (
    <ThresholdChart
      {...{ range, spans, onMove }}
      lane={laneWithLatest}
      active={inForce}
      activeLabel={limit === null ? '' : t.currentLimit(describeSource(limit, device.site))}
      handles={isDraggable ? { above: draftedAt('above'), below: draftedAt('below') } : {}}
    />
  );
}
