/** The stable error codes of ingest, used in responses, metric labels and logs. Listed in order of precedence. */
const PROBLEMS = {
  /** Repeated headers, a query string or an invalid Content-Length. */
  'malformed-request': { status: 400, title: 'Malformed request' },
  'not-found': { status: 404, title: 'No such resource' },
  'method-not-allowed': { status: 405, title: 'Method not allowed' },
  'request-timeout': { status: 408, title: 'The request did not arrive in time' },
  'headers-too-large': { status: 431, title: 'Header fields too large' },
  /** More than 262,144 bytes of content. */
  'payload-too-large': { status: 413, title: 'Payload too large' },
  'unsupported-media-type': { status: 415, title: 'Unsupported media type' },
  /** Unknown or wrong API key, or unknown device. One code for all, to prevent enumeration. */
  unauthorized: { status: 401, title: 'Unauthorized' },
  /** The enrolment token is unknown, used, expired or for another device. One code for all, to prevent enumeration. */
  'enrolment-token-invalid': { status: 401, title: 'Enrolment token invalid' },
  /**
   * An operator blocked the network, or too many failures came from the address or from this device at this address.
   */
  blocked: { status: 403, title: 'Blocked' },
  'device-disabled': { status: 403, title: 'Device disabled' },
  'key-not-yet-valid': { status: 403, title: 'Device key not yet valid' },
  'key-expired': { status: 403, title: 'Device key expired' },
  'key-revoked': { status: 403, title: 'Device key revoked' },
  /** `created` lies outside the freshness window, or `expires` has passed. */
  'timestamp-skew': { status: 403, title: 'Timestamp outside the accepted window' },
  /** A per-device, per-address or overall rate limit was exceeded; `violated-policies` names it. */
  'quota-exceeded': { status: 429, title: 'Quota exceeded' },
  /** The digest, covered components, key or signature failed verification. */
  'signature-invalid': { status: 401, title: 'Signature invalid' },
  'malformed-body': { status: 400, title: 'Malformed body' },
  /** The content parses but is not a valid pack; `errors` gives the locations. */
  'schema-invalid': { status: 422, title: 'Schema invalid' },
  /** The submitted public key is not an uncompressed P-256 point. */
  'key-invalid': { status: 422, title: 'Public key invalid' },
  /** The device is already enrolled. Enrolling again must not move it or replace its key. */
  'device-exists': { status: 409, title: 'Device exists' },
  /** This device has used the key id, or any device has used the public key. Neither can be reused. */
  'key-exists': { status: 409, title: 'Key exists' },
  /** The device has two keys that are or will be active: one has to expire or be revoked first. */
  'too-many-keys': { status: 409, title: 'Too many keys' },
  /** The nonce was already accepted. A device that missed the 202 treats the pack as delivered. */
  'replay-detected': { status: 409, title: 'Replay detected' },
  /** The nonce is below the replay window, or the envelope predates the log. Not stored: the device must sign again. */
  'nonce-too-old': { status: 409, title: 'Nonce too old' },
  /** The service is overloaded or cannot write the log; the device should retry. */
  'temporary-reduced-capacity': { status: 503, title: 'Temporarily reduced capacity' },
} as const satisfies Record<string, { status: number; title: string }>;

export type ProblemCode = keyof typeof PROBLEMS;

/** Codes whose `type` is registered by IANA; the others use our own namespace. */
const IANA_TYPES: Partial<Record<ProblemCode, string>> = {
  'quota-exceeded': 'https://iana.org/assignments/http-problem-types#quota-exceeded',
  'temporary-reduced-capacity': 'https://iana.org/assignments/http-problem-types#temporary-reduced-capacity',
};

/** Problem details (RFC 9457). */
export interface ProblemDetails {
  readonly type: string;
  readonly title: string;
  readonly status: number;
  readonly code: ProblemCode;
  readonly detail?: string;
  readonly [extension: string]: unknown;
}

export interface ProblemExtensions {
  readonly detail?: string;
  readonly [extension: string]: unknown;
}

export const PROBLEM_CODES: readonly ProblemCode[] = Object.keys(PROBLEMS) as ProblemCode[];

export function createProblemDetails(code: ProblemCode, extras: ProblemExtensions = {}): ProblemDetails {
  const { status, title } = PROBLEMS[code];
  return { type: IANA_TYPES[code] ?? `urn:telltale:problem:${code}`, title, status, code, ...extras };
}
