import { statisticsApi } from '../../../contracts/api/endpoints/statistics.ts';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { callApi } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { Figure, Figures } from '../../components/figures.tsx';
import { downloadFile } from '../../components/files.ts';
import { PageLayout, Panel, Table } from '../../components/layout.tsx';
import { describePeriod } from '../../components/period-control.tsx';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { useZones } from '../../components/use-zones.ts';
import { formatCsv } from '../../format/csv.ts';
import { startOfRange, TIME_RANGES, type TimeRange } from '../../format/days.ts';
import { formatNumber, formatPercent, formatSignificant } from '../../format/measures.ts';
import { formatTimeZone, roundDuration, roundDurationUp } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { StatisticsChart } from './statistics-chart.tsx';

function ZoneStatisticsPanel({ statistics: { zones, totals } }: { readonly statistics: StatisticsResponse }) {
  const t = texts.value.statistics;
  const { locale } = userLocale.value;
  const { words } = useZones();
  const number = (value: number): string => formatNumber(value, locale);
  const unattributed = zones.reduce((rest, { refused }) => rest - refused, totals.refused);
  return (
    <Panel id="zones" title={words.by}>
      <Table
        class="cards labelled inline zones"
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

function RejectionCodesPanel({ statistics: { refusals } }: { readonly statistics: StatisticsResponse }) {
  const t = texts.value;
  return (
    <Panel id="codes" title={refusals.length === 0 ? t.statistics.noRejections : t.statistics.rejectionReasons}>
      {refusals.length > 0 && (
        <table class="table">
          <tbody>
            {refusals.map(({ code, count }) => (
              <tr key={code}>
                <td title={code}>{t.rejections[code]?.[0] ?? code}</td>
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

const hasData = ({ devices, readings, refused, alerts }: StatisticsResponse['steps'][number]): boolean =>
  devices + readings + refused + Object.keys(alerts).length > 0;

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
        <>
          {statistics && <span class="soft">{describeRange(statistics)}</span>}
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
        </>
      }
    >
      <AsyncContent from={loaded}>
        {(statistics) => (
          <>
            <section class="panel" aria-label={t.title}>
              <Totals statistics={statistics} />
              <StatisticsChart statistics={statistics} />
            </section>
            <div class="columns">
              <ZoneStatisticsPanel statistics={statistics} />
              <RejectionCodesPanel statistics={statistics} />
            </div>
          </>
        )}
      </AsyncContent>
    </PageLayout>
  );
}

function describeRange({ from, to }: StatisticsResponse): string {
  // The API rounds the end up to a whole step.
  const toMs = Math.min(Date.parse(to), serverNowMs());
  return `${describePeriod({ fromMs: Date.parse(from), toMs }, toMs)} ${formatTimeZone(toMs, userLocale.value)}`;
}

const MAX_DECIMAL_DELAY_S = 10;
const RATE_DIGITS = 3;

function Totals({ statistics }: { readonly statistics: StatisticsResponse }) {
  const { span, statistics: t } = texts.value;
  const { locale } = userLocale.value;
  const { now, totals, availability, acknowledged, told } = statistics;
  const number = (value: number): string => formatNumber(value, locale);
  const delay = (seconds: number): string =>
    seconds < MAX_DECIMAL_DELAY_S ? `${formatNumber(seconds, locale, 1)} s` : span(roundDuration(seconds));
  const alerts = Object.values(totals.alerts).reduce((sum, each) => sum + each, 0);
  // Unless every alert was acknowledged, the time would hide the missed ones.
  const slowestS = acknowledged.alerts < alerts ? null : acknowledged.slowest_s;
  return (
    <Figures>
      <Figure label={t.devices} value={t.onlineOfTotal(number(now.online), number(now.devices))} note={t.now} />
      <Figure label={t.uptime} value={availability === null ? '–' : formatPercent(availability, locale)} />
      <Figure label={t.readings} value={formatSignificant(now.readings_per_s, locale, RATE_DIGITS)} note={t.now} />
      <Figure
        label={t.alertsLane}
        value={number(alerts)}
        note={slowestS !== null && t.acknowledgedWithin(span(roundDurationUp(slowestS)))}
      />
      {told.median_s !== null && (
        <Figure
          label={t.delay}
          value={delay(told.median_s)}
          note={told.slowest_s !== null && t.slowestAlert(delay(told.slowest_s))}
        />
      )}
      <Figure label={t.rejected} value={number(totals.refused)} />
    </Figures>
  );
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
