import type { AlertDetails, Excursion } from '../../../contracts/api/alerts.ts';
import { describeThreshold, formatExcursionValue, limitLabelOf, peakLabelOf } from '../../components/excursion-text.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { isColdStoreAlert } from '../../live/cold-store.ts';
import { AlertChartPanel } from './alert-chart-panel.tsx';
import { AlertFacts, formatFactTime, type AlertFact } from './alert-facts.tsx';

interface ExcursionProps {
  readonly alert: AlertDetails;
  readonly excursion: Excursion;
}

/** The facts and the chart of an alert about one metric, a silence or a position. */
export function ExcursionPanel({ alert, excursion }: ExcursionProps) {
  return (
    <AlertChartPanel alert={alert} title={texts.value.excursion.terms[isColdStoreAlert(alert) ? 'coldStore' : 'plain']}>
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
  const describeWorstValue = (): AlertFact => {
    if (peak !== null) {
      const otherMetric = peak.metric === metric ? '' : `${labelOf(peak.metric)}, `;
      return [peakLabelOf(excursion, t), format(peak.value), `${otherMetric}${formatFactTime(peak.at)}`];
    }
    if (measure === 'silence' || measure === 'position' || value === null) return ['', null];
    return [words.whenRaised[excursion.per ? 'consumption' : measure], format(value)];
  };
  const facts: readonly AlertFact[] = [
    [
      words.metric,
      measure === 'silence' ? excursion.silent_metrics?.map(labelOf).join(', ') : metric && labelOf(metric),
    ],
    [words.offlineSince, excursion.offline_since && formatFactTime(excursion.offline_since)],
    [words.zone, alert.transitions[0]?.evidence.zone],
    [limitLabelOf(alert.state === 'active', t), describeThreshold(excursion, t, locale)],
    describeWorstValue(),
  ];
  const startLabel = measure === 'silence' ? words.lastSeen : undefined;
  return <AlertFacts {...{ alert, facts, startLabel }} period={excursion} />;
}
