import { computed, signal } from '@preact/signals';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { serverNowMs } from '../../api/clock.ts';
import type { AsyncResource } from '../../api/use-resource.ts';
import { alertChangeCount, alertStreamStatus } from '../../live/live-alerts.ts';

export const POLL_INTERVAL_MS = 5000;
/** A request may hang instead of failing, as when the network drops. */
const OUTDATED_AFTER_MS = 3 * POLL_INTERVAL_MS;
/** Delay of the reload after an alert changes: it lets the alert be stored, and merges a burst of changes. */
const ALERT_RELOAD_MS = 500;

/** One entry for each outdated request on Home, with the time of its last successful response. */
const lastAnswers = signal<readonly { readonly atMs: number }[]>([]);

/** Undefined while all of Home is current. One outdated request marks the whole page, so that its parts never disagree. */
export const outdatedSince = computed(() =>
  lastAnswers.value.length === 0 ? undefined : Math.min(...lastAnswers.value.map(({ atMs }) => atMs)),
);

/** Reloads a polled resource when an alert changes or the stream's connection does, and includes it in `outdatedSince`. */
export function useFreshness(resource: Pick<AsyncResource<unknown>, 'data' | 'error' | 'refresh'>): void {
  const data = resource.data.value;
  const loadedMs = useMemo(serverNowMs, [data]);
  const [expired, setExpired] = useState<unknown>();
  useEffect(() => {
    const timer = setTimeout(() => setExpired(data), OUTDATED_AFTER_MS);
    return () => clearTimeout(timer);
  }, [data]);
  useEffect(() => {
    const timer = data === undefined ? undefined : setTimeout(resource.refresh, ALERT_RELOAD_MS);
    return () => clearTimeout(timer);
  }, [alertChangeCount.value, alertStreamStatus.value.state === 'disconnected']);
  const isOutdated = data !== undefined && (resource.error.value !== undefined || expired === data);
  useEffect(() => {
    if (!isOutdated) return undefined;
    const answer = { atMs: loadedMs };
    lastAnswers.value = [...lastAnswers.value, answer];
    return () => {
      lastAnswers.value = lastAnswers.value.filter((other) => other !== answer);
    };
  }, [isOutdated, loadedMs]);
}
