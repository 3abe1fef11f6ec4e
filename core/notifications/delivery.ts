import type { CapStatus, Severity, TransitionKind } from '../alerts/alert.ts';
import { nextAttemptMs } from './retries.ts';

/** Why a message is sent. `missed`: the alert ended before this recipient got its start. */
export type SendReason =
  | 'raised'
  | 'worsened'
  | 'updated'
  | 'escalation'
  | 'reminder'
  | 'resolved'
  | 'cancelled'
  | 'missed';

/** One message about one alert to one destination. Times are Unix milliseconds. */
export interface Delivery {
  readonly id: string;
  readonly alert: string;
  /** Null for a public subscriber. */
  readonly route: string | null;
  readonly channel: string;
  readonly recipient: string;
  readonly purpose: 'alert' | 'summary' | 'escalation' | 'reminder';
  /** The version that caused it; for an escalation or reminder, the one since which the alert is unacknowledged. */
  readonly version: number;
  /** Counts a recipient's escalations, or reminders, since that version. */
  readonly step: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly reason: SendReason;
  /** Of an earthquake: the intensity class that it announces for the recipient's place. */
  readonly intensity?: number | undefined;
  /** Channels to try after this one. */
  readonly fallbacks: readonly string[];
  /** The delivery on the preferred channel, if this one is its fallback. */
  readonly insteadOf: string | null;
  readonly state: 'waiting' | 'delivered' | 'failed' | 'skipped';
  /** The last failure, or why it was skipped. */
  readonly note: string | null;
  readonly dueMs: number;
  readonly attempts: number;
  readonly lastAttempt?: { readonly atMs: number; readonly tookMs: number } | undefined;
  readonly retryMs?: number | undefined;
  /** The end of the receiver's `Retry-After`, which also binds newer messages to it. */
  readonly notBeforeMs?: number | undefined;
  readonly inFlightSinceMs?: number | undefined;
  /** The newest version of the alert that an attempt has carried. */
  readonly sentVersion?: number | undefined;
  /** `yes` once any of its addresses has accepted it; `maybe` after an attempt with an unknown outcome. */
  readonly arrived?: 'yes' | 'maybe' | undefined;
  /** Skipped because a fallback channel delivered it. */
  readonly isCovered?: boolean | undefined;
  /** For a destination with several addresses: those that need no further attempt. */
  readonly addresses?: AddressResults | undefined;
  /** Id of the summary message that carries it. */
  readonly groupId?: string | undefined;
  /** When an operator last asked to send it again. */
  readonly repeatedMs?: number | undefined;
  readonly doneMs?: number | undefined;
}

/** Keys are opaque, so that the log holds no address. */
export interface AddressResults {
  readonly accepted: readonly string[];
  /** Key to the reason for its permanent refusal. */
  readonly refused: Readonly<Record<string, string>>;
}

/** The outcome of one attempt. */
export type Sent = { readonly ok: true } | ({ readonly ok: false } & SendFailure);

export interface SendFailure {
  /** A sentence without its full stop, shown to operators; never contains a secret. */
  readonly failure: string;
  /** `channel`: nothing gets through now. `recipient`: others may still be reached. */
  readonly concerns: 'channel' | 'recipient';
  /** A retry would change nothing. */
  readonly isFinal?: boolean;
  /** The receiver has asked for no more messages, which disables the channel. */
  readonly isGone?: boolean;
  /** It failed while connecting or logging in, so a successful check shows that the failure is over. */
  readonly isAtConnect?: boolean;
  /** The request was sent, but no reply came. */
  readonly mayHaveArrived?: boolean;
  readonly retryAfterS?: number;
  /** Including those of earlier attempts. */
  readonly addresses?: AddressResults;
}

export const startAttempt = (delivery: Delivery, version: number, nowMs: number): Delivery => ({
  ...delivery,
  inFlightSinceMs: nowMs,
  sentVersion: version,
});

/** For an attempt without a result: it never started, or its process died. It does not count as a retry. */
export const abandonAttempt = (delivery: Delivery, wasStarted: boolean): Delivery => ({
  ...delivery,
  inFlightSinceMs: undefined,
  arrived: delivery.arrived ?? (wasStarted ? 'maybe' : undefined),
});

export function finishAttempt(delivery: Delivery, sent: Sent, tookMs: number, nowMs: number): Delivery {
  const attempts = delivery.attempts + 1;
  const attempted = { ...delivery, attempts, lastAttempt: { atMs: nowMs, tookMs }, inFlightSinceMs: undefined };
  if (sent.ok) {
    const cleared = { retryMs: undefined, notBeforeMs: undefined, addresses: undefined };
    return { ...attempted, ...cleared, state: 'delivered', note: null, arrived: 'yes', doneMs: nowMs };
  }
  const { retryAfterS, addresses = delivery.addresses } = sent;
  const isOutage = sent.concerns === 'channel';
  const retryMs =
    // A channel that is gone is disabled, and still owes the end of an alert.
    sent.isFinal === true || (sent.isGone === true && !isEnd(delivery))
      ? undefined
      : nextAttemptMs({ attempts, firstDueMs: delivery.dueMs, nowMs, retryAfterS, isOutage });
  const isAccepted = (addresses?.accepted.length ?? 0) > 0;
  return {
    ...attempted,
    state: retryMs === undefined ? 'failed' : 'waiting',
    note: sent.failure,
    retryMs,
    notBeforeMs: retryAfterS === undefined ? undefined : nowMs + retryAfterS * 1000,
    arrived: isAccepted ? 'yes' : (delivery.arrived ?? (sent.mayHaveArrived === true ? 'maybe' : undefined)),
    addresses,
    doneMs: retryMs === undefined ? nowMs : undefined,
  };
}

/** Sends it again with the same id, and with the alert's current state. */
export const repeat = (delivery: Delivery, askedMs: number, nowMs: number): Delivery => ({
  ...delivery,
  state: 'waiting',
  note: null,
  dueMs: nowMs,
  repeatedMs: askedMs,
  retryMs: undefined,
  notBeforeMs: undefined,
  addresses: undefined,
  doneMs: undefined,
});

export const isRepeat = ({ state, repeatedMs }: Delivery): boolean => state === 'waiting' && repeatedMs !== undefined;

/** The recipient needs this message no more. */
export const isSettled = (delivery: Delivery): boolean =>
  delivery.state === 'delivered' || delivery.isCovered === true || isRepeat(delivery);

export const isEnd = ({ kind }: Pick<Delivery, 'kind'>): boolean => kind === 'cleared' || kind === 'cancelled';

/** A state message, as opposed to a request for an acknowledgement. */
export const isNews = ({ purpose }: Pick<Delivery, 'purpose'>): boolean => purpose === 'alert' || purpose === 'summary';

export const destinationOf = ({ channel, recipient }: Pick<Delivery, 'channel' | 'recipient'>): string =>
  `${channel}|${recipient}`;
