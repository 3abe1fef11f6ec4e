import {
  allowInsecureRequests,
  authorizationCodeGrant,
  buildAuthorizationUrl,
  calculatePKCECodeChallenge,
  ClientSecretBasic,
  ClientSecretPost,
  discovery,
  fetchUserInfo,
  None,
  randomNonce,
  randomPKCECodeVerifier,
  randomState,
  type ClientAuth,
  type Configuration,
  type IDToken,
} from 'openid-client';
import { z } from 'zod';
import { emailSchema } from '../../../../contracts/operations/account.ts';
import type { SsoIdentity } from '../../../../control/identity/sso/stored-identity.ts';
import type { Logger } from '../../../../platform/log/logger.ts';

type Claims = Readonly<Record<string, unknown>>;

/** Some providers send booleans as text. */
const TRUE_VALUES: readonly unknown[] = [true, 'true', '1'];
const MAX_NAME_LENGTH = 100;

function parseIdentity(idToken: IDToken, userInfo: Claims): SsoIdentity {
  // The two sources are not merged: a verification flag applies only to the address that came with it.
  const emails = [userInfo, idToken].map(parseEmail).filter((email) => email !== undefined);
  return {
    issuer: idToken.iss,
    subject: idToken.sub,
    email: emails.find(({ isVerified }) => isVerified) ?? emails[0],
    name: parseName(userInfo) ?? parseName(idToken),
  };
}

/** Entra ID has no `email_verified`; its `xms_edov` says that the owner of the address's domain is verified. */
function parseEmail({ email, email_verified: verified, xms_edov: domainVerified }: Claims): SsoIdentity['email'] {
  const address = emailSchema.safeParse(email).data;
  return address === undefined ? undefined : { address, isVerified: TRUE_VALUES.includes(verified ?? domainVerified) };
}

function parseName({ name }: Claims): string | undefined {
  if (typeof name !== 'string') return undefined;
  return (
    Array.from(name.replaceAll(/\p{Cc}/gu, ' ').trim())
      .slice(0, MAX_NAME_LENGTH)
      .join('') || undefined
  );
}

export interface OidcProviderOptions {
  readonly issuer: URL;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
  readonly clientAuth: 'auto' | 'client_secret_basic' | 'client_secret_post';
  readonly log: Logger;
  readonly name: string;
}

/** Values that the provider's callback must match, stored in the browser that started the sign-in. */
export const oidcChecksSchema = z.object({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  ends_at_ms: z.number(),
});
export type OidcChecks = z.infer<typeof oidcChecksSchema>;

const SIGN_IN_TIMEOUT_MS = 10 * 60_000;
const TIMEOUT_S = 10;

/** OpenID Connect client with lazy discovery. Uses the authorization code flow with PKCE, state and nonce. */
export class OidcProvider {
  readonly name: string;
  readonly #options: OidcProviderOptions;
  #configuration: Promise<Configuration> | undefined;

  constructor(options: OidcProviderOptions) {
    this.name = options.name;
    this.#options = options;
  }

  async begin(callback: URL): Promise<{ readonly url: URL; readonly checks: OidcChecks }> {
    const configuration = await this.#discover();
    const [state, nonce, verifier] = [randomState(), randomNonce(), randomPKCECodeVerifier()];
    const url = buildAuthorizationUrl(configuration, {
      redirect_uri: callback.href,
      scope: 'openid email profile',
      code_challenge: await calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      state,
      nonce,
    });
    return { url, checks: { state, nonce, verifier, ends_at_ms: Date.now() + SIGN_IN_TIMEOUT_MS } };
  }

  /**
   * Exchanges the code and verifies the state and nonce.
   * @param url the callback URL that the browser requested
   */
  async finish(url: URL, { state, nonce, verifier }: OidcChecks): Promise<SsoIdentity> {
    const configuration = await this.#discover();
    const tokens = await authorizationCodeGrant(configuration, url, {
      pkceCodeVerifier: verifier,
      expectedState: state,
      expectedNonce: nonce,
      idTokenExpected: true,
    });
    const claims = tokens.claims();
    if (claims === undefined) throw new Error('the provider has sent no identity');
    if (configuration.serverMetadata().userinfo_endpoint === undefined) return parseIdentity(claims, {});
    const userInfo = await fetchUserInfo(configuration, tokens.access_token, claims.sub).catch((error: unknown) => {
      this.#options.log.warn(
        { reason: describeProviderError(error) },
        'the userinfo request failed; using the ID token alone',
      );
      return {};
    });
    return parseIdentity(claims, userInfo);
  }

  async #discover(): Promise<Configuration> {
    const { issuer, clientId, clientSecret } = this.#options;
    // oxlint-disable-next-line typescript/no-deprecated -- Deprecated only to stand out; the settings allow http:// only on loopback.
    const execute = issuer.protocol === 'http:' ? [allowInsecureRequests] : [];
    this.#configuration ??= discovery(issuer, clientId, clientSecret, createClientAuth(this.#options), {
      execute,
      timeout: TIMEOUT_S,
    });
    try {
      return await this.#configuration;
    } catch (error) {
      // Retry discovery on the next sign-in.
      this.#configuration = undefined;
      throw error;
    }
  }
}

/** Message and OAuth error code only: the library's errors also carry tokens and claims, which must not be logged. */
export function describeProviderError(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown error';
  const code = 'error' in error && typeof error.error === 'string' ? error.error : undefined;
  const cause = error.cause instanceof Error ? error.cause.message : undefined;
  return [error.message, code, cause].filter((part) => part !== undefined).join(': ');
}

function createClientAuth({ clientSecret, clientAuth }: OidcProviderOptions): ClientAuth {
  if (clientSecret === undefined) return None();
  return (server, ...request) => {
    const offered = server.token_endpoint_auth_methods_supported ?? ['client_secret_basic'];
    const usePost = (clientAuth === 'auto' ? offered : [clientAuth]).includes('client_secret_post');
    (usePost ? ClientSecretPost : ClientSecretBasic)(clientSecret)(server, ...request);
  };
}
