import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { deviceIdSchema, deviceKeyIdSchema } from '../protocol/enrolment.ts';
import type { ProblemCode } from '../protocol/problem.ts';

/**
 * Enrolment and key rotation requests that ingest has authenticated and queues for the worker, and their outcomes.
 * Times are Unix milliseconds.
 */
export const REGISTRY_REQUEST_FIELD = 'request';

const newKeySchema = z.object({
  id: deviceKeyIdSchema,
  /** Uncompressed SEC 1 point, 65 bytes, base64url. */
  public_key: z.string().regex(/^[A-Za-z0-9_-]{87}$/),
  /** JWK thumbprint (RFC 7638). */
  thumbprint: z.string().regex(/^[A-Za-z0-9_-]{43}$/),
});

const sha256Schema = z.string().regex(/^[A-Za-z0-9_-]{43}$/);

const common = {
  /** 128 random bits. Knowing the id authorises polling the request's status. */
  id: z.string().regex(/^[A-Za-z0-9_-]{22}$/),
  received_ms: z.int(),
  device: deviceIdSchema,
};

const enrolmentSchema = z.object({
  kind: z.literal('enrolment'),
  ...common,
  /** SHA-256 of the token's text, base64url. */
  token: sha256Schema,
  key: newKeySchema,
  /** Only the hash is stored: ingest discards the API key as soon as it has replied. */
  api_key: z.object({
    id: z.string().regex(/^[A-Za-z0-9]{12}$/),
    hash: sha256Schema,
    /** Password hash in Mosquitto's format. */
    broker_hash: z
      .string()
      .regex(/^\$7\$[0-9]+\$[A-Za-z0-9+/=]+\$[A-Za-z0-9+/=]+$/)
      .optional(),
  }),
});
export type QueuedEnrolment = z.output<typeof enrolmentSchema>;

const keySchema = z.object({
  kind: z.literal('key'),
  ...common,
  /** Id of the existing key that signed the request. */
  signed_by: deviceKeyIdSchema,
  key: newKeySchema,
  not_before_ms: z.int().nullable(),
  not_after_ms: z.int().nullable(),
});
export type QueuedKeyRotation = z.output<typeof keySchema>;

const registryRequestSchema = z.discriminatedUnion('kind', [enrolmentSchema, keySchema]);
export type RegistryRequest = z.output<typeof registryRequestSchema>;
export type RegistryRequestKind = RegistryRequest['kind'];

/** Error codes that only the database transaction can decide. */
export const REGISTRY_REJECTION_CODES = [
  'enrolment-token-invalid',
  'device-disabled',
  'key-revoked',
  'device-exists',
  'key-exists',
  'too-many-keys',
] as const satisfies readonly ProblemCode[];
export type RegistryRejectionCode = (typeof REGISTRY_REJECTION_CODES)[number];

const requestOutcomeSchema = z.discriminatedUnion('state', [
  /** Every service has the change once the projection has reached `version`. */
  z.object({ state: z.literal('done'), version: z.string().regex(/^[0-9]+$/) }),
  z.object({ state: z.literal('refused'), code: z.enum(REGISTRY_REJECTION_CODES) }),
]);
export type RegistryRequestOutcome = z.output<typeof requestOutcomeSchema>;

const requestStateSchema = z.object({
  kind: z.enum(['enrolment', 'key']),
  device: deviceIdSchema,
  key: deviceKeyIdSchema,
  /** Null while the request is pending. */
  outcome: requestOutcomeSchema.nullable(),
});
export type RegistryRequestStatus = z.output<typeof requestStateSchema>;

export const encodeRegistryRequest = (request: RegistryRequest): string => JSON.stringify(request);
export const encodeRegistryRequestStatus = (state: RegistryRequestStatus): string => JSON.stringify(state);

/** Returns undefined for invalid JSON or an invalid request. */
export function parseRegistryRequest(json: string): RegistryRequest | undefined {
  return parseJsonWithSchema(registryRequestSchema, json);
}

/** Returns undefined for invalid JSON or an invalid state. */
export function parseRegistryRequestStatus(json: string): RegistryRequestStatus | undefined {
  return parseJsonWithSchema(requestStateSchema, json);
}

export function parseRegistryRequestOutcome(value: unknown): RegistryRequestOutcome {
  return requestOutcomeSchema.parse(value);
}

export function registryRequestStatusOf(
  request: RegistryRequest,
  outcome: RegistryRequestOutcome | null,
): RegistryRequestStatus {
  return { kind: request.kind, device: request.device, key: request.key.id, outcome };
}

export const REGISTRY_REQUEST_STATUS_TTL_S = 86_400;
