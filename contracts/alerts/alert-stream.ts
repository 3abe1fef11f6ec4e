import { z } from 'zod';
import { alertFiltersSchema, DEFAULT_ALERT_FILTERS } from '../../core/alerts/alert-filter.ts';
import { transitionSchema } from './alert-transition.ts';
import { parseCursor } from './cursor.ts';

/**
 * WebSocket subprotocol of `/ws/alerts`, whose JSON messages are documented in docs/asyncapi.json. Clients must ignore
 * unknown fields: new ones are added without a version change.
 */
export const ALERT_STREAM_SUBPROTOCOL = 'telltale.v1';
/** Prefix of a token passed as a WebSocket subprotocol, the only handshake header that a browser can set. */
export const BEARER_SUBPROTOCOL_PREFIX = 'bearer.';

const cursor = z
  .string()
  .refine((text) => parseCursor(text) !== undefined, 'must be a cursor, such as 1795250000000-0');
/** Identifies one incarnation of the stream. Cursors are only comparable within an epoch. */
const epoch = z.string().regex(/^[A-Za-z0-9_-]{1,64}$/, 'must be an epoch');
const streamPosition = z.object({ epoch, cursor });
/** The position up to which a client has received the alert stream. */
export type StreamPosition = z.infer<typeof streamPosition>;

const MAX_TOKEN_LENGTH = 8192;

export const streamClientMessageSchema = z.discriminatedUnion('type', [
  /** Also used on an authenticated socket, to replace the token before it expires. */
  z.strictObject({ type: z.literal('authenticate'), token: z.string().min(1).max(MAX_TOKEN_LENGTH) }),
  /** Replaces all filters. With `resume`, missed transitions are replayed first. */
  z.strictObject({
    type: z.literal('subscribe'),
    filters: alertFiltersSchema.default([...DEFAULT_ALERT_FILTERS]),
    resume: streamPosition.optional(),
  }),
  z.strictObject({ type: z.literal('resume'), ...streamPosition.shape }),
]);
export type StreamClientMessage = z.infer<typeof streamClientMessageSchema>;

export const STREAM_CLIENT_MESSAGE_TYPES: readonly string[] = ['authenticate', 'subscribe', 'resume'];

/** One transition. `filter` is set when the alert starts or stops matching the client's filters. */
export const alertMessageSchema = transitionSchema.extend({
  type: z.literal('alert'),
  epoch,
  cursor,
  filter: z.enum(['enter', 'leave']).optional(),
});
export type AlertMessage = z.infer<typeof alertMessageSchema>;

export const streamGapReasonSchema = z.enum([
  /** Entries after the cursor have been trimmed from the stream. */
  'too-old',
  /** The cursor is ahead of the stream's last entry. */
  'beyond-end',
  /** The cursor belongs to a different epoch. */
  'other-epoch',
  /** The stream lost some or all of its entries while the client was connected. */
  'log-lost',
]);
export type StreamGapReason = z.infer<typeof streamGapReasonSchema>;

export const streamErrorCodeSchema = z.enum([
  'invalid-message',
  'unknown-type',
  'not-text',
  'not-json',
  'message-too-large',
  'too-many-messages',
  'unauthorized',
  'token-expired',
  'too-many-connections',
  'internal-error',
]);
export type StreamErrorCode = z.infer<typeof streamErrorCodeSchema>;

/** Explains to a client without a token that its filters ask for more than the public view, and how to get a token. */
const notice = z.string().optional();

export const streamServerMessageSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('hello'),
    ...streamPosition.shape,
    /** Heartbeat interval in seconds. After two intervals without a message, a client should reconnect. */
    heartbeat_s: z.number().positive(),
    /** Reconnect backoff: wait a random time below `min_ms`, doubling the bound after each failure up to `max_ms`. */
    reconnect: z.object({ min_ms: z.number().nonnegative(), max_ms: z.number().positive() }),
    /** Whether the client must authenticate before subscribing. */
    token_required: z.boolean(),
    /** The server's time in Unix microseconds, for clients whose clock is wrong. */
    time_us: z.number().optional(),
  }),
  z.object({
    type: z.literal('authenticated'),
    account: z.string(),
    expires_at: z.iso.datetime(),
    /** Seconds until the token expires, for clients whose clock is wrong. */
    expires_in_s: z.number(),
  }),
  /** Confirms the filters. Alerts after this cursor follow. */
  z.object({ type: z.literal('subscribed'), ...streamPosition.shape, notice }),
  /** The replay is complete; further alerts arrive in real time. */
  z.object({ type: z.literal('live'), ...streamPosition.shape }),
  alertMessageSchema,
  /** Transitions were possibly missed. Alerts continue after this cursor; refetch `/v1/alerts/active`. */
  z.object({ type: z.literal('gap'), reason: streamGapReasonSchema, ...streamPosition.shape }),
  z.object({
    type: z.literal('heartbeat'),
    ...streamPosition.shape,
    /** False while the server is disconnected from the alert stream. */
    live: z.boolean(),
  }),
  /** Only with `?pulse=true`: sent after `hello`, once a second, and when `current` changes. */
  z.object({
    type: z.literal('pulse'),
    /** False if the server has not read the alert stream for 1.5 s, so that another server may be ahead. */
    current: z.boolean(),
  }),
  /** The server is about to close this connection. */
  z.object({ type: z.literal('reconnect'), after_ms: z.number().nonnegative() }),
  z.object({ type: z.literal('error'), code: streamErrorCodeSchema, detail: z.string() }),
]);
export type StreamServerMessage = z.infer<typeof streamServerMessageSchema>;

/** Response of `GET /v1/alerts/active`. */
export const activeAlertsSchema = z.object({ ...streamPosition.shape, alerts: z.array(transitionSchema), notice });

export const webSocketCloseCodes = {
  invalidPayload: 1007,
  policyViolation: 1008,
  tooBig: 1009,
  internalError: 1011,
  serviceRestart: 1012,
  tryAgainLater: 1013,
} as const;
