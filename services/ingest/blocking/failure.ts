import type { ProblemCode } from '../../../contracts/protocol/problem.ts';
import type { SecurityEventKind } from '../../../contracts/redis/security-event.ts';

/** Kinds of rejection that count towards blocking the sender. */
export type AuthFailureKind = Extract<
  SecurityEventKind,
  'api-key-unknown' | 'bad-signature' | 'malformed-envelope' | 'replay' | 'key-revoked'
>;

/**
 * Score per failure. Replays score little, because a device that lost its responses may resend a thousand accepted
 * packs in a row. A revoked key scores nothing: rejecting it is cheap, and the device must get through with its next
 * key.
 */
export const AUTH_FAILURE_POINTS: Readonly<Record<AuthFailureKind, number>> = {
  'api-key-unknown': 1,
  'bad-signature': 1,
  'malformed-envelope': 1,
  replay: 0.02,
  'key-revoked': 0,
};

/** Classifies the rejection of a message whose claim could not be parsed. */
export function classifyParseFailure(code: ProblemCode): AuthFailureKind | undefined {
  if (code === 'malformed-body') return 'malformed-envelope';
  return code === 'signature-invalid' ? 'bad-signature' : undefined;
}

/**
 * Classifies a rejection at or after signature verification. A malformed pack with a valid signature is a device bug,
 * not an attack.
 */
export function classifyVerificationFailure(code: ProblemCode): AuthFailureKind | undefined {
  if (code === 'signature-invalid') return 'bad-signature';
  return code === 'replay-detected' ? 'replay' : undefined;
}

export interface AuthFailure {
  readonly kind: AuthFailureKind;
  readonly code: ProblemCode;
  /** Client address; undefined if the transport hides it (MQTT). */
  readonly source: string | undefined;
  /** Device id, or `@` plus the key id for an invalid API key; undefined if neither could be parsed. */
  readonly claimant: string | undefined;
}
