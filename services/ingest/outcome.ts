import type { ProblemCode, ProblemExtensions } from '../../contracts/protocol/problem.ts';
import type { RateLimitStatus } from '../../core/limits/rate-limit-status.ts';

interface OutcomeBase {
  /** Undefined if the outcome was decided before the rate limit check. */
  readonly rateLimit?: RateLimitStatus;
}

/** The transport-independent result of processing an envelope. */
export type IngestOutcome =
  | (OutcomeBase & {
      readonly kind: 'accepted';
      readonly readings: number;
      /** Version of the configuration that was issued to the device, if any. */
      readonly config?: number | undefined;
    })
  | (OutcomeBase & {
      readonly kind: 'rejected';
      readonly code: ProblemCode;
      readonly extras?: ProblemExtensions;
      readonly retryAfterS?: number;
      /** Set for `temporary-reduced-capacity`. */
      readonly cause?: UnavailableReason;
      /** Value of the Allow header, for `method-not-allowed`. */
      readonly allow?: string;
      /** Set if the API key is valid and the message was rejected before signature verification. */
      readonly deviceId?: string;
      /** All metrics of the rejected pack, if it could be read. For the rejection log only. */
      readonly metrics?: readonly string[];
    });

/** Successful response to an enrolment, key or status request. */
export interface RegistryResponse extends OutcomeBase {
  readonly kind: 'registered' | 'pending' | 'read';
  /** URL path at which the request's status can be polled. */
  readonly location?: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Response to a management request. Its 404 and 416 are not rejections, which would mark the device as faulty. */
export interface ManagementResponse extends OutcomeBase {
  readonly kind: 'read';
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly content: string | Uint8Array;
}

export type HttpOutcome = IngestOutcome | RegistryResponse | ManagementResponse;

export type RejectedOutcome = Extract<IngestOutcome, { kind: 'rejected' }>;

export function rejectedOutcome(code: ProblemCode, extras?: ProblemExtensions): RejectedOutcome {
  return { kind: 'rejected', code, ...(extras !== undefined && { extras }) };
}

const MIN_RETRY_AFTER_S = 1;
const RETRY_AFTER_JITTER_S = 4;

/** Error detail for each cause of `temporary-reduced-capacity`. */
const CAPACITY_DETAILS = {
  'verify-queue-full': 'the verification queue is full',
  'backlog-full': 'the storage backlog is full',
  'detection-behind': 'detection is overloaded; retry later or send less',
  'no-log': 'the log is not initialised; the worker does that when it starts',
  'log-unwritable': 'the log cannot be written',
  'registry-unprojected': 'the registry is not projected yet',
  'registry-unreadable': 'the registry cannot be read',
  'registry-changing': 'the registry keeps changing',
  'requests-full': 'the queue of registry requests is full',
  'requests-unwritable': 'the request cannot be queued',
  'requests-unreadable': 'the state of the request cannot be read',
  fault: 'internal error while processing the message',
} as const;
export type UnavailableReason = keyof typeof CAPACITY_DETAILS;
export const UNAVAILABLE_REASONS: readonly string[] = Object.keys(CAPACITY_DETAILS);

/** Builds a 503 rejection. Retry-After is jittered, so that devices rejected together do not retry together. */
export function serviceUnavailable(cause: UnavailableReason): RejectedOutcome {
  const retryAfterS = MIN_RETRY_AFTER_S + Math.floor(Math.random() * (RETRY_AFTER_JITTER_S + 1));
  const extras = { detail: CAPACITY_DETAILS[cause] };
  return { kind: 'rejected', code: 'temporary-reduced-capacity', cause, extras, retryAfterS };
}
