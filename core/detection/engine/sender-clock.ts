/** The clock reading in a device's newest envelope. */
export interface SenderClock {
  /** Prefix of the signing key's thumbprint, long enough to tell a device's keys apart. */
  readonly key: string;
  readonly nonce: number;
  /** Signing time, Unix microseconds by the device's clock. */
  readonly createdUs: number;
}

/**
 * Detects a clock that was set back: a key's nonces only increase, so a higher nonce with an earlier `created` proves
 * it.
 */
export function trackSenderClock(
  before: SenderClock | undefined,
  envelope: SenderClock,
): { readonly clock: SenderClock; readonly wasSetBack: boolean } {
  if (before === undefined || before.key !== envelope.key) return { clock: envelope, wasSetBack: false };
  if (envelope.nonce <= before.nonce) return { clock: before, wasSetBack: false };
  return { clock: envelope, wasSetBack: envelope.createdUs < before.createdUs };
}
