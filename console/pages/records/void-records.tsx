import type { ReportMetric } from '../../../contracts/api/records.ts';
import { formatNumber } from '../../format/measures.ts';
import { recordTexts } from '../../i18n/records.ts';
import { userLocale } from '../../i18n/texts.ts';
import { createMetricFormat, formatTimeOutside, type ReportClock } from './report-format.ts';
import { UnbrokenDates } from './unbroken-dates.tsx';

/** The deleted readings of a metric with the extremes that they hide, as list items. */
export function VoidRecords({ metric, clock }: { readonly metric: ReportMetric; readonly clock: ReportClock }) {
  const t = recordTexts.value;
  const { locale } = userLocale.value;
  const format = createMetricFormat(metric, locale);
  return (
    <>
      {metric.voids.map((each) => {
        const to = clock.time(each.to);
        const period = each.from === null ? t.upTo(to) : t.range(clock.time(each.from), to);
        const author = each.name ?? each.by.replace(/^operator:/, '');
        const figures = [
          `${t.readings}: ${formatNumber(each.readings, locale)}`,
          each.min !== null && `${t.min}: ${format.limit(each.min)}`,
          each.max !== null && `${t.max}: ${format.limit(each.max)}`,
          each.out_of_range_s !== null && `${t.outOfRange}: ${formatTimeOutside(each)}`,
        ];
        return (
          <li key={each.id} class="flagged">
            <UnbrokenDates>
              {t.deleted(period, author, clock.time(each.recorded_at))} {figures.filter(Boolean).join('; ')}.
            </UnbrokenDates>{' '}
            {t.deletionReason(each.reason)}
          </li>
        );
      })}
    </>
  );
}
