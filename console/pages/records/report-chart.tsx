import type { Report, ReportMetric } from '../../../contracts/api/records.ts';
import { localTimeToUnixMs } from '../../../core/time/local-timestamp.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { valueScaleOf } from '../../components/chart/chart-model.ts';
import { toLocalDate } from '../../format/days.ts';
import { formatNumber } from '../../format/measures.ts';
import { recordTexts } from '../../i18n/records.ts';
import { userLocale } from '../../i18n/texts.ts';
import { createMetricFormat } from './report-format.ts';

interface ReportChartProps {
  readonly metric: ReportMetric;
  readonly label: string;
  readonly report: Report;
}

/** Unlike `TimeChart`, it uses the report's time zone, and scales to paper without a new layout. */
export function ReportChart({ metric, label, report }: ReportChartProps) {
  const { locale } = userLocale.value;
  const { chart, min, max } = metric;
  if (chart === undefined || min === null || max === null) return null;
  const { convert, limit: formatLimit } = createMetricFormat(metric, locale);
  const limits = metric.limits.flatMap((each) =>
    [each.min ?? [], each.max ?? []].flat().map((at) => ({ ...each, at })),
  );
  const thresholds = [min, max, ...limits.map(({ at }) => at)].map(convert);
  const { low, high, ticks, decimals } = valueScaleOf({ ...metric, isBoolean: false, lines: [], thresholds }, 5);
  // Coordinates are percentages.
  const [fromMs, toMs] = [Date.parse(report.from), Date.parse(report.to)];
  const x = (ms: number): number => ((ms - fromMs) / (toMs - fromMs)) * 100;
  const y = (shown: number): number => ((high - shown) / (high - low)) * 100;
  const span = ({ from, to }: { from: string; to: string }, top: number): string =>
    `M${x(Date.parse(from))} ${top}H${x(Date.parse(to))}`;
  const trace = chart.ranges.map((range, step) => {
    const start = `${chart.ranges[step - 1] ? 'L' : 'M'}${x(fromMs + (step + 0.5) * chart.step_s * 1000)}`;
    return range === null ? '' : `${start} ${range.map((value) => y(convert(value))).join('V')}`;
  });
  const days = Math.round((toMs - fromMs) / DAY_MS);
  const stepMs = days > 1 ? Math.ceil(days / 5) * DAY_MS : DAY_MS / 4;
  const firstDayMs = Date.parse(toLocalDate(fromMs, report.time_zone));
  const marks = [0, 1, 2, 3, 4]
    .map((index) => new Date(firstDayMs + index * stepMs).toISOString().slice(0, 16))
    .map((time) => ({ time, left: x(localTimeToUnixMs(time, report.time_zone)) }))
    .filter(({ left }) => left < 100);
  return (
    <figure>
      <svg role="img" aria-label={label}>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none">
          <path class="gap" d={metric.gaps.map((gap) => `${span(gap, 0)}V100H${x(Date.parse(gap.from))}Z`).join('')} />
          <path class="rule" d={`M0 100H100${ticks.map((tick) => `M0 ${y(tick)}H100`).join('')}`} />
          <path class="limit" d={limits.map((limit) => span(limit, y(convert(limit.at)))).join('')} />
          <path d={trace.join('')} />
        </svg>
        {ticks.map((tick) => (
          <text key={tick} x={-6} y={`${y(tick)}%`} dy={4} text-anchor="end">
            {formatNumber(tick, locale, decimals)}
          </text>
        ))}
        {[...new Set(limits.map(({ at }) => at))].map((at) => (
          <text key={`limit ${at}`} class="flagged" x="100%" dx={4} y={`${y(convert(at))}%`} dy={4}>
            {formatLimit(at)}
          </text>
        ))}
        {marks.map(({ time, left }) => (
          <text key={time} x={`${left}%`} y="100%" dx={-1} dy={11}>
            |{days > 1 ? time.slice(5, 10) : time.slice(11)}
          </text>
        ))}
      </svg>
      <figcaption class="soft small">{recordTexts.value.chart(label)}</figcaption>
    </figure>
  );
}
