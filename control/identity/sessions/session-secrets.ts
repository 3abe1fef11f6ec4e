import { timingSafeEqual } from 'node:crypto';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { SIGN_IN_METHODS, type SignInMethod } from './open-session.ts';

/** What a refresh token says once it is proved. */
export interface RefreshClaim {
  readonly session: string;
  readonly generation: number;
}

const REFRESH_TOKEN = /^tr_([0-9a-f-]{36})_(\d{1,9})_([A-Za-z0-9_-]{43})$/;

/**
 * Refresh tokens are made from the key ring and kept nowhere: a token names its session and its generation, and a keyed hash
 * proves both. The next one follows from the number, so that two tabs that refresh at once get the same.
 */
export function makeRefreshToken(keyRing: KeyRing, { session, generation }: RefreshClaim): string {
  return `tr_${session}_${generation}_${prove(keyRing, 'refresh-token', `${session}.${generation}`)}`;
}

export function readRefreshToken(keyRing: KeyRing, token: string): RefreshClaim | undefined {
  const [, session, generation, proof] = REFRESH_TOKEN.exec(token) ?? [];
  if (session === undefined || generation === undefined || proof === undefined) return undefined;
  return isSame(proof, prove(keyRing, 'refresh-token', `${session}.${generation}`))
    ? { session, generation: Number(generation) }
    : undefined;
}

/** What a page keeps beside the cookie: pages on other ports get the cookie too, and never this. */
export const makeBrowserSecret = (keyRing: KeyRing, session: string): string =>
  prove(keyRing, 'browser-secret', session);

export const isBrowserSecret = (keyRing: KeyRing, session: string, secret: string): boolean =>
  isSame(secret, makeBrowserSecret(keyRing, session));

/** Who has proved one factor, and how. */
export interface HalfSession {
  readonly account: string;
  readonly by: SignInMethod;
}

const CHALLENGE = /^tc_([0-9a-f-]{36})_([a-z]+)_(\d{1,12})_([A-Za-z0-9_-]{43})$/;
const CHALLENGE_GOOD_FOR_MS = 5 * 60_000;

/** What somebody holds between the password and the code: it opens nothing else. */
export function makeChallenge(keyRing: KeyRing, { account, by }: HalfSession, nowMs: number): string {
  const expiresS = Math.ceil((nowMs + CHALLENGE_GOOD_FOR_MS) / 1000);
  return `tc_${account}_${by}_${expiresS}_${prove(keyRing, 'second-factor', `${account}.${by}.${expiresS}`)}`;
}

export function readChallenge(keyRing: KeyRing, challenge: string, nowMs: number): HalfSession | undefined {
  const [, account, by, expiresS, proof] = CHALLENGE.exec(challenge) ?? [];
  if (account === undefined || proof === undefined || Number(expiresS) * 1000 < nowMs) return undefined;
  if (!isSame(proof, prove(keyRing, 'second-factor', `${account}.${by}.${expiresS}`))) return undefined;
  const method = SIGN_IN_METHODS.find((each) => each === by);
  return method && { account, by: method };
}

const EMAIL_CODE_TTL_S = 3 * 86_400;

/** Proves access to a mailbox, for one account. It cannot be used to sign in. */
export function makeEmailCode(keyRing: KeyRing, account: string, email: string, nowMs: number): string {
  return signEmail(keyRing, account, email, Math.ceil(nowMs / 1000) + EMAIL_CODE_TTL_S);
}

export function isEmailCode(keyRing: KeyRing, account: string, email: string, code: string, nowMs: number): boolean {
  const expiresS = Number.parseInt(code, 10);
  return expiresS * 1000 > nowMs && isSame(code, signEmail(keyRing, account, email, expiresS));
}

const signEmail = (keyRing: KeyRing, account: string, email: string, expiresS: number): string =>
  `${expiresS}_${prove(keyRing, 'confirm-email', `${account} ${expiresS} ${email}`)}`;

const prove = (keyRing: KeyRing, purpose: string, text: string): string =>
  keyRing.hash(purpose, text).toString('base64url');

function isSame(given: string, expected: string): boolean {
  const [a, b] = [Buffer.from(given), Buffer.from(expected)];
  return a.length === b.length && timingSafeEqual(a, b);
}
