/** Past alerts were over when their readings arrived. They go to people only, in summaries, and never count towards a storm. */
import type { RoutePolicy, Routing } from './routing.ts';

/** The route without the channels of machines, which would switch something for a condition that is over. */
export function forPeopleOnly({ channels }: Routing, route: RoutePolicy): RoutePolicy {
  return { ...route, channels: route.channels.filter((id) => channels.get(id)?.isMachine === false) };
}
