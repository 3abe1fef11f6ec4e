import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { Sent } from '../../../core/notifications/delivery.ts';

/** How one version of a channel's settings fares. Times are Unix milliseconds. */
export interface ChannelHealth {
  readonly channel: string;
  readonly version: number;
  readonly failure: {
    readonly reason: string;
    readonly sinceMs: number;
    /** Failed sends in a row. */
    readonly count: number;
    readonly isAtConnect: boolean;
    /** The receiver has asked for no more messages. */
    readonly isGone: boolean;
  } | null;
  /** When it recovered or was edited. */
  readonly retryFromMs: number;
  readonly retryNotBeforeMs: number;
  readonly pausedUntilMs: number;
}

/** Seconds between retries on a failing channel, however many messages wait for it. */
const RETRY_GAPS_S = [1, 2, 5, 10] as const;
/** A longer `Retry-After` binds only the recipient and alert that got it. */
const MAX_PAUSE_S = 60;

/** For a channel that the notifier has not seen in this version. */
export function initialHealth(channel: StoredChannel, isEdited: boolean, nowMs: number): ChannelHealth {
  const { id, version, failure: reason, failing_since: since } = channel;
  return {
    channel: id,
    version,
    failure: since && { reason: reason ?? '', sinceMs: since.getTime(), count: 0, isAtConnect: true, isGone: false },
    retryFromMs: isEdited ? nowMs : 0,
    retryNotBeforeMs: 0,
    pausedUntilMs: 0,
  };
}

/** Returns `health` itself if nothing changes. */
export function afterSend(health: ChannelHealth, sent: Sent, nowMs: number): ChannelHealth {
  // A server that refuses one recipient has at least let us in.
  if (sent.ok || sent.concerns === 'recipient') {
    return sent.ok || health.failure?.isAtConnect === true ? recover(health, nowMs) : health;
  }
  const count = (health.failure?.count ?? 0) + 1;
  const gapS = RETRY_GAPS_S[Math.min(count, RETRY_GAPS_S.length) - 1] ?? 1;
  return {
    ...health,
    failure: {
      reason: sent.failure,
      sinceMs: health.failure?.sinceMs ?? nowMs,
      count,
      isAtConnect: sent.isAtConnect === true,
      isGone: sent.isGone === true || health.failure?.isGone === true,
    },
    retryNotBeforeMs: nowMs + gapS * 1000,
    pausedUntilMs: nowMs + Math.min(sent.retryAfterS ?? 0, MAX_PAUSE_S) * 1000,
  };
}

/** A successful login does not show that the server accepts messages again. */
export function afterCheck(health: ChannelHealth, checked: Sent, nowMs: number): ChannelHealth {
  const { failure } = health;
  if (checked.ok) return failure?.isAtConnect === true ? recover(health, nowMs) : health;
  if (failure !== null && (!failure.isAtConnect || failure.reason === checked.failure)) return health;
  const sinceMs = failure?.sinceMs ?? nowMs;
  return { ...health, failure: { reason: checked.failure, sinceMs, count: 0, isAtConnect: true, isGone: false } };
}

const recover = (health: ChannelHealth, nowMs: number): ChannelHealth =>
  health.failure === null || health.failure.isGone
    ? health
    : { ...health, failure: null, retryFromMs: nowMs, retryNotBeforeMs: 0, pausedUntilMs: 0 };
