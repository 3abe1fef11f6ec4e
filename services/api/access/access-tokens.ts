import { createLocalJWKSet, errors, jwtVerify, SignJWT, type JWTPayload } from 'jose';
import { rejectWith, type Outcome } from '../../../control/outcome.ts';
import type { SigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { readJwksFile } from '../../../platform/crypto/jwks-file.ts';

/** Of the API alone: tokens for alerts and those of other programs open nothing here. */
const AUDIENCE = 'telltale-api';
const GOOD_FOR_S = 15 * 60;
const ALERTS_GOOD_FOR_S = 60;
/** Of the pages with the queues, which they open and nothing else. */
const QUEUES_AUDIENCE = 'telltale-queues';
export const QUEUES_GOOD_FOR_S = 10 * 60;

export interface IssuedToken {
  readonly token: string;
  readonly expiresInS: number;
}

/** Whom a connection to `/ws/alerts` belongs to. */
export interface AlertsBearer {
  readonly session: string;
  readonly zones: readonly string[] | null;
}

/** Short tokens (ES256) that name a session; what it may do is looked up each time. */
export class AccessTokens {
  readonly #keys: SigningKeys;
  readonly #alertsAudience: string;
  readonly #getKey: ReturnType<typeof createLocalJWKSet>;

  constructor(keys: SigningKeys, alertsAudience: string) {
    this.#keys = keys;
    this.#alertsAudience = alertsAudience;
    this.#getKey = createLocalJWKSet(readJwksFile(keys.jwksPath));
  }

  async issue(session: string): Promise<IssuedToken> {
    return { token: await this.#sign({}, session, AUDIENCE, GOOD_FOR_S), expiresInS: GOOD_FOR_S };
  }

  /** For `/ws/alerts`: the broadcaster tells its bearer of its zones alone. */
  async issueForAlerts(account: string, { session, zones }: AlertsBearer): Promise<IssuedToken> {
    const claims = { sid: session, ...(zones !== null && { zones: [...zones] }) };
    const token = await this.#sign(claims, account, this.#alertsAudience, ALERTS_GOOD_FOR_S);
    return { token, expiresInS: ALERTS_GOOD_FOR_S };
  }

  async verifyForAlerts(token: string): Promise<Outcome<AlertsBearer>> {
    const verified = await this.#verify(token, this.#alertsAudience);
    if (!verified.ok) return verified;
    const { sid, zones } = verified.value;
    if (typeof sid !== 'string') return rejectWith('unauthorized', 'the token names no session');
    return { ok: true, value: { session: sid, zones: Array.isArray(zones) ? zones.map(String) : null } };
  }

  /** For the cookie of the pages with the queues, which send no other token. */
  async issueForQueues(session: string): Promise<string> {
    return await this.#sign({}, session, QUEUES_AUDIENCE, QUEUES_GOOD_FOR_S);
  }

  /** The session. */
  async verifyForQueues(token: string): Promise<Outcome<string>> {
    return await this.#verifySession(token, QUEUES_AUDIENCE);
  }

  /** The session. */
  async verify(token: string): Promise<Outcome<string>> {
    return await this.#verifySession(token, AUDIENCE);
  }

  async #verifySession(token: string, audience: string): Promise<Outcome<string>> {
    const verified = await this.#verify(token, audience);
    return verified.ok ? { ok: true, value: verified.value.sub ?? '' } : verified;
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
      return rejectWith('unauthorized', detail);
    }
  }

  async #sign(claims: Record<string, unknown>, subject: string, audience: string, goodForS: number): Promise<string> {
    const nowS = Math.floor(Date.now() / 1000);
    return await new SignJWT(claims)
      .setProtectedHeader({ alg: 'ES256', kid: this.#keys.keyId, typ: 'JWT' })
      // Meshes know tokens by it.
      .setIssuer('telltale')
      .setSubject(subject)
      .setAudience(audience)
      .setIssuedAt(nowS)
      .setExpirationTime(nowS + goodForS)
      .sign(this.#keys.privateKey);
  }
}
