import type { BroadcasterMetrics } from '../metrics.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import type { FilterMatchChange } from '../../../core/alerts/alert-filter.ts';
import type { FilterSet, FilterSetIndex } from './filter-sets.ts';

export interface FanOutTarget {
  publish(set: FilterSet, entry: AlertStreamEntry, matchChange: FilterMatchChange): void;
}

/** Returns a function that publishes a stream entry to all matching subscribers. */
export function createFanOut(
  sets: FilterSetIndex,
  targets: readonly FanOutTarget[],
  metrics: BroadcasterMetrics,
): (entry: AlertStreamEntry) => void {
  return (entry) => {
    metrics.published.inc();
    metrics.deliverySeconds.observe(Date.now() / 1000 - entry.facts.decidedUs / 1e6);
    const nowMs = performance.now();
    for (const [set, matchChange] of sets.matching(entry)) {
      set.publishedAtMs = nowMs;
      for (const target of targets) target.publish(set, entry, matchChange);
    }
  };
}
