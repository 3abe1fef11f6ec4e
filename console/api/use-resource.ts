import { useEffect, useMemo } from 'preact/hooks';
import { signal, type ReadonlySignal } from '@preact/signals';
import { isGone, retryAfterMs } from './api-error.ts';

export interface Resource<T> {
  /** The last answer; undefined before the first one. */
  readonly data: ReadonlySignal<T | undefined>;
  /** Of the last request. */
  readonly error: ReadonlySignal<unknown>;
  readonly reload: () => void;
  /**
   * Reloads after the running request instead of aborting it. An earthquake changes every second: aborting each time would
   * never finish a request on a slow connection.
   */
  readonly refresh: () => void;
  /** Shows what a person has done, before the API has answered. */
  readonly change: (by: (data: T) => T) => void;
}

/** Milliseconds, which may depend on how much there is; then it is always the same function. */
type Every<T> = number | ((data: T | undefined) => number);

/**
 * What a page shows, loaded anew when its key changes and every so often while somebody looks.
 * @param key names what is loaded; undefined for nothing
 */
export function useResource<T>(
  key: string | undefined,
  load: (abort: AbortSignal) => Promise<T>,
  everyMs?: Every<T>,
): Resource<T> {
  const loader = useMemo(() => createLoader<T>(), []);
  loader.load = load;
  useEffect(() => {
    if (key === undefined) return undefined;
    loader.start(everyMs);
    return () => loader.stop();
  }, [key, everyMs]);
  return loader;
}

export interface Loader<T> extends Resource<T> {
  load: (abort: AbortSignal) => Promise<T>;
  start(everyMs: Every<T> | undefined): void;
  stop(): void;
}

/** `refresh` does not wait for a request that has been running longer. */
const HANGING_MS = 5000;

export function createLoader<T>(): Loader<T> {
  const data = signal<T | undefined>(undefined);
  const error = signal<unknown>(undefined);
  let abort = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  let every: Every<T> | undefined;
  let runningSinceMs = -Infinity;
  let isRefreshDue = false;

  const run = async (): Promise<void> => {
    clearTimeout(timer);
    abort.abort();
    const mine = new AbortController();
    abort = mine;
    runningSinceMs = performance.now();
    isRefreshDue = false;
    try {
      const loaded = await loader.load(mine.signal);
      if (mine.signal.aborted) return;
      data.value = loaded;
      error.value = undefined;
    } catch (failure) {
      if (mine.signal.aborted || isGone(failure)) return;
      error.value = failure;
    } finally {
      if (abort === mine) runningSinceMs = -Infinity;
    }
    finish();
  };
  const finish = (): void => (isRefreshDue ? void run() : plan(retryAfterMs(error.peek())));
  const plan = (latestMs = Infinity): void => {
    clearTimeout(timer);
    const afterMs = Math.min(latestMs, typeof every === 'function' ? every(data.peek()) : (every ?? Infinity));
    if (afterMs !== Infinity) timer = setTimeout(again, afterMs);
  };
  const again = (): void => {
    if (document.visibilityState === 'visible') void run();
    else document.addEventListener('visibilitychange', again, { once: true });
  };
  const loader: Loader<T> = {
    data,
    error,
    load: () => Promise.reject(new Error('nothing to load')),
    reload: () => void run(),
    refresh: () => {
      if (abort.signal.aborted || performance.now() - runningSinceMs > HANGING_MS) void run();
      else isRefreshDue = true;
    },
    change: (by) => {
      // An answer to what was asked before would take it back.
      abort.abort();
      if (data.value !== undefined) data.value = by(data.value);
      plan();
    },
    start: (everyMs) => {
      every = everyMs;
      void run();
    },
    stop: () => {
      every = undefined;
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', again);
      abort.abort();
    },
  };
  return loader;
}
