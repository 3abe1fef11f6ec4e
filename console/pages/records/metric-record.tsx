import type { ComponentChildren } from 'preact';
import type { Report, ReportDay, ReportDevice, ReportMeter, ReportMetric } from '../../../contracts/api/records.ts';
import { probesOfExcursion } from '../../../core/records/excursion-mkt.ts';
import { formatConsumption, SITE_SUMMARY_WORDS } from '../../../core/records/site-summary-words.ts';
import { describeBand } from '../../components/band-text.ts';
import { Table } from '../../components/layout.tsx';
import { formatNumber } from '../../format/measures.ts';
import { reportTextsFor } from '../../i18n/plain-report.ts';
import { recordTexts } from '../../i18n/records.ts';
import { language, userLocale } from '../../i18n/texts.ts';
import { ReportChart } from './report-chart.tsx';
import {
  createMetricFormat,
  nameMetric,
  formatExactDuration,
  formatTimeOutside,
  splitSilences,
  type ReportClock,
} from './report-format.ts';
import { summaryStyle } from './site-record.tsx';
import { UnbrokenDates } from './unbroken-dates.tsx';
import { VoidRecords } from './void-records.tsx';

/** A longer period is listed by month, with only the days that have remarks. */
const MAX_DAILY_ROWS = 62;
const STATISTICS = ['min', 'max', 'mean', 'mkt'] as const;

/** Lets a wide table scroll sideways on a phone, also by keyboard. */
function ScrollingTable({ label, children }: { readonly label: string; readonly children: ComponentChildren }) {
  return (
    <div class="scrolling" role="group" aria-label={label} tabIndex={0}>
      {children}
    </div>
  );
}

export function MeterRecord({ meter, device }: { readonly meter: ReportMeter; readonly device: ReportDevice }) {
  const t = recordTexts.value;
  const isMonthly = meter.days.length > MAX_DAILY_ROWS;
  const periods = Map.groupBy(meter.days, ({ date }) => (isMonthly ? date.slice(0, 7) : date));
  const rows = Array.from(periods, ([label, days]) => {
    const amounts = days.flatMap((day) => day.consumption ?? []);
    const consumption = amounts.length === 0 ? null : amounts.reduce((sum, amount) => sum + amount);
    return { ...meter, label, consumption, estimated: days.some((day) => day.estimated) };
  });
  return (
    <>
      <h3>{`${device.name ?? device.id}: ${meter.label ?? nameMetric(device, meter.metric)}`}</h3>
      <Table class="meter" columns={[t.date, [SITE_SUMMARY_WORDS[language.value].consumption, 'num']]}>
        {[...rows, { ...meter, label: t.wholePeriod }].map((row, index) => (
          <tr key={row.label} class={index === rows.length ? 'total' : undefined}>
            <td class="nowrap">{row.label}</td>
            <td class="num">{formatConsumption(row, summaryStyle())}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}

interface MetricRecordProps {
  readonly metric: ReportMetric;
  readonly device: ReportDevice;
  readonly report: Report;
  readonly clock: ReportClock;
  readonly isColdStore: boolean;
}

export function MetricRecord({ metric, device, report, clock, isColdStore }: MetricRecordProps) {
  const t = reportTextsFor(isColdStore);
  const { locale } = userLocale.value;
  const format = createMetricFormat(metric, locale, nameMetric(device, metric.metric));
  const deviceName = device.name ?? device.id;
  const title = `${deviceName}: ${format.label}`;
  const { limits, calibrations, later_calibration: later, out_of_range_without_alert_s: unalertedS } = metric;
  const { continued_as: successor, exemptions = [] } = metric;
  const isMonthly = metric.days.length > MAX_DAILY_ROWS;
  const gapLimit = formatExactDuration(metric.gap_minutes * 60);
  const datesOf = (from: string, to: string | null) =>
    [from, to ?? report.to].map((iso) => clock.date(Date.parse(iso))) as [string, string];
  const marks = [
    ...splitSilences(device.excursions)
      .excursions.filter((each) => probesOfExcursion(each).includes(metric.metric))
      .map((each) => {
        const end = each.ended_at ?? (each.state === 'active' ? null : (each.cancelled_at ?? each.started_at));
        return [t.excursion, ...datesOf(each.started_at, end)] as const;
      }),
    ...device.maintenance.map((each) => [t.maintenance, ...datesOf(each.starts_at, each.ends_at)] as const),
    ...device.mutes.map(({ from, to }) => [t.muted, ...datesOf(from, to)] as const),
    ...exemptions.map(
      ({ from, to }) => [t.exempt, ...datesOf(from, new Date(Date.parse(to) - 1).toISOString())] as const,
    ),
    ...metric.voids.map(({ from, to }) => {
      const lastAt = new Date(Date.parse(to) - 1).toISOString();
      return [t.deletedReadings, ...datesOf(from ?? report.from, lastAt)] as const;
    }),
    ...device.replacements.map(({ at }) => [t.replaced, ...datesOf(at, at)] as const),
  ];
  const remarksOf = ({ date, coverage, approximate, out_of_range_s: outsideS }: ReportDay): string => {
    const marked = marks.filter(([, from, to]) => from <= date && date <= to).map(([label]) => label);
    if (outsideS && !marked.includes(t.excursion)) marked.push(t.outsideLimits);
    return [t.coverage[coverage], ...new Set(marked), approximate && t.approximate].filter(Boolean).join(', ');
  };
  // A running total has no meaningful minimum, mean or maximum: `MeterRecord` shows its consumption instead.
  const isMeter = device.meters?.some((meter) => meter.metric === (successor ?? metric).metric) === true;
  const statistics = isMeter ? [] : STATISTICS.filter((name) => isColdStore || name !== 'mkt');
  const columns = [...statistics.map((name) => t[name]), t.outOfRange, t.readings];
  const row = (label: string, values: ReportDay | ReportMetric | ReportMetric['months'][number]) => (
    <tr key={label} class={'date' in values ? undefined : 'total'}>
      <td class="nowrap">{label}</td>
      {[
        ...statistics.map((name) => format.value(values[name])),
        ...[formatTimeOutside(values), formatNumber(values.readings, locale)],
      ].map((text, index) => (
        <td key={index} class="num">
          {text}
        </td>
      ))}
      <td class="flagged">{'date' in values && remarksOf(values)}</td>
    </tr>
  );
  return (
    <>
      {!isMeter && <ReportChart metric={metric} label={format.label} report={report} />}
      <ul>
        {successor && <li class="flagged">{t.continuedAs[successor.after](nameMetric(device, successor.metric))}</li>}
        <VoidRecords metric={metric} clock={clock} />
        {!metric.watched && <li>{t.unwatched}</li>}
        {new Set(limits.map(({ min, max }) => `${min} ${max}`)).size > 1 && <li class="flagged">{t.limitsChanged}</li>}
        {limits.map((each) => (
          <li key={each.from}>
            <UnbrokenDates>
              {describeBand(each, format.limit)}: {t.range(clock.time(each.from), clock.time(each.to))}.{' '}
              {each.assumed && t.assumed}
            </UnbrokenDates>
          </li>
        ))}
        {exemptions.map(({ from, to }) => (
          <li key={from} class="flagged">
            <UnbrokenDates>{`${t.exempt}: ${t.range(clock.time(from), clock.time(to))}.`}</UnbrokenDates>
          </li>
        ))}
        {isColdStore && calibrations.length === 0 && !later && <li>{t.noCalibration}</li>}
        {later && (
          <li>
            <UnbrokenDates>
              {t.calibration(later.calibrated_on, later.certificate, later.due_on)}{' '}
              {t.recordedLater(clock.time(later.recorded_at))}
            </UnbrokenDates>
          </li>
        )}
        {calibrations.map((each) => (
          <li key={each.in_force_from}>
            <UnbrokenDates>
              {t.calibration(each.calibrated_on, each.certificate, each.due_on)} {each.overdue && <b>{t.overdue}. </b>}
              {t.corrected(
                format.offset(each.offset),
                t.range(clock.time(each.in_force_from), clock.time(each.ended_at ?? report.to)),
              )}
            </UnbrokenDates>
          </li>
        ))}
      </ul>
      <ScrollingTable label={title}>
        <table class="table days">
          <thead>
            {/* Part of the table head, so that it is repeated on each printed page. */}
            <tr>
              <th colSpan={columns.length + 2} class="title">
                {title}
              </th>
            </tr>
            <tr>
              <th>{t.date}</th>
              {columns.map((name) => (
                <th key={name} class="num">
                  {name}
                </th>
              ))}
              <th>{t.remarks}</th>
            </tr>
          </thead>
          <tbody>
            {metric.months.flatMap((month) => [
              isMonthly && row(month.month, month),
              ...metric.days
                .filter((day) => day.date.startsWith(month.month) && (!isMonthly || remarksOf(day) !== ''))
                .map((day) => row(day.date, day)),
            ])}
            {row(t.wholePeriod, metric)}
          </tbody>
        </table>
      </ScrollingTable>
      {isMonthly && <p class="soft small">{t.monthly}</p>}
      {unalertedS > 0 && <p>{t.withoutAlert(formatExactDuration(unalertedS))}</p>}
      {metric.gaps.length === 0 ? (
        <p>{t.noGaps(gapLimit)}</p>
      ) : (
        <h3>{`${deviceName}: ${t.gaps} (${metric.gaps.length})`}</h3>
      )}
      {metric.gaps.length > 0 && (
        <ul>
          {metric.gaps.map(({ from, to }) => (
            <li key={from}>
              <UnbrokenDates>
                {t.range(clock.time(from), clock.time(to))} (
                {formatExactDuration((Date.parse(to) - Date.parse(from)) / 1000)})
              </UnbrokenDates>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
