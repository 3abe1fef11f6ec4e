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
} from 'openid-client';
import { z } from 'zod';
import type { Identity } from '../../../../control/identity/sso/stored-identity.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { parseIdentity } from './identity-claims.ts';

export interface ProviderOptions {
  readonly issuer: URL;
  readonly clientId: string;
  readonly clientSecret: string | undefined;
  readonly clientAuth: 'auto' | 'client_secret_basic' | 'client_secret_post';
  readonly log: Logger;
  /** What people call it. */
  readonly name: string;
}

/** What the answer of the provider has to fit; kept by the browser that has begun. */
export const checksSchema = z.strictObject({
  state: z.string(),
  nonce: z.string(),
  verifier: z.string(),
  ends_at_ms: z.number(),
});
export type Checks = z.infer<typeof checksSchema>;

const SIGN_IN_WITHIN_MS = 10 * 60_000;
const TIMEOUT_S = 10;

/** A provider of OpenID Connect, found by discovery when somebody first asks: code flow with PKCE, state and nonce. */
export class Provider {
  readonly name: string;
  readonly #options: ProviderOptions;
  #configuration: Promise<Configuration> | undefined;

  constructor(options: ProviderOptions) {
    this.name = options.name;
    this.#options = options;
  }

  async begin(callback: URL): Promise<{ readonly url: URL; readonly checks: Checks }> {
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
    return { url, checks: { state, nonce, verifier, ends_at_ms: Date.now() + SIGN_IN_WITHIN_MS } };
  }

  /** Rejects whatever does not fit what was begun. @param url at which the browser came back */
  async finish(url: URL, { state, nonce, verifier }: Checks): Promise<Identity> {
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
    // oxlint-disable-next-line typescript/no-deprecated -- It is marked so to stand out: settings allow http:// on this machine alone.
    const execute = issuer.protocol === 'http:' ? [allowInsecureRequests] : [];
    this.#configuration ??= discovery(issuer, clientId, clientSecret, createClientAuth(this.#options), {
      execute,
      timeout: TIMEOUT_S,
    });
    try {
      return await this.#configuration;
    } catch (error) {
      // It may be back for the next one.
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

function createClientAuth({ clientSecret, clientAuth }: ProviderOptions): ClientAuth {
  if (clientSecret === undefined) return None();
  return (server, ...request) => {
    const offered = server.token_endpoint_auth_methods_supported ?? ['client_secret_basic'];
    const usePost = (clientAuth === 'auto' ? offered : [clientAuth]).includes('client_secret_post');
    (usePost ? ClientSecretPost : ClientSecretBasic)(clientSecret)(server, ...request);
  };
}
