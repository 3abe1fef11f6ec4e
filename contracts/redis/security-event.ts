import { z } from 'zod';
import { CLIENT_ANOMALY_KINDS } from '../../core/access/client-anomalies.ts';
import { parseDeviceId } from '../../core/identity/ids.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { PROBLEM_CODES } from '../protocol/problem.ts';

/**
 * Field of a security event's stream entry. Events never contain secrets or client-supplied bytes: identifiers are
 * validated, and every other value is an enum or a number.
 */
export const SECURITY_EVENT_FIELD = 'event';

/** Approximate cap of the stream. Events that the worker has stored remain in PostgreSQL. */
export const MAX_SECURITY_EVENTS = 100_000;

export const securityEventKindSchema = z.enum([
  /** An address, or a device at one address, was blocked temporarily. */
  'source-blocked',
  /** A temporary block expired or was lifted. */
  'source-unblocked',
  /** An API key was unknown, wrong, expired or revoked. */
  'api-key-unknown',
  'bad-signature',
  'malformed-envelope',
  /** An accepted envelope was sent again. */
  'replay',
  'key-revoked',
  /** A fixed device reported a different position. */
  'position-moved',
  'operator-blocked',
  'operator-unblocked',
  /** A long-replaced refresh token was reused, so its session was revoked. */
  'session-stolen',
  /** Of visitors of the API, who are blocked for a time: core/access/client-anomalies.ts. */
  ...CLIENT_ANOMALY_KINDS,
]);
export type SecurityEventKind = z.infer<typeof securityEventKindSchema>;

/** An IPv4 address, an IPv6 address or a network. */
const addressSchema = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);

export const securityEventSchema = z.object({
  /** Assigned by the reporter, so that a redelivered event is stored once. */
  id: z.uuid(),
  /** Time of the event, or of the last one if several are aggregated. Unix milliseconds. */
  at_ms: z.int().min(0).max(8.64e15),
  kind: securityEventKindSchema,
  /** The affected device; null if unknown. */
  device: z
    .string()
    .refine((text) => parseDeviceId(text) !== undefined)
    .nullable(),
  /** Source address; null if the transport hides it (MQTT). */
  address: addressSchema.nullable(),
  /** The affected account or API token: `operator:<username>` or `token:<id>`. */
  who: z
    .string()
    .regex(/^(operator|token):[\w.-]{1,64}$/)
    .nullish(),
  /** Error code returned to the sender; null if there was no response. */
  code: z.enum(PROBLEM_CODES).nullable(),
  /** The component that reported the event. */
  actor: z.enum(['ingest', 'worker', 'operator', 'api']),
  /** Numeric details: `count` of aggregated events, `seconds`, `distance_m`. */
  detail: z.record(z.string().regex(/^[a-z][a-z0-9_]{0,31}$/), z.number()),
});
export type SecurityEvent = z.infer<typeof securityEventSchema>;

export const encodeSecurityEvent = (event: SecurityEvent): string => JSON.stringify(event);

/** Returns undefined for invalid JSON or an invalid event. */
export function parseSecurityEvent(json: string): SecurityEvent | undefined {
  return parseJsonWithSchema(securityEventSchema, json);
}
