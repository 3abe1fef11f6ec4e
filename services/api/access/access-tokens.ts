import { createLocalJWKSet, errors, jwtVerify, SignJWT, type JWTPayload } from 'jose';
import { errorOutcome, type Outcome } from '../../../control/outcome.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';
import type { TokenSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { readJwksFile } from '../../../platform/crypto/jwks-file.ts';

/** JWT audience of the API, so that alert stream tokens and tokens of other applications are rejected. */
const AUDIENCE = 'telltale-api';
const ACCESS_TOKEN_TTL_S = 15 * 60;
const MAX_VERIFIED_TOKENS = 10_000;
const ALERTS_TOKEN_TTL_S = 60;
/** JWT audience of the queue dashboard; these tokens grant no other access. */
const QUEUES_AUDIENCE = 'telltale-queues';
export const QUEUE_DASHBOARD_TOKEN_TTL_S = 10 * 60;

export interface IssuedToken {
  readonly token: string;
  readonly expiresInS: number;
}

/** The session and zones of a `/ws/alerts` connection. */
export interface AlertStreamClaims {
  readonly session: string;
  readonly zones: readonly string[] | null;
}

/** Issues and verifies short-lived JWTs (ES256) that identify a session. Permissions are looked up on each use. */
export class AccessTokens {
  readonly #keys: TokenSigningKeys;
  readonly #alertsAudience: string;
  readonly #getKey: ReturnType<typeof createLocalJWKSet>;
  /** Access tokens with a valid signature: checking it costs more than most requests. */
  readonly #verified = new Map<string, { readonly session: string; readonly expiresMs: number }>();

  constructor(keys: TokenSigningKeys, alertsAudience: string) {
    this.#keys = keys;
    this.#alertsAudience = alertsAudience;
    this.#getKey = createLocalJWKSet(readJwksFile(keys.jwksPath));
  }

  async issue(session: string): Promise<IssuedToken> {
    return { token: await this.#sign({}, session, AUDIENCE, ACCESS_TOKEN_TTL_S), expiresInS: ACCESS_TOKEN_TTL_S };
  }

  /** Issues a token for `/ws/alerts`. The broadcaster sends its bearer only the alerts of the token's zones. */
  async issueForAlerts(account: string, { session, zones }: AlertStreamClaims): Promise<IssuedToken> {
    const claims = { sid: session, ...(zones !== null && { zones: [...zones] }) };
    const token = await this.#sign(claims, account, this.#alertsAudience, ALERTS_TOKEN_TTL_S);
    return { token, expiresInS: ALERTS_TOKEN_TTL_S };
  }

  async verifyForAlerts(token: string): Promise<Outcome<AlertStreamClaims>> {
    const verified = await this.#verify(token, this.#alertsAudience);
    if (!verified.ok) return verified;
    const { sid, zones } = verified.value;
    if (typeof sid !== 'string') return errorOutcome('unauthorized', 'the token names no session');
    return { ok: true, value: { session: sid, zones: Array.isArray(zones) ? zones.map(String) : null } };
  }

  /** Issues the cookie token of the queue dashboard, which cannot send a bearer token. */
  async issueForQueues(session: string): Promise<string> {
    return await this.#sign({}, session, QUEUES_AUDIENCE, QUEUE_DASHBOARD_TOKEN_TTL_S);
  }

  /** Returns the session id. */
  async verifyForQueues(token: string): Promise<Outcome<string>> {
    const verified = await this.#verify(token, QUEUES_AUDIENCE);
    return verified.ok ? { ok: true, value: verified.value.sub ?? '' } : verified;
  }

  /** Returns the session id. */
  async verify(token: string): Promise<Outcome<string>> {
    const known = this.#verified.get(token);
    if (known !== undefined && Date.now() < known.expiresMs) return { ok: true, value: known.session };
    const verified = await this.#verify(token, AUDIENCE);
    if (!verified.ok) return verified;
    const { sub: session = '', exp = 0 } = verified.value;
    evictOldest(this.#verified, MAX_VERIFIED_TOKENS);
    this.#verified.set(token, { session, expiresMs: exp * 1000 });
    return { ok: true, value: session };
  }

  async #verify(token: string, audience: string): Promise<Outcome<JWTPayload>> {
    try {
      const { payload } = await jwtVerify(token, this.#getKey, {
        algorithms: ['ES256'],
        audience,
        requiredClaims: ['sub', 'exp'],
      });
      return { ok: true, value: payload };
    } catch (error) {
      const detail =
        error instanceof errors.JWTExpired ? 'the token has expired: refresh it' : 'the token is not valid here';
      return errorOutcome('unauthorized', detail);
    }
  }

  async #sign(claims: Record<string, unknown>, subject: string, audience: string, ttlS: number): Promise<string> {
    const nowS = Math.floor(Date.now() / 1000);
    return await new SignJWT(claims)
      .setProtectedHeader({ alg: 'ES256', kid: this.#keys.keyId, typ: 'JWT' })
      // Service meshes select tokens by issuer.
      .setIssuer('telltale')
      .setSubject(subject)
      .setAudience(audience)
      .setIssuedAt(nowS)
      .setExpirationTime(nowS + ttlS)
      .sign(this.#keys.privateKey);
  }
}
