import type { Alert } from '../../../contracts/api/alerts.ts';
import { serverNowMs } from '../../api/clock.ts';
import { periodParams } from '../../app/period-link.ts';
import { updateQueryParams } from '../../app/router.ts';
import { formatDateTime } from '../../format/times.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { formatAlertTitle } from '../alert-text.ts';
import { describePeriod, PeriodControl, periodInAddress, showPeriod } from '../period-control.tsx';
import type { TimeRange } from './chart-model.ts';
import { spanOfAlert } from './load-chart-data.ts';

/** Longer ranges change less visibly, so they are refreshed less often. */
export const RANGES = {
  minutes: { lengthMs: 600_000, refreshMs: 5000 },
  hour: { lengthMs: 3_600_000, refreshMs: 15_000 },
  day: { lengthMs: 86_400_000, refreshMs: 30_000 },
  week: { lengthMs: 7 * 86_400_000, refreshMs: 300_000 },
  month: { lengthMs: 30 * 86_400_000, refreshMs: 600_000 },
  year: { lengthMs: 365 * 86_400_000, refreshMs: 3_600_000 },
} as const;
export type RangeName = keyof typeof RANGES;
const RANGE_NAMES = Object.keys(RANGES) as RangeName[];

/** The shortest range that reaches back to a time. */
export const rangeCovering = (ageMs: number): RangeName =>
  RANGE_NAMES.find((name) => RANGES[name].lengthMs > ageMs) ?? 'year';

export function rangeUntilNow(name: RangeName): TimeRange {
  const nowMs = Math.ceil(serverNowMs());
  return [nowMs - RANGES[name].lengthMs, nowMs];
}

const PRESETS = Object.fromEntries(
  RANGE_NAMES.map((name) => [name, (nowMs: number) => nowMs - RANGES[name].lengthMs]),
) as Record<RangeName, (nowMs: number) => number>;

function setZoom(zoom: TimeRange | undefined): void {
  if (zoom === undefined) updateQueryParams(periodParams(undefined));
  else showPeriod({ fromMs: Math.floor(zoom[0]), toMs: Math.ceil(zoom[1]) });
}

/** A chart's time range, which is in the URL: a preset that follows the clock, or any other period. */
export function useChartRange(initial: RangeName) {
  const t = texts.value.device;
  const period = periodInAddress(PRESETS, initial);
  const resolve = (): TimeRange => {
    const { fromMs, toMs } = period.resolve();
    return [fromMs, toMs];
  };
  const [fromMs, toMs] = resolve();
  const controls = (
    <>
      {period.isCustom && (
        <>
          <span class="small soft">{describePeriod({ fromMs, toMs }, serverNowMs())}</span>
          <button class="btn" onClick={() => setZoom(undefined)}>
            {t.resetZoom}
          </button>
        </>
      )}
      <PeriodControl period={period} names={t.timeRanges} />
    </>
  );
  const isGrowing = period.endsNow || toMs > serverNowMs();
  return {
    controls,
    zoom: period.isCustom ? resolve() : undefined,
    setZoom,
    key: period.key,
    refreshMs: isGrowing ? RANGES[period.isCustom ? rangeCovering(toMs - fromMs) : period.preset].refreshMs : undefined,
    resolve,
    /** The query parameters that show the same range on another page. */
    params: period.isCustom ? periodParams({ fromMs, toMs }) : { range: period.preset },
  };
}

const MAX_ALERT_LINKS = 5;

/** Names the shaded periods of a chart, newest first. */
export function ChartAlertLinks({ alerts }: { readonly alerts: readonly Alert[] }) {
  const t = texts.value;
  if (alerts.length === 0) return null;
  const newest = alerts.toSorted((a, b) => b.began_at.localeCompare(a.began_at));
  return (
    <ul class="chart-legend" aria-label={t.frame.alerts}>
      {newest.slice(0, MAX_ALERT_LINKS).map((alert) => {
        const { colour, fromMs } = spanOfAlert(alert);
        return (
          <li key={alert.id}>
            <i class="swatch is-span" style={{ background: `var(--${colour})` }} />
            <a href={`/alerts/${alert.id}`}>
              {t.severity[alert.severity]}: {formatAlertTitle(alert, t)},{' '}
              {formatDateTime(fromMs, userLocale.value, serverNowMs())}
            </a>
          </li>
        );
      })}
      {alerts.length > MAX_ALERT_LINKS && <li class="soft">{chartTexts.value.earlierAlerts}</li>}
    </ul>
  );
}
