import { useMemo, useState } from 'preact/hooks';
import type { Consumption } from '../../../contracts/api/consumption.ts';
import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import { valueTexts } from '../../i18n/value.ts';
import { extentOf, type ChartLane, type TimeRange, type ValueScale } from '../chart/chart-model.ts';
import type { ChartSpan } from '../chart/lane-plot.tsx';
import { TimeChart } from '../chart/time-chart.tsx';
import { convertTo, parseBound, SIDES, type LimitDraft, type Side } from './limit-draft.ts';
import { LimitHandle, topOf } from './limit-handle.tsx';
import { describeSource } from './limit-text.ts';
import { isInOtherUnit } from './probe.ts';
import type { ShownValue } from './shown-value.ts';

/** The share of the span of readings and limits that is kept free on each side, so that there is room to drag a limit to. */
const HEADROOM = 0.25;
const CHART_HEIGHT_PX = 210;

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

const toSpan = ({ at, ended_at: endedAt, severity }: BacktestAlert): ChartSpan => ({
  fromMs: Date.parse(at),
  toMs: endedAt === null ? Infinity : Date.parse(endedAt),
  colour: severity.toLowerCase(),
});

function withHeadroom(values: readonly number[]): readonly number[] {
  const low = Math.min(...values);
  const high = Math.max(...values);
  const margin = (high - low || Math.abs(high) || 1) * HEADROOM;
  return [low - margin, high + margin];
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
  // An axis that followed a dragged handle would move it away from the pointer.
  const [frozen, setFrozen] = useState<readonly number[]>();
  const inForce = SIDES.flatMap((side) => {
    const bound = limit === null || limit.per || isInOtherUnit(limit, probe) ? null : limit[side];
    return bound === null ? [] : convertTo(lane.unit, limit?.unit ?? probe.unit, bound);
  });
  const draftedAt = (side: Side): number | undefined => {
    const bound = parseBound(draft?.[side] ?? '');
    return Number.isNaN(bound) ? undefined : bound;
  };
  const isDraggable = draft?.isExempt === false && draft.per === null && !lane.isBoolean;
  const drafted = isDraggable ? SIDES.flatMap((side) => draftedAt(side) ?? []) : [];
  const [low, high] = useMemo(() => extentOf(lane.lines), [lane]);
  const readings = low > high ? [convertTo(lane.unit, probe.unit, Number(probe.value))] : [low, high];
  const covered = frozen ?? withHeadroom([...readings, ...inForce, ...drafted]);
  const lanes = useMemo(() => [{ ...lane, covered }], [lane, covered.join()]);
  const spans = useMemo(() => (alerts ?? []).map(toSpan), [alerts]);
  const drawLimits = (scale: ValueScale) => (
    <>
      {limit !== null &&
        inForce.map((bound, index) => (
          <p key={index} class="limit-in-force" style={{ top: topOf(bound, scale) }}>
            {index === 0 && <span>{t.currentLimit(describeSource(limit, device))}</span>}
          </p>
        ))}
      {isDraggable &&
        SIDES.map((side) => (
          <LimitHandle
            key={side}
            {...{ side, scale }}
            unit={lane.unit}
            bound={draftedAt(side)}
            onMove={(bound) => onMove?.(side, bound)}
            onDragChange={(isDragging) => setFrozen(isDragging ? covered : undefined)}
          />
        ))}
    </>
  );
  if (lane.isBoolean) return <TimeChart {...{ lanes, spans, range }} />;
  return <TimeChart {...{ lanes, spans, range }} laneHeightPx={CHART_HEIGHT_PX} overlay={drawLimits} />;
}
