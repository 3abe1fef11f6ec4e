import type { ComponentChildren } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { DAY_MS } from '../../../core/time/units.ts';
import { serverNowMs } from '../../api/clock.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatDisplayValue, formatOffset, unitSymbol } from '../../format/measures.ts';
import { formatDateTime, formatShortDate, formatTimeOfDay, type LocaleSettings } from '../../format/times.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { useElementWidth } from '../plot.tsx';
import {
  extentOf,
  findPointAt,
  segmentsOf,
  valueScaleOf,
  type ChartLane,
  type ChartLine,
  type ChartPoint,
  type TimeRange,
  type ValueScale,
} from './chart-model.ts';
import { formatValueTick, LanePlot, lineColour, type ChartSpan, type LaneGeometry } from './lane-plot.tsx';
import { timeAxisOf } from './time-axis.ts';
import './chart.css';

interface TimeChartProps {
  /** Keep the identity of `lanes`, `spans` and `range` stable: the lines are drawn again when it changes. */
  readonly lanes: readonly ChartLane[];
  readonly spans: readonly ChartSpan[];
  readonly range: TimeRange;
  /** Called when the user drags across a period, with the metric of the lane in which the drag began. */
  readonly onZoom?: (range: TimeRange, metric: string | undefined) => void;
  /** Defaults to a height that suits the number of lanes. */
  readonly laneHeightPx?: number;
  /** Rendered in a box that covers the last lane. Unlike the chart, which is an image, it can hold controls. */
  readonly overlay?: (scale: ValueScale) => ComponentChildren;
}

const MIN_ZOOM_MS = 500;
const MIN_DRAG_PX = 6;
const HOVER_TOLERANCE_PX = 12;
const DIGIT_PX = 7;
const TIME_LABEL_PX = 84;
export const TIME_AXIS_PX = 20;

export const axisWidthOf = (labels: readonly string[]): number =>
  8 + DIGIT_PX * Math.max(2, ...labels.map(({ length }) => length));

function laneHeight({ isBoolean }: ChartLane, lanes: number): number {
  if (isBoolean) return 56;
  if (lanes === 1) return 260;
  return lanes === 2 ? 140 : 88;
}

/** Lanes with a value axis each, over one time axis. */
export function TimeChart({ lanes, spans, range, onZoom, laneHeightPx, overlay }: TimeChartProps) {
  const locale = userLocale.value;
  const [host, width] = useElementWidth();
  const [pointer, setPointer] = useState<{ readonly x: number; readonly y: number }>();
  const [dragFromX, setDragFromX] = useState<number>();
  const draggedMetric = useRef<string | undefined>(undefined);
  const layout = useMemo(
    () => layOut(lanes, spans, range, { width, laneHeightPx }, locale),
    [lanes, spans, range, width, laneHeightPx, locale],
  );
  const { left, right, rows } = layout;
  const msPerPx = (range[1] - range[0]) / (right - left);
  const timeAt = (x: number): number => range[0] + (x - left) * msPerPx;
  const locate = (event: PointerEvent) => {
    const box = host.current?.getBoundingClientRect() ?? { left: 0, top: 0 };
    return { x: Math.min(right, Math.max(left, event.clientX - box.left)), y: event.clientY - box.top };
  };
  const hovered = rows.map(({ lane, lines }) =>
    lines.flatMap(({ line, segments }) => {
      // A bar is centred on its bucket, but its point has the bucket's start.
      const offsetMs = lane.hasBars ? line.bucketMs / 2 : 0;
      const point =
        pointer && findPointAt(segments, timeAt(pointer.x) - offsetMs, offsetMs + HOVER_TOLERANCE_PX * msPerPx);
      return point === undefined ? [] : { line, point };
    }),
  );
  const finishDrag = (event: PointerEvent): void => {
    const { x } = locate(event);
    setDragFromX(undefined);
    if (dragFromX === undefined || Math.abs(x - dragFromX) < MIN_DRAG_PX) return;
    const fromMs = Math.floor(timeAt(Math.min(x, dragFromX)));
    const toMs = Math.max(fromMs + MIN_ZOOM_MS, Math.ceil(timeAt(Math.max(x, dragFromX))));
    onZoom?.([fromMs, toMs], draggedMetric.current);
    draggedMetric.current = undefined;
  };
  const last = rows.at(-1);
  const chart = (
    <div
      ref={host}
      class="chart"
      role="img"
      aria-label={layout.label}
      onPointerMove={(event) => setPointer(locate(event))}
      onPointerLeave={(event) => event.pointerType === 'mouse' && setPointer(undefined)}
      onPointerDown={(event) => {
        setPointer(locate(event));
        if (onZoom === undefined || event.button !== 0) return;
        event.currentTarget.setPointerCapture(event.pointerId);
        setDragFromX(locate(event).x);
      }}
      onPointerUp={finishDrag}
      onPointerCancel={() => {
        setDragFromX(undefined);
        setPointer(undefined);
      }}
    >
      {rows.map(({ lane, geometry, plot }, index) => (
        <div key={index} class="chart-lane" onPointerDown={() => (draggedMetric.current = lane.metric)}>
          <p data-calibrated={lane.offsets && ''}>
            <b>{lane.label ?? lane.metric}</b> {unitSymbol(lane.unit)}
            {lane.offsets && ` · ${describeOffsets(lane, locale.locale)}`}
          </p>
          <svg class="plot" height={geometry.height}>
            {plot}
            {!lane.hasBars &&
              hovered[index]?.map(({ line, point }, at) => (
                <circle
                  key={at}
                  class="hovered"
                  r={4}
                  cx={geometry.x(Math.max(range[0], point.atMs))}
                  cy={geometry.y(point.mean)}
                  fill={lineColour(line)}
                />
              ))}
          </svg>
        </div>
      ))}
      {layout.timeAxis}
      {pointer !== undefined && dragFromX !== undefined && (
        <i
          class="chart-selection"
          style={{ left: `${Math.min(pointer.x, dragFromX)}px`, width: `${Math.abs(pointer.x - dragFromX)}px` }}
        />
      )}
      {pointer !== undefined && hovered.some((found) => found.length > 0) && (
        <div class="chart-tooltip" style={tooltipPosition(pointer, width)}>
          {rows.flatMap(({ lane }, index) =>
            (hovered[index] ?? []).map(({ line, point }, at) => (
              <p key={`${index} ${at}`}>
                <span>
                  {line.colour !== undefined && <i class="swatch" style={{ background: lineColour(line) }} />}
                  {line.label}
                </span>{' '}
                <b>{describePoint(lane, point, locale.locale)}</b>{' '}
                <time>{describeTime(line, point, msPerPx, locale)}</time>
              </p>
            )),
          )}
        </div>
      )}
    </div>
  );
  if (overlay === undefined || last === undefined) return chart;
  const box = {
    left: `${left}px`,
    width: `${right - left}px`,
    bottom: `${TIME_AXIS_PX}px`,
    height: `${last.geometry.height}px`,
  };
  return (
    <div class="chart-stack">
      {chart}
      <div class="chart-overlay" style={box}>
        {overlay(last.scale)}
      </div>
    </div>
  );
}

/** Beside the pointer, or across the chart where there is no room for that. */
function tooltipPosition({ x, y }: { readonly x: number; readonly y: number }, width: number) {
  const top = `${Math.max(0, y) + 16}px`;
  if (width < 640) return { top, left: 0 };
  return x < width / 2 ? { top, left: `${x + 12}px` } : { top, right: `${width - x + 12}px` };
}

/** Everything that does not depend on the pointer. Preact skips the elements, since they stay identical. */
function layOut(
  lanes: readonly ChartLane[],
  spans: readonly ChartSpan[],
  range: TimeRange,
  { width, laneHeightPx }: { readonly width: number; readonly laneHeightPx: number | undefined },
  locale: LocaleSettings,
) {
  const scaled = lanes.map((lane) => {
    const height = laneHeightPx ?? laneHeight(lane, lanes.length);
    return { lane, height, scale: valueScaleOf(lane, Math.max(3, Math.round(height / 44))) };
  });
  const labels = scaled.flatMap(({ lane, scale }) => scale.ticks.map((tick) => formatValueTick(lane, scale, tick)));
  const left = axisWidthOf(labels);
  const right = Math.max(left + 1, width - 4);
  const x = (ms: number): number => left + ((ms - range[0]) / (range[1] - range[0])) * (right - left);
  const { ticks, formatTick } = timeAxisOf(range, (right - left) / TIME_LABEL_PX, locale);
  const rows = scaled.map(({ lane, height, scale }) => {
    const y = (value: number): number => height - ((value - scale.low) / (scale.high - scale.low)) * height;
    const geometry: LaneGeometry = { left, right, height, x, y };
    return {
      lane,
      scale,
      geometry,
      lines: lane.lines.map((line) => ({ line, segments: lane.isBoolean ? [line.points] : segmentsOf(line) })),
      plot: width > 0 && <LanePlot {...{ lane, scale, geometry, range, spans }} timeTicks={ticks} />,
    };
  });
  const timeAxis = (
    <svg class="plot" height={TIME_AXIS_PX}>
      <path class="axis" d={`M${left} 0.5H${right}`} />
      {ticks.map((ms) => (
        <text key={ms} x={x(ms)} y={TIME_AXIS_PX - 4} text-anchor={x(ms) > right - 24 ? 'end' : 'middle'}>
          {formatTick(ms)}
        </text>
      ))}
    </svg>
  );
  return { left, right, rows, timeAxis, label: describeChart(lanes, range, locale) };
}

export function formatLaneValue({ isBoolean, metric, unit }: ChartLane, value: number, locale: string): string {
  return isBoolean ? formatBoolean(value === 1, metric, texts.value) : formatDisplayValue(value, unit, locale);
}

const describeOffsets = ({ offsets = [], unit }: ChartLane, locale: string): string =>
  chartTexts.value.includesOffset(offsets.map((offset) => formatOffset(offset, unit, locale)).join('; '));

function describePoint(lane: ChartLane, { min, max }: ChartPoint, locale: string): string {
  const [low, high] = [formatLaneValue(lane, min, locale), formatLaneValue(lane, max, locale)];
  return low === high ? low : chartTexts.value.between(low, high);
}

/** A reading's own time, or the period of a bucket. */
function describeTime({ bucketMs }: ChartLine, { atMs }: ChartPoint, msPerPx: number, locale: LocaleSettings): string {
  const isFine = bucketMs === 0 ? msPerPx < 100 : bucketMs < 1000;
  const coarsePrecision = bucketMs >= 60_000 ? 'minute' : 'second';
  const precision = isFine ? 'tenth' : coarsePrecision;
  const date = formatShortDate(atMs, locale, serverNowMs());
  if (bucketMs === DAY_MS && new Date(atMs).getHours() === 0) return date;
  const start = `${date === formatShortDate(serverNowMs(), locale) ? '' : `${date}, `}${formatTimeOfDay(atMs, locale, precision)}`;
  return bucketMs === 0 ? start : `${start}–${formatTimeOfDay(atMs + bucketMs, locale, precision)}`;
}

function describeChart(lanes: readonly ChartLane[], range: TimeRange, locale: LocaleSettings): string {
  const t = texts.value.device;
  const summaries = lanes.flatMap((lane) =>
    lane.lines.flatMap((line) => {
      const initial = line.initial === undefined ? [] : [line.initial];
      const values = line.points.length > 0 ? extentOf([line]) : initial;
      const [low, high = low] = values.map((value) => formatLaneValue(lane, value, locale.locale));
      return low === undefined || high === undefined ? [] : t.chartMetricRange(line.label, low, high);
    }),
  );
  const notes = lanes.flatMap((lane) => (lane.offsets ? describeOffsets(lane, locale.locale) : []));
  const [from = '', to = ''] = range.map((ms) => formatDateTime(ms, locale, serverNowMs()));
  return t.plotLabel(from, to, [...summaries, ...notes].join(', '));
}
