import { timingSafeEqual } from 'node:crypto';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { SIGN_IN_METHODS, type SignInMethod } from './open-session.ts';

export interface RefreshTokenClaims {
  readonly session: string;
  readonly generation: number;
}

const REFRESH_TOKEN = /^tr_([0-9a-f-]{36})_(\d{1,9})_([A-Za-z0-9_-]{43})$/;

/**
 * Derives a refresh token from the session id, its generation and a keyed hash, so that tokens are never stored.
 * Derivation is deterministic: two tabs that refresh at once get the same token.
 */
export function makeRefreshToken(keyRing: KeyRing, { session, generation }: RefreshTokenClaims): string {
  return `tr_${session}_${generation}_${sign(keyRing, 'refresh-token', `${session}.${generation}`)}`;
}

export function verifyRefreshToken(keyRing: KeyRing, token: string): RefreshTokenClaims | undefined {
  const [, session, generation, signature] = REFRESH_TOKEN.exec(token) ?? [];
  if (session === undefined || generation === undefined || signature === undefined) return undefined;
  return constantTimeEqual(signature, sign(keyRing, 'refresh-token', `${session}.${generation}`))
    ? { session, generation: Number(generation) }
    : undefined;
}

/**
 * The secret that the console stores alongside the cookie. Pages on other ports receive the cookie, but not this
 * secret.
 */
export const makeBrowserSecret = (keyRing: KeyRing, session: string): string =>
  sign(keyRing, 'browser-secret', session);

export const isValidBrowserSecret = (keyRing: KeyRing, session: string, secret: string): boolean =>
  constantTimeEqual(secret, makeBrowserSecret(keyRing, session));

/** A sign-in that has passed the first factor and awaits the two-factor code. */
export interface PendingSignIn {
  readonly account: string;
  readonly by: SignInMethod;
}

const CHALLENGE = /^tc_([0-9a-f-]{36})_([a-z]+)_(\d{1,12})_([A-Za-z0-9_-]{43})$/;
const CHALLENGE_TTL_MS = 5 * 60_000;

/** Creates the signed token that links the first factor to the two-factor step. It grants no other access. */
export function createTwoFactorChallenge(keyRing: KeyRing, { account, by }: PendingSignIn, nowMs: number): string {
  const expiresS = Math.ceil((nowMs + CHALLENGE_TTL_MS) / 1000);
  return `tc_${account}_${by}_${expiresS}_${sign(keyRing, 'second-factor', `${account}.${by}.${expiresS}`)}`;
}

export function verifyTwoFactorChallenge(
  keyRing: KeyRing,
  challenge: string,
  nowMs: number,
): PendingSignIn | undefined {
  const [, account, by, expiresS, signature] = CHALLENGE.exec(challenge) ?? [];
  if (account === undefined || signature === undefined || Number(expiresS) * 1000 < nowMs) return undefined;
  if (!constantTimeEqual(signature, sign(keyRing, 'second-factor', `${account}.${by}.${expiresS}`))) return undefined;
  const method = SIGN_IN_METHODS.find((each) => each === by);
  return method && { account, by: method };
}

const EMAIL_CODE_TTL_S = 3 * 86_400;

/** Proves access to a mailbox, for one account. It cannot be used to sign in. */
export function makeEmailCode(keyRing: KeyRing, account: string, email: string, nowMs: number): string {
  return signEmail(keyRing, account, email, Math.ceil(nowMs / 1000) + EMAIL_CODE_TTL_S);
}

export function isValidEmailCode(
  keyRing: KeyRing,
  account: string,
  email: string,
  code: string,
  nowMs: number,
): boolean {
  const expiresS = Number.parseInt(code, 10);
  return expiresS * 1000 > nowMs && constantTimeEqual(code, signEmail(keyRing, account, email, expiresS));
}

const signEmail = (keyRing: KeyRing, account: string, email: string, expiresS: number): string =>
  `${expiresS}_${sign(keyRing, 'confirm-email', `${account} ${expiresS} ${email}`)}`;

const sign = (keyRing: KeyRing, purpose: string, text: string): string =>
  keyRing.hash(purpose, text).toString('base64url');

function constantTimeEqual(given: string, expected: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}
