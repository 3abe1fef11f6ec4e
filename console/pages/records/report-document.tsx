import type { Report, ReportDevice } from '../../../contracts/api/records.ts';
import { currentUser } from '../../api/session.ts';
import { Table } from '../../components/layout.tsx';
import { recordTexts } from '../../i18n/records.ts';
import { userLocale } from '../../i18n/texts.ts';
import { DeviceRecord, ScrollingTable } from './device-record.tsx';
import { createMetricFormat, createReportClock, splitSilences } from './report-format.ts';

interface ReportDocumentProps {
  readonly report: Report;
  /** The metrics that the report is limited to; empty for all. */
  readonly metrics: readonly string[];
}

/** The report, on screen and on paper. */
export function ReportDocument({ report, metrics }: ReportDocumentProps) {
  const t = recordTexts.value;
  const clock = createReportClock(report.time_zone);
  const { minutes, statistics, alerts } = report.retained_from;
  const notices = [
    statistics && t.statisticsExpired(clock.time(statistics)),
    minutes !== statistics && minutes && t.minutesExpired(clock.time(minutes)),
    alerts && t.alertsExpired(clock.time(alerts)),
  ].filter((notice) => typeof notice === 'string');
  const offsets = new Set([report.from, report.to].map(clock.offset));
  return (
    <article class="report" aria-labelledby="report-title">
      <section class="panel">
        <header>
          <h2 id="report-title">{t.report}</h2>
        </header>
        <div class="body">
          <dl class="facts">
            <dt>{t.period}</dt>
            <dd>{t.range(clock.time(report.from), clock.time(report.to))}</dd>
            <dt>{t.timeZone}</dt>
            <dd>
              {report.time_zone} ({[...offsets].join(', ')})
            </dd>
            <dt>{t.metrics}</dt>
            <dd>{metrics.join(', ') || t.allMetrics}</dd>
            <dt>{t.generated}</dt>
            <dd>{t.generatedBy(clock.time(report.generated_at), currentUser.value?.name ?? '')}</dd>
          </dl>
          {notices.map((notice) => (
            <p key={notice} class="notice">
              {notice}
            </p>
          ))}
          <ScrollingTable label={t.summary}>
            <Table
              columns={[
                ...[t.device, t.metric],
                ...[t.excursions, t.gaps, t.daysWithoutData, t.min, t.max, t.mean].map(
                  (name) => [name, 'num'] as const,
                ),
              ]}
            >
              {report.devices.map((device) => (
                <SummaryRows key={device.id} device={device} />
              ))}
            </Table>
          </ScrollingTable>
          <p class="soft small">{t.method}</p>
        </div>
      </section>
      {report.devices.map((device) => (
        <DeviceRecord key={device.id} device={device} report={report} clock={clock} />
      ))}
      <footer>
        <p class="soft">{t.endOfReport(report.devices.length)}</p>
        <p class="signature">{t.signature}</p>
      </footer>
    </article>
  );
}

function SummaryRows({ device }: { readonly device: ReportDevice }) {
  const t = recordTexts.value;
  const { metrics } = device;
  const name = device.name ?? device.id;
  const { excursions, silences } = splitSilences(device.excursions);
  const count = (value: number) => <td class={value > 0 ? 'num flagged' : 'num'}>{value}</td>;
  const subjects = excursions.map(({ metric, headline }) => metric ?? headline);
  const countOf = (subject: string) => count(subjects.filter((each) => each === subject).length);
  // Alerts about a metric without statistics, such as a door, get their own rows.
  const unlisted = new Set(subjects.filter((subject) => !metrics.some(({ metric }) => metric === subject)));
  const notes = [metrics.length === 0 && t.noReadings, silences.length > 0 && `${t.silences}: ${silences.length}`];
  return (
    <>
      {metrics.map((metric) => {
        const format = createMetricFormat(metric, userLocale.value.locale);
        return (
          <tr key={metric.metric}>
            <td>{name}</td>
            <td>{format.label}</td>
            {countOf(metric.metric)}
            {count(metric.gaps.length)}
            {count(metric.days.filter(({ readings }) => readings === 0).length)}
            <td class="num">{format.value(metric.min)}</td>
            <td class="num">{format.value(metric.max)}</td>
            <td class="num">{format.value(metric.mean)}</td>
          </tr>
        );
      })}
      {[...unlisted].map((subject) => (
        <tr key={subject}>
          <td>{name}</td>
          <td>{subject}</td>
          {countOf(subject)}
          <td colSpan={5} />
        </tr>
      ))}
      {notes.some(Boolean) && (
        <tr>
          <td>{name}</td>
          <td colSpan={7} class="flagged">
            {notes.filter(Boolean).join('. ')}
          </td>
        </tr>
      )}
    </>
  );
}
