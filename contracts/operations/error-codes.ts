/**
 * Error codes of all operations and their HTTP status, shared by the API and the CLI. Codes that devices also receive
 * mean the same as in contracts/protocol/problem.ts.
 */
export const OPERATION_ERROR_STATUS = {
  /** The account's role or zones do not permit the operation. */
  forbidden: 403,
  /** The resource does not exist or is outside the caller's zones. The two cases are indistinguishable on purpose. */
  'not-found': 404,
  /** An input field is invalid; see `errors`. */
  'schema-invalid': 422,
  /** The request selects more than a stated limit. */
  'payload-too-large': 413,
  'rule-exists': 409,
  /** A process of an older release still runs, and would misread the change. */
  'upgrade-unfinished': 409,
  /** A setting of the installation takes precedence over this change. */
  'decided-by-setting': 409,
  /** A rule refers to the zone. */
  'zone-in-use': 409,
  /** The resource changed since the caller read it. */
  'version-mismatch': 412,
  /** The key was used with a different request, or that request is still in progress. */
  'idempotency-key-used': 409,
  'device-exists': 409,
  /** A retired device's id and keys cannot be reused. */
  'device-retired': 409,
  /** The id is free once the erasure has finished. */
  'device-erasing': 409,
  /** Others rely on the device's records, so it cannot be erased. */
  'device-has-records': 409,
  /** The key is not a P-256 point, or its key id is invalid. */
  'key-invalid': 422,
  /** The device has already used this key id, or some device has already used this key. */
  'key-exists': 409,
  'too-many-keys': 409,
  /** Blocking such a wide network needs explicit confirmation. */
  'network-too-wide': 409,
  'alert-over': 409,
  'metric-unknown': 404,
  /** The export would be empty: its readings are past their retention period. */
  'readings-deleted': 410,
  /** The export would be empty: the readings of a recent earthquake are not stored yet. */
  'readings-pending': 409,
  /** The export would be empty for another reason. */
  'nothing-to-export': 404,
  'unit-unchanged': 409,
  'too-many-metrics': 409,
  'too-many-voids': 409,
  unauthorized: 401,
  /** The password was correct; complete the sign-in with `challenge` and a two-factor code. */
  'second-factor-needed': 401,
  'code-wrong': 401,
  /** This installation requires admins to enable two-factor authentication first. */
  'second-factor-missing': 403,
  /** An admin without a password connects from another machine. */
  'password-missing': 503,
  /** A required data store is down. */
  'temporary-reduced-capacity': 503,
  /** The change affects how the account signs in, and the session is too old to authorize it. */
  'reauthentication-needed': 403,
  /** The identity at the provider is linked to another account. */
  'identity-in-use': 409,
  'no-provider': 409,
  'provider-unavailable': 502,
  /** Unlinking would leave the account without a password or an identity. */
  'last-sign-in-method': 409,
  /** A superseded refresh token was reused, which indicates theft. */
  'session-stolen': 401,
  /** Rate limit exceeded; retry after `retry_after_s`. */
  'quota-exceeded': 429,
  /** The client is blocked, automatically or by an operator. */
  blocked: 403,
  /** The operation is already in progress and can no longer be stopped. */
  'too-late': 409,
  'account-exists': 409,
  'account-disabled': 409,
  /** The change would leave no global admin. */
  'last-admin': 409,
  /** The account has no email address, or there is no email channel. */
  'no-mail': 409,
  'channel-exists': 409,
  /** A notification route refers to the channel. */
  'channel-used': 409,
  'channel-disabled': 409,
  'route-exists': 409,
  'gateway-exists': 409,
  'gateway-revoked': 409,
  'too-many-sensors': 409,
  'firmware-exists': 409,
  'firmware-in-use': 409,
  /** The rollout would skip all of its devices. */
  'nothing-to-roll-out': 409,
  'rollout-over': 409,
  'place-exists': 409,
  'too-many-places': 409,
  'too-many-subscribers': 409,
  'push-service-unknown': 422,
  /** The drill would start at night and `at_night` is not set. */
  'drill-at-night': 409,
  'drill-over': 409,
  'drill-running': 409,
  /** A public drill cannot start during a real earthquake. */
  'earthquake-active': 409,
  /** The delivery is still pending. */
  'delivery-waits': 409,
} as const satisfies Readonly<Record<string, number>>;

export type OperationErrorCode = keyof typeof OPERATION_ERROR_STATUS;
