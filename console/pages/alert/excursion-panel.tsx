import type { AlertDetails, Excursion } from '../../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { toChartLane, toRateLine, type ChartLane } from '../../components/chart/chart-model.ts';
import {
  describeThreshold,
  excursionDisplayOf,
  formatExcursionValue,
  peakLabelOf,
} from '../../components/excursion-text.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { isColdStoreAlert } from '../../live/cold-store.ts';
import { AlertChartPanel, DEFAULT_MARGIN_MS } from './alert-chart-panel.tsx';
import { AlertFacts, formatFactTime, type AlertFact } from './alert-facts.tsx';

interface ExcursionProps {
  readonly alert: AlertDetails;
  readonly excursion: Excursion;
}

/** A deviation is usually a burst in a waveform. */
const WAVEFORM_MARGIN_MS = 20_000;

/** The facts and the chart of an alert about one metric, a silence or a position. */
export function ExcursionPanel({ alert, excursion }: ExcursionProps) {
  const metric = excursion.peak?.metric ?? excursion.metric;
  const minMarginMs = Math.max(
    excursion.measure === 'score' ? WAVEFORM_MARGIN_MS : DEFAULT_MARGIN_MS,
    (excursion.window_s ?? 0) * 2000,
  );
  return (
    <AlertChartPanel
      {...{ alert, minMarginMs }}
      title={texts.value.excursion.terms[isColdStoreAlert(alert) ? 'coldStore' : 'plain'].title}
      metrics={metric === null ? [] : [metric]}
      lanesOf={(readings) => lanesOf(excursion, readings)}
    >
      {(labelOf) => <ExcursionFacts {...{ alert, excursion, labelOf }} />}
    </AlertChartPanel>
  );
}

function ExcursionFacts({
  alert,
  excursion,
  labelOf,
}: ExcursionProps & { readonly labelOf: (metric: string) => string }) {
  const t = texts.value;
  const words = t.excursion;
  const { locale } = userLocale.value;
  const { measure, metric, peak, value } = excursion;
  const format = (number: number): string => formatExcursionValue(excursion, number, t, locale);
  const facts: readonly AlertFact[] = [
    [
      words.metric,
      measure === 'silence' ? excursion.silent_metrics?.map(labelOf).join(', ') : metric && labelOf(metric),
    ],
    [words.offlineSince, excursion.offline_since && formatFactTime(excursion.offline_since)],
    [words.zone, alert.transitions[0]?.evidence.zone],
    [words.threshold, describeThreshold(excursion, t, locale)],
    peak !== null
      ? [
          peakLabelOf(excursion, t),
          format(peak.value),
          `${peak.metric === metric ? '' : `${labelOf(peak.metric)}, `}${formatFactTime(peak.at)}`,
        ]
      : measure === 'silence' || measure === 'position' || value === null
        ? ['', null]
        : [words.whenRaised[measure], format(value)],
  ];
  const startLabel = measure === 'silence' ? words.lastSeen : undefined;
  return <AlertFacts {...{ alert, facts, startLabel }} period={excursion} />;
}

/** The readings, with the threshold in the lane that it applies to. */
function lanesOf(excursion: Excursion, readings: ReadingsResponse): ChartLane[] {
  const { measure, threshold, condition, window_s: windowS } = excursion;
  const [series] = readings.series;
  if (series === undefined) return [];
  const { readingUnit, unit, perS, convert } = excursionDisplayOf(excursion);
  const lane = toChartLane([{ readings, series }], [], readingUnit);
  const thresholds = (threshold === null ? [] : condition === 'beyond' ? [threshold, -threshold] : [threshold]).map(
    convert,
  );
  if (measure === 'value' && !lane.isBoolean) return [{ ...lane, thresholds }];
  if (measure !== 'rate' || windowS === undefined) return [lane];
  const label = chartTexts.value.rateOf(series.label ?? series.metric);
  const lines = lane.lines.map((line) => ({ ...toRateLine(line, windowS, perS), label }));
  return [{ metric: label, unit, isBoolean: false, lines, thresholds }, lane];
}
