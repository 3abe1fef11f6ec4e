import { formatBoolean } from '../../format/booleans.ts';
import { formatNumber, formatSignificant, withUnit } from '../../format/measures.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import {
  groupThresholds,
  segmentsOf,
  type ChartLane,
  type ChartLine,
  type ChartPoint,
  type TimeRange,
  type ValueScale,
} from './chart-model.ts';

/** A shaded period, such as an alert's excursion. */
export interface ChartSpan {
  readonly fromMs: number;
  /** Infinity while it lasts. */
  readonly toMs: number;
  /** Name of a colour token. */
  readonly colour: string;
  /** Limits the span to the lane of this metric. */
  readonly metric?: string | undefined;
}

export interface LaneGeometry {
  readonly left: number;
  readonly right: number;
  readonly height: number;
  readonly x: (ms: number) => number;
  readonly y: (value: number) => number;
}

interface LanePlotProps {
  readonly lane: ChartLane;
  readonly scale: ValueScale;
  readonly geometry: LaneGeometry;
  readonly range: TimeRange;
  readonly timeTicks: readonly number[];
  readonly spans: readonly ChartSpan[];
}

/** Readings at least this far apart on average are each marked with a dot. */
const DOT_SPACING_PX = 14;
/** A sensor that reports only changes is offline after a day without readings, so its state is drawn no further. */
const MAX_HOLD_MS = 86_400_000;
const LABEL_PX = 13;
/** The share of its bucket's width that a bar fills. */
const BAR_SHARE = 0.8;
/** The width of a bar that stands for an instant. */
const INSTANT_BAR_PX = 3;

export function lineColour({ colour = 'trace' }: Pick<ChartLine, 'colour'>): string {
  return typeof colour === 'string' ? `var(--${colour})` : `var(--series-${colour + 1})`;
}

export function formatValueTick({ isBoolean, metric }: ChartLane, { decimals }: ValueScale, value: number): string {
  return isBoolean
    ? formatBoolean(value === 1, metric, texts.value)
    : formatNumber(value, userLocale.value.locale, decimals);
}

/** The SVG content of one lane: its value axis, spans, lines and thresholds. */
export function LanePlot({ lane, scale, geometry, range, timeTicks, spans }: LanePlotProps) {
  const { left, right, height, x, y } = geometry;
  const clamp = (ms: number): number => x(Math.min(range[1], Math.max(range[0], ms)));
  return (
    <>
      {spans
        .filter(
          ({ metric = lane.metric, fromMs, toMs }) => metric === lane.metric && toMs >= range[0] && fromMs <= range[1],
        )
        .map(({ fromMs, toMs, colour }, index) => (
          <rect
            key={index}
            class="span"
            x={clamp(fromMs)}
            width={Math.max(2, clamp(toMs) - clamp(fromMs))}
            height={height}
            fill={`var(--${colour})`}
          />
        ))}
      <path class="grid" d={timeTicks.map((ms) => `M${x(ms)} 0V${height}`).join('')} />
      {scale.ticks.map((value) => (
        <g key={value}>
          <path class="grid" d={`M${left} ${y(value)}H${right}`} />
          <text class="tick" x={left - 6} y={Math.min(height - 1, Math.max(9, y(value) + 4))} text-anchor="end">
            {formatValueTick(lane, scale, value)}
          </text>
        </g>
      ))}
      {lane.lines.map((line, index) => (
        <g key={index} style={{ color: lineColour(line) }}>
          {drawLine(line, lane, geometry, range)}
        </g>
      ))}
      {groupThresholds(lane.thresholds, y, LABEL_PX).map((values) => {
        const top = y(Math.max(...values));
        const labels = values.map((value) => withUnit(formatSignificant(value, userLocale.value.locale), lane.unit));
        return (
          <g key={values[0]} class="threshold">
            <path d={values.map((value) => `M${left} ${y(value)}H${right}`).join('')} />
            <text class="halo" x={left + 4} y={top < LABEL_PX ? top + LABEL_PX : top - 4}>
              {chartTexts.value.thresholdOf(labels.join(' / '))}
            </text>
          </g>
        );
      })}
      {lane.peak && <PeakMark peak={lane.peak} geometry={geometry} />}
    </>
  );
}

/** Nothing for a peak outside the plot, as after zooming. The label goes to the side that has more room. */
function PeakMark({
  peak,
  geometry,
}: {
  readonly peak: NonNullable<ChartLane['peak']>;
  readonly geometry: LaneGeometry;
}) {
  const { left, right, height } = geometry;
  const x = geometry.x(peak.atMs);
  const y = geometry.y(peak.value);
  if (x < left || x > right || y < 0 || y > height) return null;
  const side = x > (left + right) / 2 ? -1 : 1;
  return (
    <g class="peak">
      <circle cx={x} cy={y} r={4} />
      <text class="halo" x={x + side * 8} y={Math.max(LABEL_PX - 3, y - 2)} text-anchor={side > 0 ? 'start' : 'end'}>
        {peak.label}
      </text>
    </g>
  );
}

const at = (x: number, y: number): string => `${x.toFixed(1)} ${y.toFixed(1)}`;

function drawLine(line: ChartLine, lane: ChartLane, geometry: LaneGeometry, range: TimeRange) {
  if (lane.hasBars) return barsOf(line, lane.lines.slice(0, lane.lines.indexOf(line)), geometry);
  return lane.isBoolean ? stepsOf(line, geometry, range) : curveOf(line, geometry, range);
}

function barsOf({ points, bucketMs }: ChartLine, linesBelow: readonly ChartLine[], { x, y }: LaneGeometry) {
  const widthPx = (x(bucketMs) - x(0)) * BAR_SHARE || INSTANT_BAR_PX;
  const bars = points.map(({ atMs, mean }, index) => {
    const base = linesBelow.reduce((sum, line) => sum + (line.points[index]?.mean ?? 0), 0);
    return `M${at(x(atMs + bucketMs / 2), y(base))}V${y(base + mean).toFixed(1)}`;
  });
  return <path class="bars" stroke-width={widthPx} d={bars.join('')} />;
}

/** The mean as a line, and for buckets a band from minimum to maximum. A point without neighbours is a dot. */
function curveOf(line: ChartLine, { x, y }: LaneGeometry, [fromMs]: TimeRange) {
  const segments = segmentsOf(line);
  const xOf = ({ atMs }: ChartPoint): number => x(Math.max(fromMs, atMs));
  const trace = (points: readonly ChartPoint[], field: 'min' | 'max' | 'mean'): string =>
    points.map((point) => at(xOf(point), y(point[field]))).join('L');
  const dots = segments.flatMap((points) => {
    const widthPx = x(points.at(-1)?.atMs ?? 0) - x(points[0]?.atMs ?? 0);
    if (widthPx >= (points.length - 1) * DOT_SPACING_PX) return points;
    return widthPx < 3 ? points.slice(0, 1) : [];
  });
  return (
    <>
      {line.bucketMs > 0 && (
        <path
          class="range"
          d={segments.map((points) => `M${trace(points, 'max')}L${trace(points.toReversed(), 'min')}Z`).join('')}
        />
      )}
      <path class="curve" d={segments.map((points) => `M${trace(points, 'mean')}`).join('')} />
      <path class="dots" d={dots.map((point) => `M${at(xOf(point), y(point.mean))}h0`).join('')} />
    </>
  );
}

/** Each state lasts until the next reading. */
function stepsOf({ points, initial }: ChartLine, { x, y }: LaneGeometry, [fromMs, toMs]: TimeRange) {
  const states = initial === undefined ? points : [{ atMs: fromMs, mean: initial }, ...points];
  const steps = states.map(({ atMs, mean }, index) => {
    const untilMs = states[index + 1]?.atMs ?? Math.min(toMs, atMs + MAX_HOLD_MS);
    return `${index === 0 ? 'M' : 'L'}${at(x(atMs), y(mean))}H${x(untilMs).toFixed(1)}`;
  });
  const dots = points.length * DOT_SPACING_PX <= x(toMs) - x(fromMs) ? points : [];
  return (
    <>
      <path class="curve" d={steps.join('')} />
      <path class="dots" d={dots.map(({ atMs, mean }) => `M${at(x(atMs), y(mean))}h0`).join('')} />
    </>
  );
}
