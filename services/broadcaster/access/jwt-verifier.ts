import { statSync } from 'node:fs';
import { createLocalJWKSet, decodeProtectedHeader, errors, jwtVerify, type JSONWebKeySet } from 'jose';
import { z } from 'zod';
import { readJwksFile } from '../../../platform/crypto/jwks-file.ts';
import { StartupError } from '../../../platform/lifecycle/startup-error.ts';
import type { Logger } from '../../../platform/log/logger.ts';

export interface JwtSettings {
  /** Path of the JWKS file (RFC 7517) with the public keys. */
  readonly jwksPath: string;
  readonly audience: string;
  readonly issuer: string | undefined;
}

export interface AuthenticatedAccount {
  readonly name: string;
  readonly expiresAtMs: number;
  readonly keyId: string;
  /** Ids of the zones that the token grants; undefined for all zones. */
  readonly zones: ReadonlySet<string> | undefined;
}

export type JwtVerificationResult =
  | { readonly ok: true; readonly account: AuthenticatedAccount }
  | { readonly ok: false; readonly code: 'unauthorized' | 'token-expired'; readonly detail: string };

const CLOCK_TOLERANCE_S = 5;
/** Upper bound for `exp`: the claim may be any number, but RFC 3339 years have four digits. */
const MAX_DATE_MS = Date.UTC(9999, 11, 31);
const zonesSchema = z
  .array(z.string())
  .nullish()
  .transform((zones) => (zones ? new Set(zones) : undefined));

/** Verifies ES256 JWTs (`sub`, `exp`, `aud`) against a JWKS file, which is reloaded when it changes. */
export class JwtVerifier {
  readonly #settings: JwtSettings;
  readonly #log: Logger;
  #jwks: JSONWebKeySet;
  #getKey: ReturnType<typeof createLocalJWKSet>;
  #fingerprint: string;

  constructor(settings: JwtSettings, log: Logger) {
    this.#settings = settings;
    this.#log = log;
    this.#fingerprint = fileFingerprint(settings.jwksPath);
    try {
      this.#jwks = readJwksFile(settings.jwksPath);
    } catch (error) {
      throw new StartupError(
        `TELLTALE_BROADCASTER_JWKS_PATH: ${settings.jwksPath} is not a JWKS of P-256 keys with a kid each ` +
          `(${error instanceof Error ? error.message : String(error)}). "telltale token" makes one.`,
      );
    }
    this.#getKey = createLocalJWKSet(this.#jwks);
  }

  /** Reloads the JWKS file if it changed. Keeps the current keys if it is unreadable. */
  reload(): void {
    const state = fileFingerprint(this.#settings.jwksPath);
    if (state === this.#fingerprint) return;
    this.#fingerprint = state;
    try {
      this.#jwks = readJwksFile(this.#settings.jwksPath);
      this.#getKey = createLocalJWKSet(this.#jwks);
      this.#log.info({ keys: this.#jwks.keys.length }, 'reloaded the JWKS file');
    } catch (error) {
      this.#log.error({ err: error }, 'the changed JWKS file is invalid; keeping the previous keys');
    }
  }

  /** Whether a verified token is still valid: it has not expired and its key has not been removed. */
  check({ expiresAtMs, keyId }: AuthenticatedAccount, nowMs: number): JwtVerificationResult['ok'] {
    return expiresAtMs + CLOCK_TOLERANCE_S * 1000 > nowMs && this.#jwks.keys.some(({ kid }) => kid === keyId);
  }

  async verify(token: string): Promise<JwtVerificationResult> {
    const { audience, issuer } = this.#settings;
    try {
      const { payload, protectedHeader } = await jwtVerify(token, this.#getKey, {
        algorithms: ['ES256'],
        audience,
        ...(issuer !== undefined && { issuer }),
        requiredClaims: ['sub', 'exp'],
        clockTolerance: CLOCK_TOLERANCE_S,
      });
      const { sub, exp } = payload;
      if (sub === undefined || sub === '' || exp === undefined) return unauthorized('the token has no sub or no exp');
      const keyId = protectedHeader.kid;
      if (keyId === undefined) return unauthorized('the token does not name its key (kid)');
      const zones = zonesSchema.safeParse(payload['zones']);
      if (!zones.success) return unauthorized('the claim zones must be a list of zone ids');
      const expiresAtMs = Math.min(exp * 1000, MAX_DATE_MS);
      return { ok: true, account: { name: sub, expiresAtMs, keyId, zones: zones.data } };
    } catch (error) {
      if (error instanceof errors.JWTExpired) {
        return { ok: false, code: 'token-expired', detail: 'the token has expired' };
      }
      return unauthorized(explain(error, token));
    }
  }
}

function unauthorized(detail: string): JwtVerificationResult {
  return { ok: false, code: 'unauthorized', detail };
}

/** An error message that helps client developers without helping an attacker. */
function explain(error: unknown, token: string): string {
  if (error instanceof errors.JWTClaimValidationFailed) return `the claim ${error.claim} is missing or invalid`;
  if (error instanceof errors.JOSEAlgNotAllowed) return 'the token must be signed with ES256';
  if (error instanceof errors.JWKSNoMatchingKey) return 'no configured key matches the kid of the token';
  try {
    decodeProtectedHeader(token);
  } catch {
    return 'the token is not a JWT';
  }
  return 'the token signature is invalid';
}

/** A fingerprint that changes with the file; empty if `stat` fails. */
function fileFingerprint(path: string): string {
  try {
    const { mtimeMs, size, ino } = statSync(path);
    return `${mtimeMs}:${size}:${ino}`;
  } catch {
    return '';
  }
}
