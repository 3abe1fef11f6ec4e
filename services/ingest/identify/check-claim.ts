import { explainTimeUnitError } from '../../../core/telemetry/senml/errors/time-unit.ts';
import type { ClaimedKeyAndTime } from '../../../contracts/protocol/unverified-envelope.ts';
import type { DeviceKeyRecord, DeviceRecord } from '../../../contracts/redis/registry.ts';
import { rejectedOutcome, type RejectedOutcome } from '../outcome.ts';

export interface FreshnessWindow {
  readonly lateMs: number;
  readonly earlyMs: number;
  /** Replaces `lateMs` for envelopes that a gateway may have buffered (JWS, COSE). */
  readonly holdMs: number;
}

export interface EnvelopeArrival {
  readonly receivedMs: number;
  readonly mayBeHeld: boolean;
}

/** Returns the device's key that the claim names, or undefined. The signature check reports a missing key later. */
export function findClaimedDeviceKey(
  device: DeviceRecord,
  { keyName }: ClaimedKeyAndTime,
): DeviceKeyRecord | undefined {
  return keyName?.deviceId === device.id ? device.keys.get(keyName.keyId) : undefined;
}

/** Runs the checks that need no cryptography: key validity and timestamp freshness. */
export function checkKeyAndFreshness(
  device: DeviceRecord,
  origin: ClaimedKeyAndTime,
  arrival: EnvelopeArrival,
  freshness: FreshnessWindow,
): RejectedOutcome | undefined {
  const key = findClaimedDeviceKey(device, origin);
  return (
    (key === undefined ? undefined : checkKeyValidity(key, arrival.receivedMs)) ??
    checkFreshness(origin, arrival, freshness)
  );
}

function checkKeyValidity(key: DeviceKeyRecord, nowMs: number): RejectedOutcome | undefined {
  if (key.revoked_at_ms !== null && nowMs >= key.revoked_at_ms) return rejectedOutcome('key-revoked');
  if (key.not_before_ms !== null && nowMs < key.not_before_ms) return rejectedOutcome('key-not-yet-valid');
  if (key.not_after_ms !== null && nowMs > key.not_after_ms) return rejectedOutcome('key-expired');
  return undefined;
}

/** Returns a `timestamp-skew` rejection, or undefined if the signature time is within the freshness window. */
export function checkFreshness(
  { createdS, expiresS }: Pick<ClaimedKeyAndTime, 'createdS' | 'expiresS'>,
  arrival: EnvelopeArrival,
  freshness: FreshnessWindow,
): RejectedOutcome | undefined {
  if (createdS === undefined) return undefined;
  const nowMs = arrival.receivedMs;
  const lateMs = nowMs - createdS * 1000;
  const maxLateMs = arrival.mayBeHeld ? freshness.holdMs : freshness.lateMs;
  const expired = expiresS !== undefined && nowMs > expiresS * 1000;
  if (lateMs <= maxLateMs && -lateMs <= freshness.earlyMs && !expired) return undefined;
  return rejectedOutcome('timestamp-skew', {
    detail: expired
      ? 'the signature has expired'
      : (explainTimeUnitError(createdS) ?? 'created lies outside the accepted window; set the clock by server_time'),
    server_time: nowMs / 1000,
    max_skew_seconds: (lateMs > 0 ? maxLateMs : freshness.earlyMs) / 1000,
  });
}
