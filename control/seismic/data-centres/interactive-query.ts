/** Limits for a query to a data centre while a user waits for the response. */
import { failureResult } from '../../../core/result.ts';

const PAUSES_MS = [1000];
const DEADLINE_MS = 25_000;

export const interactiveQueryOptions = () => ({ pausesMs: PAUSES_MS, signal: AbortSignal.timeout(DEADLINE_MS) });

/** A rejection handler that rethrows every error except the deadline's. */
export const timeoutAsFailure = (signal: AbortSignal) => (error: unknown) => {
  if (!signal.aborted) throw error;
  return failureResult('it does not answer in time. Try again later');
};
