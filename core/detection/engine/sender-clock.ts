/** What the newest envelope of a device says of the clock that stamped it. */
export interface SenderClock {
  /** Enough of the thumbprint of the key that signed to tell it from another one. */
  readonly key: string;
  readonly nonce: number;
  /** Unix microseconds, by the device's clock. */
  readonly createdUs: number;
}

/** Nonces of a key only grow with time: when one does and `created` falls, the clock was set back. */
export function followClock(
  before: SenderClock | undefined,
  envelope: SenderClock,
): { readonly clock: SenderClock; readonly wasSetBack: boolean } {
  if (before === undefined || before.key !== envelope.key) return { clock: envelope, wasSetBack: false };
  if (envelope.nonce <= before.nonce) return { clock: before, wasSetBack: false };
  return { clock: envelope, wasSetBack: envelope.createdUs < before.createdUs };
}
