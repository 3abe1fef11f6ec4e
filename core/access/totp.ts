import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';

/**
 * Time-based one-time passwords (RFC 6238) with the parameters that all authenticator apps support: SHA-1, 30 s, six
 * digits.
 */

const STEP_MS = 30_000;
const DIGITS = 6;
/** Tolerance for clock drift and slow typing. */
const MAX_DRIFT_STEPS = 1;
const BASE32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

export const totpStepAt = (nowMs: number): number => Math.floor(nowMs / STEP_MS);

export function totpCode(secret: Uint8Array, step: number): string {
  const counter = new Uint8Array(8);
  new DataView(counter.buffer).setBigUint64(0, BigInt(step));
  const digest = hmac(sha1, secret, counter);
  const offset = (digest.at(-1) ?? 0) & 0xf;
  const number = new DataView(digest.buffer, digest.byteOffset).getUint32(offset) & 0x7fff_ffff;
  return String(number % 10 ** DIGITS).padStart(DIGITS, '0');
}

/**
 * Returns the time step that the code matches. Undefined if it is wrong, outside the tolerance, or not newer than
 * `usedStep`.
 */
export function verifyTotpCode(
  secret: Uint8Array,
  code: string,
  { nowMs, usedStep }: { readonly nowMs: number; readonly usedStep: number | null },
): number | undefined {
  const now = totpStepAt(nowMs);
  for (let step = now - MAX_DRIFT_STEPS; step <= now + MAX_DRIFT_STEPS; step += 1) {
    if ((usedStep === null || step > usedStep) && totpCode(secret, step) === code) return step;
  }
  return undefined;
}

/** Base32 (RFC 4648) without padding, for manual entry. */
export function toBase32(bytes: Uint8Array): string {
  const bits = Array.from(bytes, (byte) => byte.toString(2).padStart(8, '0')).join('');
  return (bits.match(/.{1,5}/g) ?? []).map((part) => BASE32.charAt(parseInt(part.padEnd(5, '0'), 2))).join('');
}

/** Builds the URI that authenticator apps scan as a QR code. */
export function otpauthUri(
  secret: Uint8Array,
  { issuer, account }: { readonly issuer: string; readonly account: string },
): string {
  const label = `${encodeURIComponent(issuer)}:${encodeURIComponent(account)}`;
  return `otpauth://totp/${label}?secret=${toBase32(secret)}&issuer=${encodeURIComponent(issuer)}`;
}
