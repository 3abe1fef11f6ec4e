/** Past alerts were over when their readings arrived. They go to people only, in summaries, and never count towards a storm. */
import type { RoutePolicy, Routing, RoutingRoute } from './routing.ts';
import type { StormWindow } from './storm.ts';

/** The rest of an upload arrives within this time. */
const GATHER_MS = 5000;
const MIN_SPACING_MS = 60_000;

/** The route without the channels of machines, which would switch something for a condition that is over. */
export function forPeopleOnly({ channels }: Routing, route: RoutePolicy): RoutePolicy {
  return { ...route, channels: route.channels.filter((id) => channels.get(id)?.isMachine === false) };
}

/** When the next summary of a route's past alerts is due: soon after the first, then once per storm window at most. */
export function nextPastSummaryMs(
  windows: { get(key: string): StormWindow | undefined; set(key: string, window: StormWindow): void },
  { id, route }: RoutingRoute,
  nowMs: number,
): number {
  const key = `${id}|past`;
  const lastMs = windows.get(key)?.fromMs ?? -Infinity;
  if (lastMs > nowMs) return lastMs;
  const dueMs = Math.max(nowMs + GATHER_MS, lastMs + Math.max(MIN_SPACING_MS, route.storm.within_s * 1000));
  windows.set(key, { fromMs: dueMs, count: 1 });
  return dueMs;
}
