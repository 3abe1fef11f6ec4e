import { statisticsApi } from '../../../contracts/api/endpoints/statistics.ts';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { downloadFile } from '../../components/files.ts';
import { PageLayout, Panel, Table } from '../../components/layout.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { useZones } from '../../components/use-zones.ts';
import { formatCsv } from '../../format/csv.ts';
import { startOfRange, TIME_RANGES, type TimeRange } from '../../format/days.ts';
import { formatNumber, formatPercent } from '../../format/measures.ts';
import { formatLongDate, formatDateTime, roundDuration, roundDurationUp } from '../../format/times.ts';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { delayTexts } from './delay-texts.ts';
import { hasData, StatisticsTimeline } from './statistics-timeline.tsx';
import './statistics.css';

function ZoneStatisticsPanel({ statistics: { zones, totals } }: { readonly statistics: StatisticsResponse }) {
  const t = texts.value.statistics;
  const { locale } = userLocale.value;
  const { words } = useZones();
  const number = (value: number): string => formatNumber(value, locale);
  const unattributed = zones.reduce((rest, { refused }) => rest - refused, totals.refused);
  return (
    <Panel id="zones" title={words.by}>
      <Table
        class="cards zones"
        columns={[words.one, [t.deviceCount, 'num'], [t.uptime, 'num'], [t.alertsLane, 'num'], [t.rejected, 'num']]}
      >
        {zones.map(({ zone, devices, availability, alerts, refused }) => (
          <tr key={zone?.id ?? ''}>
            <td>
              {zone === null ? (
                words.outside
              ) : (
                <a class="name" href={`/devices?zone=${encodeURIComponent(zone.id)}`}>
                  {zone.name}
                </a>
              )}
            </td>
            <td class="num" data-label={t.deviceCount}>
              {number(devices)}
            </td>
            <td class="num" data-label={t.uptime}>
              {availability === null ? '–' : formatPercent(availability, locale)}
            </td>
            <td class="num" data-label={t.alertsLane}>
              {number(alerts)}
            </td>
            <td class="num" data-label={t.rejected}>
              {number(refused)}
            </td>
          </tr>
        ))}
        {unattributed > 0 && (
          <tr>
            <td colSpan={4}>{t.noSender}</td>
            <td class="num" data-label={t.rejected}>
              {number(unattributed)}
            </td>
          </tr>
        )}
      </Table>
    </Panel>
  );
}

const BAR = 96;

function RejectionCodesPanel({ statistics: { refusals } }: { readonly statistics: StatisticsResponse }) {
  const t = texts.value;
  const maxCount = Math.max(1, ...refusals.map(({ count }) => count));
  return (
    <Panel id="codes" title={refusals.length === 0 ? t.statistics.noRejections : t.statistics.rejectionReasons}>
      {refusals.length > 0 && (
        <table class="table codes">
          <tbody>
            {refusals.map(({ code, count }) => (
              <tr key={code}>
                <td title={code}>{t.rejections[code]?.[0] ?? code}</td>
                <td>
                  <svg class="bar" width={BAR} height={6} aria-hidden="true">
                    <rect width={Math.max(2, (count / maxCount) * BAR)} height={6} fill="var(--trace-quiet)" />
                  </svg>
                </td>
                <td class="num">{formatNumber(count, userLocale.value.locale)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Panel>
  );
}

const REFRESH_INTERVAL_MS = 30_000;

/** Without a chosen range, loads the shortest one that has all data of the last 30 days. */
async function loadStatistics(chosen: TimeRange | undefined, timeZone: string, signal: AbortSignal) {
  const toMs = serverNowMs();
  const load = async (length: TimeRange) => {
    const from = new Date(startOfRange(length, toMs, timeZone)).toISOString();
    const query = { from, to: new Date(toMs).toISOString(), time_zone: timeZone, group: 'incident' } as const;
    return { ...(await callApi(statisticsApi.get, { query, signal })), length };
  };
  const loaded = await load(chosen ?? 'month');
  const firstMs = Date.parse(loaded.steps.find(hasData)?.from ?? '');
  const shorter = (['day', 'week'] as const).find((each) => startOfRange(each, toMs, timeZone) <= firstMs);
  return chosen === undefined && shorter !== undefined ? await load(shorter) : loaded;
}

/** Uptime, alerts, notification delay and rejected messages over a selectable period. */
export function StatisticsPage() {
  const t = texts.value.statistics;
  const { timeZone } = userLocale.value;
  const given = currentUrl.value.searchParams.get('length');
  const chosen = TIME_RANGES.find((each) => each === given);
  const loaded = useResource(
    `${chosen} ${timeZone}`,
    (signal) => loadStatistics(chosen, timeZone, signal),
    REFRESH_INTERVAL_MS,
  );
  const statistics = loaded.current();
  const length = chosen ?? statistics?.length ?? 'month';
  return (
    <PageLayout
      class="statistics"
      title={t.title}
      header={
        <div class="end">
          <SegmentedControl
            label={t.timeRange}
            value={length}
            choices={TIME_RANGES.map((value) => ({ value, text: t.timeRanges[value] }))}
            onChange={(value: TimeRange) => updateQueryParams({ length: value })}
          />
          <button
            class="btn"
            disabled={statistics === undefined}
            onClick={() => statistics && exportStatistics(statistics)}
          >
            {t.export}
          </button>
        </div>
      }
    >
      <AsyncContent from={loaded}>
        {(statistics) => (
          <>
            <p class="page-summary">
              <b>{describeUptime(statistics, texts.value)}</b> {describeAlerts(statistics, texts.value)}{' '}
              {describeNotificationDelay(statistics, texts.value)}
            </p>
            <Panel
              id="time"
              title={rangeOf(statistics, texts.value)}
              aside={(statistics.step === 'day' ? t.dailyBuckets : t.hourlyBuckets)(cityOf(timeZone))}
            >
              <div class="lanes">
                <StatisticsTimeline statistics={statistics} />
              </div>
            </Panel>
            <div class="cols">
              <ZoneStatisticsPanel statistics={statistics} />
              <RejectionCodesPanel statistics={statistics} />
            </div>
          </>
        )}
      </AsyncContent>
    </PageLayout>
  );
}

function describeUptime({ availability }: StatisticsResponse, t: Texts): string {
  if (availability === null) return t.statistics.noDevices;
  return t.statistics.uptimeSummary(formatPercent(availability, userLocale.value.locale));
}

function describeAlerts({ totals, acknowledged }: StatisticsResponse, t: Texts): string {
  const count = Object.values(totals.alerts).reduce((sum, each) => sum + each, 0);
  const { alerts, slowest_s: slowestS } = acknowledged;
  // State the acknowledgement time only if every alert was acknowledged; otherwise it would hide the missed ones.
  if (count === 0 || alerts < count || slowestS === null) return t.statistics.alerts(count);
  return t.statistics.alertsAcknowledged(count, t.span(roundDurationUp(slowestS)));
}

function describeNotificationDelay({ told: { median_s: medianS } }: StatisticsResponse, t: Texts): string {
  if (medianS === null) return '';
  const { locale } = userLocale.value;
  return delayTexts.value.summary(
    medianS < 10 ? `${formatNumber(medianS, locale, 1)} s` : t.span(roundDuration(medianS)),
  );
}

function rangeOf({ from, to, step }: StatisticsResponse, t: Texts): string {
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const localeSettings = userLocale.value;
  return step === 'day'
    ? t.statistics.range(formatLongDate(fromMs, localeSettings), formatLongDate(toMs, localeSettings))
    : t.statistics.range(formatDateTime(fromMs, localeSettings, toMs), formatDateTime(toMs, localeSettings, fromMs));
}

/** Formats `America/Mexico_City` as "Mexico City". */
function cityOf(timeZone: string): string {
  return (timeZone.split('/').at(-1) ?? timeZone).replaceAll('_', ' ');
}

const COLUMNS = ['from', 'devices_heard', 'readings', 'packs', 'refused_packs'];

function exportStatistics({ steps, from }: StatisticsResponse): void {
  const severities = severitySchema.options;
  const lines = [
    [...COLUMNS, ...severities.map((severity) => `alerts_${severity.toLowerCase()}`)],
    ...steps.map((step) => [
      step.from,
      step.devices,
      step.readings,
      step.packs,
      step.refused,
      ...severities.map((severity) => step.alerts[severity] ?? 0),
    ]),
  ];
  downloadFile(`telltale-${from.slice(0, 10)}.csv`, 'text/csv', formatCsv(lines));
}
