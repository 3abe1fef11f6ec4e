/**
 * Past alerts had already ended when their readings arrived. They go to people only, in summaries, and never count
 * towards the storm limit.
 */
import type { RoutePolicy, Routing } from './routing.ts';

/** Removes machine channels from a route: they would actuate something for a condition that has ended. */
export function withoutMachineChannels({ channels }: Routing, route: RoutePolicy): RoutePolicy {
  return { ...route, channels: route.channels.filter((id) => channels.get(id)?.isMachine === false) };
}
