import { useEffect, useMemo, useRef } from 'preact/hooks';
import { signal, type ReadonlySignal } from '@preact/signals';
import { isAbortError, retryAfterMs } from './api-error.ts';

export interface AsyncResource<T> {
  /** The most recently loaded data; undefined until the first response. */
  readonly data: ReadonlySignal<T | undefined>;
  /** `data`, unless it was loaded for an earlier key, such as the previous filter. */
  readonly current: () => T | undefined;
  /** The error of the last request; undefined if it succeeded. */
  readonly error: ReadonlySignal<unknown>;
  /** The data for an action that depends on it. Sends its own request if the data has not arrived yet. */
  readonly getOrLoad: () => Promise<T>;
  readonly reload: () => void;
  /**
   * Reloads after the running request instead of aborting it. An earthquake changes every second: aborting each time would
   * never finish a request on a slow connection.
   */
  readonly refresh: () => void;
  /** Applies an optimistic update to the loaded data. */
  readonly mutate: (update: (data: T) => T) => void;
}

/** Polling interval in milliseconds, or a function of the loaded data. */
export type PollInterval<T> = number | ((data: T | undefined) => number);

function resolveIntervalMs<T>(interval: PollInterval<T> | undefined, data: T | undefined): number {
  return typeof interval === 'function' ? interval(data) : (interval ?? Infinity);
}

const reloadCount = signal(0);

/** After a change that any part of the page may show, such as that of a display unit. */
export function reloadAllResources(): void {
  reloadCount.value += 1;
}

/**
 * Loads data, reloads it when `key` changes, and polls while the tab is visible.
 * @param key identifies the data; undefined disables loading
 */
export function useResource<T>(
  key: string | undefined,
  load: (abort: AbortSignal) => Promise<T>,
  intervalMs?: PollInterval<T>,
): AsyncResource<T> {
  const loader = useMemo(() => createResourceLoader<T>(), []);
  loader.load = load;
  loader.key = key;
  const latestInterval = useRef(intervalMs);
  latestInterval.current = intervalMs;
  // An inline function is new in each render, and each response renders: restarting for it would load without end.
  const fixedIntervalMs = typeof intervalMs === 'number' ? intervalMs : undefined;
  useEffect(() => {
    if (key === undefined) return undefined;
    loader.start((data) => resolveIntervalMs(latestInterval.current, data));
    return () => loader.stop();
  }, [key, fixedIntervalMs, reloadCount.value]);
  return loader;
}

export interface ResourceLoader<T> extends AsyncResource<T> {
  key?: string | undefined;
  load: (abort: AbortSignal) => Promise<T>;
  start(intervalMs: PollInterval<T> | undefined): void;
  stop(): void;
}

/** `refresh` aborts a request that has been running longer than this instead of waiting for it. */
const STALLED_REQUEST_MS = 5000;

export function createResourceLoader<T>(): ResourceLoader<T> {
  const data = signal<T | undefined>(undefined);
  const loadedKey = signal<string | undefined>(undefined);
  const error = signal<unknown>(undefined);
  let abort = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let interval: PollInterval<T> | undefined;
  let runningSinceMs = -Infinity;
  let isRefreshDue = false;

  const run = async (): Promise<void> => {
    clearTimeout(timer);
    abort.abort();
    const controller = new AbortController();
    abort = controller;
    runningSinceMs = performance.now();
    isRefreshDue = false;
    const { key } = loader;
    try {
      const loaded = await loader.load(controller.signal);
      if (controller.signal.aborted) return;
      data.value = loaded;
      loadedKey.value = key;
      error.value = undefined;
    } catch (failure) {
      if (controller.signal.aborted || isAbortError(failure)) return;
      error.value = failure;
    } finally {
      if (abort === controller) runningSinceMs = -Infinity;
    }
    finish();
  };
  const finish = (): void => (isRefreshDue ? void run() : schedulePoll(retryAfterMs(error.peek())));
  const schedulePoll = (latestMs = Infinity): void => {
    clearTimeout(timer);
    const afterMs = Math.min(latestMs, resolveIntervalMs(interval, data.peek()));
    if (afterMs !== Infinity) timer = setTimeout(poll, afterMs);
  };
  const poll = (): void => {
    if (document.visibilityState === 'visible') void run();
    else document.addEventListener('visibilitychange', poll, { once: true });
  };
  const loader: ResourceLoader<T> = {
    data,
    current: () => (loadedKey.value === loader.key ? data.value : undefined),
    error,
    load: () => Promise.reject(new Error('nothing to load')),
    getOrLoad: async () => data.peek() ?? (await loader.load(new AbortController().signal)),
    reload: () => void run(),
    refresh: () => {
      if (abort.signal.aborted || performance.now() - runningSinceMs > STALLED_REQUEST_MS) void run();
      else isRefreshDue = true;
    },
    mutate: (update) => {
      // The response to an earlier request would overwrite the optimistic update.
      abort.abort();
      if (data.value !== undefined) data.value = update(data.value);
      schedulePoll();
    },
    start: (intervalMs) => {
      interval = intervalMs;
      error.value = undefined;
      void run();
    },
    stop: () => {
      interval = undefined;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', poll);
      abort.abort();
    },
  };
  return loader;
}
