import { DAY_MS } from '../../../core/time/units.ts';
import { loadSystemStatus } from '../../api/load-platform-status.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { periodInAddress } from '../../components/period-control.tsx';
import { defaultStatusOf, STATUSES } from '../../components/timeline/use-timeline.ts';
import { lastEveningMs } from '../../format/days.ts';
import { showsSeismic } from '../../live/overview.ts';

export const REFRESH_INTERVAL_MS = 30_000;

const PRESETS = {
  night: lastEveningMs,
  day: (nowMs: number) => nowMs - DAY_MS,
  week: (nowMs: number) => nowMs - 7 * DAY_MS,
  month: (nowMs: number) => nowMs - 30 * DAY_MS,
};

/** What the address says about both views: which of them is shown, and for which period, site and status. */
export function useAlertScope() {
  const query = currentUrl.value.searchParams;
  const platform = useResource('platform', loadSystemStatus);
  const view: 'list' | 'timeline' = query.get('view') === 'list' ? 'list' : 'timeline';
  // One night is too short for a search, and for anything as rare as an earthquake.
  const period = periodInAddress(PRESETS, view === 'list' || showsSeismic.value ? 'month' : 'night');
  const zone = query.get('zone') ?? undefined;
  const defaultStatus = defaultStatusOf(platform.data.value);
  const chosenStatus = (['actual', 'practice'] as const).find((each) => each === query.get('status'));
  const status = chosenStatus ?? defaultStatus;
  const isStatusKnown = (chosenStatus ?? platform.data.value ?? platform.error.value) !== undefined;
  return {
    view,
    period,
    zone,
    status,
    defaultStatus,
    pages: Math.max(1, Number.parseInt(query.get('pages') ?? '', 10) || 1),
    /** Alerts load at once, but none found means little until this is true. */
    isStatusKnown,
    key: JSON.stringify([period.key, zone, status]),
  };
}

export type AlertScope = ReturnType<typeof useAlertScope>;

/** The scope at this moment, as the API takes it. */
export function queryOf({ period, zone, status }: AlertScope) {
  const { fromMs, toMs } = period.resolve();
  const to = period.endsNow ? undefined : new Date(toMs).toISOString();
  return { from: new Date(fromMs).toISOString(), to, zone, status: STATUSES[status] };
}
