/**
 * Why something that an operator asks for is not done, with its HTTP status: a closed set, the same by every way. Codes that
 * devices know too mean the same as in contracts/protocol/problem.ts.
 */
export const OPERATOR_REFUSALS = {
  /** The account's role does not allow it, or it would reach beyond the account's zones. */
  forbidden: 403,
  /** There is none, or nobody with these zones may see it: one answer for both. */
  'not-found': 404,
  /** A member of the input is not what it should be; `errors` says which and why. */
  'schema-invalid': 422,
  'rule-exists': 409,
  /** Rules name it. */
  'zone-in-use': 409,
  /** Somebody else has changed it since it was read: read it again. */
  'version-mismatch': 412,
  /** With another request, or with one that is still being done. */
  'idempotency-key-used': 409,
  'device-exists': 409,
  /** Out of service for good: its id and its keys are not given out again. */
  'device-retired': 409,
  /** No point on P-256, or no name for a key. */
  'key-invalid': 422,
  /** The key id has been used by this device, or the key by any device. */
  'key-exists': 409,
  'too-many-keys': 409,
  /** A mistake more often than not: it has to be said that it is meant. */
  'network-too-wide': 409,
  /** It has ended, or was taken back. */
  'alert-over': 409,
  /** The device has none of that name. */
  'metric-unknown': 404,
  /** The metric has the unit already. */
  'unit-unchanged': 409,
  /** The device has as many metrics as it may have. */
  'too-many-metrics': 409,
  /** Nobody has signed in, or not with this. */
  unauthorized: 401,
  /** The password was right; `challenge` and a code of the second factor sign in. */
  'second-factor-needed': 401,
  'code-wrong': 401,
  /** An admin without one may not do this here. */
  'second-factor-missing': 403,
  /** An admin without one comes from another machine. */
  'password-missing': 503,
  /** A store that the answer depends on is down. */
  'temporary-reduced-capacity': 503,
  /** The change affects how the account signs in, and the session is too old to authorize it. */
  'reauthentication-needed': 403,
  /** The identity at the provider is linked to another account. */
  'identity-in-use': 409,
  /** Single sign-on is not configured. */
  'no-provider': 409,
  'provider-unavailable': 502,
  /** Unlinking would leave the account without a password or an identity. */
  'last-sign-in-method': 409,
  /** An old refresh token came again: somebody else has it. */
  'session-stolen': 401,
  /** Too often; `retry_after_s` says when again. */
  'quota-exceeded': 429,
  /** Whoever asks is refused for a time, or operators refuse all that comes from there. */
  blocked: 403,
  /** It is being done, and goes to its end. */
  'too-late': 409,
  /** Of this handle or e-mail address. */
  'account-exists': 409,
  'account-disabled': 409,
  /** Nobody would be left who may do everything. */
  'last-admin': 409,
  /** Somebody has no address, or nothing sends mails. */
  'no-mail': 409,
  'channel-exists': 409,
  /** Routes name it. */
  'channel-used': 409,
  'channel-disabled': 409,
  'route-exists': 409,
  'place-exists': 409,
  'too-many-places': 409,
  /** People sleep, and nobody has said that they may be woken. */
  'drill-at-night': 409,
  'drill-over': 409,
  /** It has not been told yet. */
  'delivery-waits': 409,
} as const satisfies Readonly<Record<string, number>>;

export type OperatorRefusalCode = keyof typeof OPERATOR_REFUSALS;
