import type { RenderableProps } from 'preact';
import type { ErasedDevice } from '../../../contracts/api/erasure.ts';
import type { Report } from '../../../contracts/api/records.ts';
import { bySite } from '../../../core/records/site-summary.ts';
import { currentUser } from '../../api/session.ts';
import { useZones } from '../../components/use-zones.ts';
import { erasureTexts } from '../../i18n/erasure.ts';
import { reportTextsFor } from '../../i18n/plain-report.ts';
import { recordTexts } from '../../i18n/records.ts';
import { siteTexts } from '../../i18n/sites.ts';
import { DeviceRecord } from './device-record.tsx';
import { createReportClock, nameMetric } from './report-format.ts';
import { describeSites, SiteRecord } from './site-record.tsx';
import { UnbrokenDates } from './unbroken-dates.tsx';

interface ReportDocumentProps {
  readonly report: Report;
  /** The id of the site or zone that the report is limited to. */
  readonly zone: string | undefined;
  /** Adds the premises, the MKT, calibrations and a line for a signature. */
  readonly isColdStore: boolean;
}

function ZoneFact({ id }: { readonly id: string }) {
  const { kinds } = siteTexts.value;
  const zone = useZones().all.find((each) => each.id === id);
  const kind = zone?.is_site === true ? kinds.sites : kinds.zones;
  return (
    <>
      <dt>{zone === undefined ? kinds.both.one : kind.one}</dt>
      <dd>{recordTexts.value.currentMembers(zone?.name ?? id)}</dd>
    </>
  );
}

interface ErasedDeviceNoticeProps {
  readonly erased: ErasedDevice;
  readonly clock: ReturnType<typeof createReportClock>;
}

function ErasedDeviceNotice({ erased, clock }: ErasedDeviceNoticeProps) {
  const { range, generatedBy } = recordTexts.value;
  const t = erasureTexts.value;
  const name = [
    erased.name === null ? erased.id : `${erased.name} (${erased.id})`,
    erased.site && t.lastSite(erased.site),
  ]
    .filter(Boolean)
    .join(', ');
  const period = range(clock.time(erased.from), clock.time(erased.to));
  const erasure = generatedBy(clock.time(erased.erased_at), erased.by_name ?? erased.by.replace(/^operator:/, ''));
  return (
    <p class="notice">
      <UnbrokenDates>{t.inReport(name, period, erasure, erased.alerts)}</UnbrokenDates> {t.reason}: {erased.reason}
    </p>
  );
}

/** The report, on screen and on paper. Its children are not printed. */
export function ReportDocument({ report, zone, isColdStore, children }: RenderableProps<ReportDocumentProps>) {
  const t = reportTextsFor(isColdStore);
  const clock = createReportClock(report.time_zone);
  const { minutes, statistics, alerts } = report.retained_from;
  const notices = [
    statistics && t.statisticsExpired(clock.time(statistics)),
    minutes !== statistics && minutes && t.minutesExpired(clock.time(minutes)),
    alerts && t.alertsExpired(clock.time(alerts)),
  ].filter((notice) => typeof notice === 'string');
  const middle = new Date((Date.parse(report.from) + Date.parse(report.to)) / 2).toISOString();
  const offsets = new Set([report.from, middle, report.to].map(clock.offset));
  const { premises, devices } = report;
  const reviews = devices.flatMap((device) =>
    device.reviews.map((review) => ({
      ...review,
      id: device.id,
      device: device.name ?? device.id,
      metrics: review.metrics.map((metric) => nameMetric(device, metric)),
      isWhole: review.metrics.length === device.metrics.length,
    })),
  );
  const inService = devices.filter((device) => !device.before_service);
  const coversAll = (parts: typeof reviews): boolean =>
    parts.length > 0 && inService.every(({ id }) => parts.some((part) => part.id === id && part.isWhole));
  const describePart = ({ device, metrics, isWhole }: (typeof reviews)[number]): string =>
    isWhole || metrics.length === 0 ? device : `${device} (${metrics.join(', ')})`;
  const describeReview = ({ at, by, name, note }: (typeof reviews)[number]): string => {
    const parts = reviews.filter((each) => each.at === at && each.by === by);
    const changed = parts.filter((each) => each.changed).map(({ device }) => device);
    return [
      t.generatedBy(clock.time(at), name === null ? by : `${name} (${by})`),
      note,
      !coversAll(parts) && t.only(parts.map(describePart).join(', ')),
      changed.length > 0 && t.changedSinceReview(changed.join(', ')),
    ]
      .filter(Boolean)
      .join(' · ');
  };
  const notInService = devices.filter((device) => device.before_service).map(({ id, name }) => name ?? id);
  return (
    <article class="report" aria-labelledby="report-title">
      <section class="panel">
        <header>
          <h2 id="report-title">{t.report}</h2>
          {children}
        </header>
        <div class="body">
          <dl class="facts">
            {isColdStore && (
              <>
                <dt>{t.premises}</dt>
                <dd class="flagged">{premises === null ? t.unknown : `${premises.name}, ${premises.address}`}</dd>
              </>
            )}
            {zone !== undefined && <ZoneFact id={zone} />}
            <dt>{t.period}</dt>
            <dd>
              <UnbrokenDates>{t.range(clock.time(report.from), clock.time(report.to))}</UnbrokenDates>
            </dd>
            <dt>{t.timeZone}</dt>
            <dd>
              {report.time_zone} ({[...offsets].join(', ')})
            </dd>
            <dt>{t.generated}</dt>
            <dd>
              <UnbrokenDates>
                {t.generatedBy(clock.time(report.generated_at), currentUser.value?.name ?? '')}
              </UnbrokenDates>
            </dd>
            {(isColdStore || reviews.length > 0) && (
              <>
                <dt>{t.reviewed}</dt>
                <dd class={reviews.some(({ changed }) => changed) ? 'lines flagged' : 'lines'}>
                  <UnbrokenDates>
                    {[...new Set(reviews.map(describeReview))].sort().join('\n') || t.notReviewed}
                  </UnbrokenDates>
                </dd>
              </>
            )}
          </dl>
          {isColdStore && !coversAll(reviews.filter(({ changed }) => !changed)) && (
            <p class="signature">{t.signature}</p>
          )}
          {notices.map((notice) => (
            <p key={notice} class="notice">
              {notice}
            </p>
          ))}
          {report.erased_devices
            .filter(({ zones }) => zone === undefined || zones.includes(zone))
            .map((erased) => (
              <ErasedDeviceNotice key={`${erased.id} ${erased.erased_at}`} erased={erased} clock={clock} />
            ))}
          {describeSites(report).map((site, index) => (
            <SiteRecord key={index} site={site} />
          ))}
          <p class="soft small">{t.summaryHint}</p>
        </div>
      </section>
      {inService.toSorted(bySite).map((device) => (
        <DeviceRecord key={device.id} startsOpen={inService.length === 1} {...{ device, report, clock, isColdStore }} />
      ))}
      {notInService.length > 0 && <p>{`${t.notInService}: ${notInService.join(', ')}`}</p>}
      {isColdStore && devices.some(({ metrics }) => metrics.some(({ mkt }) => mkt !== null)) && <p>{t.mktHint}</p>}
      <p class="soft small">{t.method}</p>
      <footer class="soft">{t.endOfReport(devices.length)}</footer>
    </article>
  );
}
