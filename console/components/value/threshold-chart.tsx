import { useMemo, useState } from 'preact/hooks';
import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import { extentOf, type ChartLane, type TimeRange, type ValueScale } from '../chart/chart-model.ts';
import type { ChartSpan } from '../chart/lane-plot.tsx';
import { TimeChart } from '../chart/time-chart.tsx';
import { SIDES, type Side } from './limit-draft.ts';
import { LimitHandle, topOf } from './limit-handle.tsx';
import './value.css';

/** The share of the span of readings and limits that is kept free on each side, so that there is room to drag a limit to. */
const HEADROOM = 0.25;
const CHART_HEIGHT_PX = 210;

interface ThresholdChartProps {
  readonly lane: ChartLane;
  readonly range: TimeRange;
  readonly spans: readonly ChartSpan[];
  /** The thresholds in force. */
  readonly active: readonly number[];
  readonly activeLabel: string;
  /** Each side that is present gets a handle, which waits at the edge while its bound is undefined. */
  readonly handles: Readonly<Partial<Record<Side, number | undefined>>>;
  readonly onMove?: ((side: Side, bound: number) => void) | undefined;
}

export const toSpan = ({ at, ended_at: endedAt, severity }: BacktestAlert): ChartSpan => ({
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

/** Values over time, with the thresholds in force and draggable ones. All numbers are in the lane's unit. */
export function ThresholdChart({ lane, range, spans, active, activeLabel, handles, onMove }: ThresholdChartProps) {
  // An axis that followed a dragged handle would move it away from the pointer.
  const [frozen, setFrozen] = useState<readonly number[]>();
  const [low, high] = useMemo(() => extentOf(lane.lines), [lane]);
  const values = low > high ? (lane.covered ?? []) : [low, high];
  const drafted = SIDES.flatMap((side) => handles[side] ?? []);
  const covered = frozen ?? withHeadroom([...values, ...active, ...drafted]);
  const lanes = useMemo(() => [{ ...lane, covered }], [lane, covered.join()]);
  const drawThresholds = (scale: ValueScale) => (
    <>
      {active.map((bound, index) => (
        <p key={index} class="limit-in-force" style={{ top: topOf(bound, scale) }}>
          {index === 0 && <span>{activeLabel}</span>}
        </p>
      ))}
      {SIDES.filter((side) => side in handles).map((side) => (
        <LimitHandle
          key={side}
          {...{ side, scale }}
          unit={lane.unit}
          bound={handles[side]}
          onMove={(bound) => onMove?.(side, bound)}
          onDragChange={(isDragging) => setFrozen(isDragging ? covered : undefined)}
        />
      ))}
    </>
  );
  if (lane.isBoolean) return <TimeChart {...{ lanes, spans, range }} />;
  return <TimeChart {...{ lanes, spans, range }} laneHeightPx={CHART_HEIGHT_PX} overlay={drawThresholds} />;
}
