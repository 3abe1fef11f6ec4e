import type { CapStatus, Severity, TransitionKind } from '../alerts/alert.ts';
import { nextRetryAtMs } from './retries.ts';

/** Why a notification is sent. `missed`: the alert ended before this recipient was notified of its start. */
export type NotificationReason =
  | 'raised'
  | 'worsened'
  | 'updated'
  | 'escalation'
  | 'reminder'
  | 'resolved'
  | 'cancelled'
  | 'missed';

/** One notification about one alert to one destination. Times are Unix milliseconds. */
export interface Delivery {
  readonly id: string;
  readonly alert: string;
  /** Route id; null for a public subscriber. */
  readonly route: string | null;
  readonly channel: string;
  readonly recipient: string;
  readonly purpose: 'alert' | 'summary' | 'escalation' | 'reminder';
  /**
   * The alert version that caused the delivery. For an escalation or reminder, the version since which the alert is
   * unacknowledged.
   */
  readonly version: number;
  /** Zero-based count of the recipient's escalations, or reminders, since `version`. */
  readonly step: number;
  readonly kind: TransitionKind;
  readonly severity: Severity;
  readonly status: CapStatus;
  readonly reason: NotificationReason;
  /** For an earthquake: the intensity class announced for the recipient's location. */
  readonly intensity?: number | undefined;
  /** For a person without zones: the highest intensity class announced so far for each named place, by place id. */
  readonly placeIntensities?: Readonly<Record<string, number>> | undefined;
  readonly fallbacks: readonly string[];
  /** If this is a fallback: id of the delivery on the preferred channel. */
  readonly insteadOf: string | null;
  readonly state: 'waiting' | 'delivered' | 'failed' | 'skipped';
  /** The last error, or the reason for skipping the delivery. */
  readonly note: string | null;
  readonly dueMs: number;
  /** When the notification was due, if it was planned later: after an outage, or as a fallback. Delays count from here. */
  readonly firstDueMs?: number | undefined;
  readonly attempts: number;
  readonly lastAttempt?: { readonly atMs: number; readonly tookMs: number } | undefined;
  readonly retryMs?: number | undefined;
  /** When the receiver's `Retry-After` ends. Also delays newer deliveries to that destination. */
  readonly notBeforeMs?: number | undefined;
  readonly inFlightSinceMs?: number | undefined;
  /** The newest version of the alert that an attempt has carried. */
  readonly sentVersion?: number | undefined;
  /** `yes` once any address has accepted the notification; `maybe` after an attempt with an unknown outcome. */
  readonly arrived?: 'yes' | 'maybe' | undefined;
  /** True if skipped because a fallback channel delivered the notification. */
  readonly isCovered?: boolean | undefined;
  /** For a destination with several addresses: those that need no further attempt. */
  readonly addresses?: SendResultsByAddress | undefined;
  /** Id of the summary that includes this delivery. */
  readonly groupId?: string | undefined;
  /** For a message about a group: the id of the outage or recurrence. The alert only carries it. */
  readonly cause?: string | undefined;
  /** The id of a group whose message has covered this one. It stays if the alert is later sent by itself. */
  readonly coveredBy?: string | undefined;
  /** When an operator last requested a resend. */
  readonly repeatedMs?: number | undefined;
  readonly doneMs?: number | undefined;
}

/** Per-address results. Keys are opaque, so that the log contains no addresses. */
export interface SendResultsByAddress {
  readonly accepted: readonly string[];
  /** Reasons for permanent rejection, by address key. */
  readonly refused: Readonly<Record<string, string>>;
}

export type SendResult = { readonly ok: true } | ({ readonly ok: false } & SendFailure);

export interface SendFailure {
  /** Error text shown to operators, without a full stop. Never contains a secret. */
  readonly failure: string;
  /** Scope of the failure: the whole `channel`, or only this `recipient`. */
  readonly concerns: 'channel' | 'recipient';
  /** True for a permanent failure, which is not retried. */
  readonly isFinal?: boolean;
  /** True if the receiver no longer exists, as after a 410 response, which disables the channel. */
  readonly isGone?: boolean;
  /** True if connecting or authenticating failed, so a successful connection check proves recovery. */
  readonly isAtConnect?: boolean;
  /** True if the request was sent but no response arrived. */
  readonly mayHaveArrived?: boolean;
  readonly retryAfterS?: number;
  /** Per-address results, including those of earlier attempts. */
  readonly addresses?: SendResultsByAddress;
}

export const markDeliveryInFlight = (delivery: Delivery, version: number, nowMs: number): Delivery => ({
  ...delivery,
  inFlightSinceMs: nowMs,
  sentVersion: version,
});

/** Resets an attempt that has no result because it never started or its process died. Does not count as a retry. */
export const resetInFlightDelivery = (delivery: Delivery, wasStarted: boolean): Delivery => ({
  ...delivery,
  inFlightSinceMs: undefined,
  arrived: delivery.arrived ?? (wasStarted ? 'maybe' : undefined),
});

export function applySendResult(delivery: Delivery, sent: SendResult, tookMs: number, nowMs: number): Delivery {
  const attempts = delivery.attempts + 1;
  const attempted = { ...delivery, attempts, lastAttempt: { atMs: nowMs, tookMs }, inFlightSinceMs: undefined };
  if (sent.ok) {
    const cleared = { retryMs: undefined, notBeforeMs: undefined, addresses: undefined };
    return { ...attempted, ...cleared, state: 'delivered', note: null, arrived: 'yes', doneMs: nowMs };
  }
  const { retryAfterS, addresses = delivery.addresses } = sent;
  const isOutage = sent.concerns === 'channel';
  const retryMs =
    // After a 410 the channel is disabled, but an alert's end stays queued until it is enabled again.
    sent.isFinal === true || (sent.isGone === true && !isAlertEndNotification(delivery))
      ? undefined
      : nextRetryAtMs({ attempts, firstDueMs: delivery.dueMs, nowMs, retryAfterS, isOutage });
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

/** Requeues a delivery with the same id. It is sent with the alert's current state. */
export const requeueDelivery = (delivery: Delivery, requestedMs: number, nowMs: number): Delivery => ({
  ...delivery,
  state: 'waiting',
  note: null,
  dueMs: nowMs,
  firstDueMs: undefined,
  repeatedMs: requestedMs,
  retryMs: undefined,
  notBeforeMs: undefined,
  addresses: undefined,
  doneMs: undefined,
});

export const firstDueMsOf = ({ dueMs, firstDueMs = dueMs }: Delivery): number => Math.min(dueMs, firstDueMs);

export const isResend = ({ state, repeatedMs }: Delivery): boolean => state === 'waiting' && repeatedMs !== undefined;

/** Whether the delivery needs no further planning: it was delivered, covered by a fallback, or is being resent. */
export const isDeliverySettled = (delivery: Delivery): boolean =>
  delivery.state === 'delivered' || delivery.isCovered === true || isResend(delivery);

export const isAlertEndNotification = ({ kind }: Pick<Delivery, 'kind'>): boolean =>
  kind === 'cleared' || kind === 'cancelled';

/** Whether the delivery reports the alert's state, as opposed to an escalation or reminder. */
export const isStateUpdate = ({ purpose }: Pick<Delivery, 'purpose'>): boolean =>
  purpose === 'alert' || purpose === 'summary';

/** Identifies the sequence of messages that one route sends to one recipient, about an alert or about its group. */
export const deliveryTrackKey = ({
  alert,
  route,
  recipient,
  cause = '',
}: Pick<Delivery, 'alert' | 'route' | 'recipient' | 'cause'>): string => `${alert}|${route}|${recipient}|${cause}`;

export const deliveryDestinationKey = ({ channel, recipient }: Pick<Delivery, 'channel' | 'recipient'>): string =>
  `${channel}|${recipient}`;
