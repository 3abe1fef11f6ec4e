import { setMaxListeners } from 'node:events';

/** Debounce window: one Ctrl-C arrives both from the terminal and forwarded by parent processes. */
const SAME_REQUEST_MS = 1000;

export interface ShutdownSignals extends Disposable {
  /** Stop generating packs, but send those already queued. */
  readonly stop: AbortSignal;
  /** Stop sending too. */
  readonly abandon: AbortController;
}

/**
 * The first SIGINT or SIGTERM, or a closed stdout, stops gracefully. Another signal more than a second later aborts
 * sending.
 */
export function listenForShutdownSignals(): ShutdownSignals {
  const stopping = new AbortController();
  const abandon = new AbortController();
  // Every waiting device adds an abort listener.
  setMaxListeners(0, abandon.signal);
  let firstMs: number | undefined;
  const request = () => {
    firstMs ??= performance.now();
    stopping.abort();
    if (performance.now() - firstMs > SAME_REQUEST_MS) abandon.abort();
  };
  const onOutputError = (error: Error) => {
    if (!('code' in error && error.code === 'EPIPE')) throw error;
    stopping.abort();
  };
  process.on('SIGINT', request).on('SIGTERM', request);
  process.stdout.on('error', onOutputError);
  return {
    stop: stopping.signal,
    abandon,
    // The stdout listener stays, because a pending write can still fail later.
    [Symbol.dispose]: () => void process.off('SIGINT', request).off('SIGTERM', request),
  };
}
