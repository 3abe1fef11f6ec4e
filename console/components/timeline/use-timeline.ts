import { useEffect, useRef } from 'preact/hooks';
import type { Timeline } from '../../../contracts/api/alert-timeline.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { SystemStatus } from '../../../contracts/api/platform.ts';
import { callApi } from '../../api/api.ts';
import type { QueryOf } from '../../api/url.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { alertChangeCount } from '../../live/live-alerts.ts';

export const STATUSES = { actual: ['Actual'], practice: ['Exercise', 'Test'] } as const;
export type StatusChoice = keyof typeof STATUSES;

/** The demo raises only exercises. */
export const defaultStatusOf = (platform: SystemStatus | undefined): StatusChoice =>
  platform?.demo && platform.demo.devices === platform.devices.total ? 'practice' : 'actual';

/** Alerts can change twice a second. A timeline follows less often, and the less so the more it has to load. */
const pauseMsAfter = (timeline: Timeline | undefined): number => 1000 + (timeline?.totals.incidents ?? 0);

/**
 * Loads a timeline, and again when alerts change.
 * @param key identifies the query, whose times may follow the clock; undefined disables loading
 */
export function useTimeline(
  key: string | undefined,
  queryNow: () => QueryOf<typeof alertsApi.getTimeline>,
  intervalMs?: number,
): AsyncResource<Timeline> {
  const loaded = useRef({ atMs: -Infinity, changes: alertChangeCount.peek() });
  const timeline = useResource(
    key,
    async (signal) => {
      loaded.current = { atMs: performance.now(), changes: alertChangeCount.peek() };
      return await callApi(alertsApi.getTimeline, { query: { ...queryNow(), group: 'cause' }, signal });
    },
    intervalMs,
  );
  const changes = alertChangeCount.value;
  useEffect(() => {
    if (key === undefined || changes === loaded.current.changes) return undefined;
    const waitMs = loaded.current.atMs + pauseMsAfter(timeline.data.peek()) - performance.now();
    const timer = setTimeout(timeline.refresh, Math.max(0, waitMs));
    return () => clearTimeout(timer);
  }, [key, changes]);
  return timeline;
}
