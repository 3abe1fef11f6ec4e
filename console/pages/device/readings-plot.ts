import UPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { resolveColour } from '../../app/theme.ts';
import { formatRoundedNumber } from '../../format/measures.ts';
import { formatTimeOfDay, formatShortDate, type LocaleSettings } from '../../format/times.ts';
import type { MetricSubplot, ReadingsPlotData } from './lanes.ts';

/** An annotation on the readings plot, such as an alert. */
export interface PlotAnnotation {
  readonly atMs: number;
  readonly text: string;
  /** Short label, used if `text` does not fit. */
  readonly shortText: string;
  readonly colour: string;
}

interface PlotOptions {
  readonly width: number;
  readonly data: ReadingsPlotData;
  /** The plotted time range in Unix milliseconds. */
  readonly range: readonly [from: number, to: number];
  readonly marks: readonly PlotAnnotation[];
  readonly userLocale: LocaleSettings;
  /** Called when the user selects a time range by dragging. */
  readonly zoom: (from: number, to: number) => void;
  /** Called with the time under the pointer in Unix milliseconds, or undefined when the pointer leaves. */
  readonly point: (atMs: number | undefined) => void;
}

const LANE_PX = 84;
const LEFT = 44;
const ABOVE = 24;
const BELOW = 28;
const NARROW = 600;
const DAY_S = 86_400;

export function plotReadings(host: HTMLElement, options: PlotOptions): UPlot {
  const { width, data, range, userLocale, marks } = options;
  const { lanes, times, lines } = data;
  const [grid, text, trace] = ['grid', 'text-3', 'trace'].map(resolveColour);
  const font = `11px ${getComputedStyle(document.body).fontFamily}`;
  const isLong = (range[1] - range[0]) / 1000 > 2 * DAY_S;
  const plot = new UPlot(
    {
      width,
      height: Math.max(1, lanes.length) * LANE_PX + ABOVE + BELOW,
      padding: [ABOVE, 8, 0, 0],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, drag: { x: true, y: false, setScale: false } },
      scales: {
        x: { time: false, range: [range[0] / 1000, range[1] / 1000] },
        y: { range: [0, Math.max(1, lanes.length)] },
      },
      axes: [
        {
          stroke: text ?? '',
          font,
          size: BELOW,
          space: width < NARROW ? 90 : 110,
          incrs: STEPS_S,
          grid: { stroke: grid ?? '', width: 1 },
          ticks: { show: false },
          values: (_plot, splits) =>
            splits.map((s) =>
              isLong
                ? formatShortDate(s * 1000, userLocale)
                : formatTimeOfDay(s * 1000, userLocale, stepOf(splits) < 60 ? 'second' : 'minute'),
            ),
        },
        { show: true, size: LEFT, values: () => [], grid: { show: false }, ticks: { show: false } },
      ],
      series: [{}, ...lanes.map(() => ({ stroke: trace ?? '', width: 1, points: { show: false } }))],
      hooks: {
        drawAxes: [(drawn) => drawLanes(drawn, lanes, userLocale.locale, font)],
        draw: [(drawn) => drawMarks(drawn, marks, font)],
        setSelect: [
          (drawn) => {
            const { select } = drawn;
            if (select.width < 4) return;
            options.zoom(
              drawn.posToVal(select.left, 'x') * 1000,
              drawn.posToVal(select.left + select.width, 'x') * 1000,
            );
          },
        ],
        setCursor: [
          (drawn) => {
            const { left } = drawn.cursor;
            options.point(left === undefined || left < 0 ? undefined : drawn.posToVal(left, 'x') * 1000);
          },
        ],
      },
    },
    [times, ...lines] as UPlot.AlignedData,
    host,
  );
  return plot;
}

const STEPS_S = [
  1,
  2,
  5,
  10,
  15,
  30,
  60,
  120,
  300,
  600,
  900,
  1800,
  3600,
  7200,
  10_800,
  21_600,
  43_200,
  DAY_S,
  2 * DAY_S,
  5 * DAY_S,
];

function stepOf(splits: readonly number[]): number {
  return (splits[1] ?? 60) - (splits[0] ?? 0);
}

function drawLanes({ ctx, bbox }: UPlot, lanes: readonly MetricSubplot[], locale: string, font: string): void {
  const ratio = devicePixelRatio;
  const height = bbox.height / Math.max(1, lanes.length);
  ctx.save();
  ctx.textBaseline = 'middle';
  lanes.forEach(({ metric, low, high }, index) => {
    const middle = bbox.top + height * (index + 0.5);
    ctx.font = scaled(`600 ${font}`, ratio);
    ctx.fillStyle = resolveColour('text');
    ctx.textAlign = 'left';
    ctx.fillText(shortName(metric), 0, middle);
    ctx.font = scaled(font, ratio);
    ctx.fillStyle = resolveColour('text-3');
    ctx.textAlign = 'right';
    const isFirst = index === 0 || lanes[index - 1]?.unit !== lanes[index]?.unit;
    if (!isFirst) return;
    ctx.fillText(formatRoundedNumber(high, locale), bbox.left - 6 * ratio, middle - height * 0.4);
    ctx.fillText(formatRoundedNumber(low, locale), bbox.left - 6 * ratio, middle + height * 0.4);
  });
  ctx.restore();
}

/** Shortens `acc_x` to `x`, and truncates other long metric names. */
function shortName(metric: string): string {
  const axis = /^acc_([xyz])$/.exec(metric)?.[1];
  return axis ?? (metric.length > 7 ? `${metric.slice(0, 6)}…` : metric);
}

function drawMarks(plot: UPlot, marks: readonly PlotAnnotation[], font: string): void {
  const { ctx, bbox } = plot;
  const ratio = devicePixelRatio;
  let free = -Infinity;
  ctx.save();
  ctx.font = scaled(`600 ${font}`, ratio);
  for (const { atMs, text: fullText, shortText, colour } of marks) {
    const x = Math.round(plot.valToPos(atMs / 1000, 'x', true));
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.strokeStyle = ctx.fillStyle = resolveColour(colour);
    ctx.lineWidth = 1.5 * ratio;
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
    const text = ctx.measureText(fullText).width > bbox.width * 0.6 ? shortText : fullText;
    const width = ctx.measureText(text).width;
    const at = Math.min(x + 6 * ratio, bbox.left + bbox.width - width);
    if (at < free) continue;
    free = at + width + 8 * ratio;
    ctx.fillText(text, at, bbox.top - 8 * ratio);
  }
  ctx.restore();
}

function scaled(font: string, ratio: number): string {
  return font.replace('11px', `${11 * ratio}px`);
}
