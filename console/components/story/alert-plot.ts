/** What the chart of a single-device alert shows: its metrics, its period and its lanes. */
import type { Alert, AlertDetails, Excursion } from '../../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { LIMIT_PERIOD_S } from '../../../core/detection/rules/limit-fields.ts';
import { showExcursion } from '../../../core/text/shown-numbers.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { toChartLane, toConsumptionLine, toRateLine, type ChartLane, type TimeRange } from '../chart/chart-model.ts';
import { spanOfAlert } from '../chart/load-chart-data.ts';
import { formatExcursionValue, peakLabelOf } from '../excursion-text.ts';

const DEFAULT_MARGIN_MS = 300_000;
/** A deviation is usually a burst in a waveform. */
const WAVEFORM_MARGIN_MS = 20_000;

/** The period to plot, with half of the excursion's length before and after it. It has no end while the alert is active. */
export function plottedRangeOf(alert: Alert, nowMs: number): TimeRange {
  const { excursion } = alert;
  const { fromMs, toMs } = spanOfAlert(alert);
  const marginMs = Math.max(
    excursion?.measure === 'score' ? WAVEFORM_MARGIN_MS : DEFAULT_MARGIN_MS,
    (excursion?.per ? LIMIT_PERIOD_S[excursion.per] : (excursion?.window_s ?? 0)) * 2000,
    (Math.min(toMs, nowMs) - fromMs) / 2,
  );
  return [Math.floor(fromMs - marginMs), Math.ceil(Math.max(toMs + marginMs, Date.parse(alert.ended_at ?? '') || 0))];
}

export function plottedMetricsOf({ excursion, formula, transitions }: AlertDetails): string[] {
  if (formula === undefined) {
    const metric = excursion?.peak?.metric ?? excursion?.metric;
    return typeof metric === 'string' ? [metric] : [];
  }
  const read = transitions.flatMap(({ evidence }) => evidence.readings);
  return [...new Set([...formula.raised.inputs, ...read].map(({ metric }) => metric))];
}

/** The lanes for the readings of one metric. A formula's limit applies to its result, so no lane has it. */
export function lanesOfAlert({ excursion, formula }: Alert, readings: ReadingsResponse): ChartLane[] {
  if (excursion !== undefined) return lanesOfExcursion(excursion, readings);
  return readings.series.map((series) => {
    const input = formula?.raised.inputs.find(({ metric }) => metric === series.metric);
    return toChartLane([{ readings, series }], [], input?.unit);
  });
}

/** The readings, with the threshold in the lane that it applies to. */
function lanesOfExcursion(excursion: Excursion, readings: ReadingsResponse): ChartLane[] {
  const { measure, threshold, condition, per, window_s: windowS } = excursion;
  const [series] = readings.series;
  if (series === undefined) return [];
  const { readingUnit, unit, perS, showLimit, peak } = showExcursion(excursion, excursion.display_unit);
  const lane = toChartLane([{ readings, series }], [], readingUnit);
  const limits = threshold === null ? [] : [threshold];
  const thresholds = limits.flatMap((limit) => (condition === 'beyond' ? [limit, -limit] : limit)).map(showLimit);
  if (measure === 'value' && !lane.isBoolean) return [{ ...lane, thresholds, peak: peakMarkOf(excursion, peak) }];
  if (per !== undefined) {
    const label = `${chartTexts.value.consumption} ${texts.value.excursion.within[per]}`;
    const lines = lane.lines.map((line) => ({ ...toConsumptionLine(line, LIMIT_PERIOD_S[per]), label }));
    return [{ metric: label, unit, isBoolean: false, lines, thresholds }, lane];
  }
  if (measure !== 'rate' || windowS === undefined) return [lane];
  const label = chartTexts.value.rateOf(series.label ?? series.metric);
  const lines = lane.lines.map((line) => ({ ...toRateLine(line, windowS, perS), label }));
  return [{ metric: label, unit, isBoolean: false, lines, thresholds }, lane];
}

function peakMarkOf(excursion: Excursion, value: number | undefined): ChartLane['peak'] {
  const t = texts.value;
  const { peak } = excursion;
  if (peak === null || value === undefined) return undefined;
  const label = `${peakLabelOf(excursion, t)} ${formatExcursionValue(excursion, peak.value, t, userLocale.value.locale)}`;
  return { atMs: Date.parse(peak.at), value, label };
}
