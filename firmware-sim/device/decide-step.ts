import type { Random } from '../random.ts';
import type { DeliveryResult } from '../transport/transport.ts';

const INITIAL_BACKOFF_MS = 200;
const MAX_BACKOFF_MS = 5000;
const MAX_RETRY_AFTER_MS = 30_000;

export interface RetryState {
  readonly readings: number;
  /** Whether the transport can deliver a single send more than once. */
  readonly repeats: boolean;
  /** Number of times the current envelope was sent. */
  sends: number;
  /** Consecutive attempts without a final response. */
  failures: number;
  tooOld: number;
  clockWasSet: boolean;
}

export type NextDeliveryAction =
  | { readonly kind: 'acknowledged'; readonly outcome: 'accepted' | 'already-delivered' }
  | { readonly kind: 'dropped'; readonly code: string }
  /** Retry with the same bytes and nonce. */
  | { readonly kind: 'send-again'; readonly reason: string; readonly waitMs: number }
  /** Retry with a newly signed envelope and a fresh nonce. */
  | { readonly kind: 'sign-again'; readonly reason: string; readonly waitMs: number; readonly trueTimeMs?: number };

export function nextDeliveryAction(delivery: DeliveryResult, history: RetryState, random: Random): NextDeliveryAction {
  switch (delivery.kind) {
    case 'accepted':
      return delivery.readings === history.readings
        ? { kind: 'acknowledged', outcome: 'accepted' }
        : { kind: 'dropped', code: 'unexpected-reply' };
    case 'busy':
      return {
        kind: 'send-again',
        reason: delivery.code,
        waitMs: Math.min(delivery.retryAfterMs ?? backOffMs(history.failures, random), MAX_RETRY_AFTER_MS),
      };
    case 'unanswered':
      return { kind: 'send-again', reason: delivery.reason, waitMs: backOffMs(history.failures, random) };
    case 'refused':
      return stepAfterRejection(delivery.code, delivery.serverTimeMs, history, random);
  }
}

function stepAfterRejection(
  code: string,
  trueTimeMs: number | undefined,
  history: RetryState,
  random: Random,
): NextDeliveryAction {
  switch (code) {
    case 'replay-detected':
      // A replay means a lost 202 only if this envelope may have arrived before. Otherwise another sender used the
      // nonce.
      return history.sends > 1 || history.repeats
        ? { kind: 'acknowledged', outcome: 'already-delivered' }
        : { kind: 'dropped', code };
    case 'nonce-too-old':
      return {
        kind: 'sign-again',
        reason: code,
        waitMs: history.tooOld === 0 ? 0 : backOffMs(history.tooOld, random),
      };
    case 'timestamp-skew':
      if (trueTimeMs === undefined || history.clockWasSet) return { kind: 'dropped', code };
      return { kind: 'sign-again', reason: code, waitMs: 0, trueTimeMs };
    default:
      return { kind: 'dropped', code };
  }
}

/** Exponential backoff with full jitter, to avoid a thundering herd after an outage. */
function backOffMs(failures: number, random: Random): number {
  return random() * Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS * 2 ** failures);
}
