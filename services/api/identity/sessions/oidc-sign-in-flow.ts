import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { signUpWithSsoSchema } from '../../../../contracts/api/sessions.ts';
import { errorOutcome, type Outcome } from '../../../../control/outcome.ts';
import type { SsoIdentity } from '../../../../control/identity/sso/stored-identity.ts';
import { successResult } from '../../../../core/result.ts';
import type { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { HttpOnlyCookie } from '../../http/http-only-cookie.ts';
import { oidcChecksSchema, describeProviderError, type OidcProvider } from './provider.ts';

export const SSO_START_PATH = '/v1/sessions/provider';
export const SSO_CALLBACK_PATH = `${SSO_START_PATH}/callback`;

/** What to do with the identity; a plain sign-in has neither field. */
const intentSchema = z.object({ linkToSession: z.string().optional(), registration: signUpWithSsoSchema.optional() });
export type SsoIntent = z.infer<typeof intentSchema>;
const stateSchema = oidcChecksSchema.extend(intentSchema.shape);
type FlowState = z.infer<typeof stateSchema>;

interface FlowOptions {
  readonly provider: OidcProvider;
  readonly keyRing: KeyRing;
  readonly publicUrl: URL | undefined;
  readonly port: number;
  readonly log: Logger;
}

/** A round trip to the provider. Its state is in an encrypted cookie, so only the browser that began it can finish it. */
export class OidcSignInFlow {
  readonly #options: FlowOptions;
  readonly #cookie: HttpOnlyCookie;
  readonly #sealContext: Parameters<KeyRing['seal']>[1];

  constructor(options: FlowOptions) {
    const { port, publicUrl } = options;
    this.#options = options;
    this.#sealContext = { table: 'cookies', column: 'provider', row: String(port) };
    this.#cookie = new HttpOnlyCookie({
      name: 'telltale-provider',
      path: SSO_START_PATH,
      maxAgeS: 600,
      port,
      isSecure: publicUrl?.protocol === 'https:',
      sameSite: 'Lax',
    });
  }

  async begin(reply: FastifyReply, intent: SsoIntent): Promise<Outcome<{ readonly url: string }>> {
    const { provider, keyRing, log } = this.#options;
    try {
      const { url, checks } = await provider.begin(this.#urlOf(reply.request, SSO_CALLBACK_PATH));
      this.#cookie.set(
        reply.header('cache-control', 'no-store'),
        keyRing.seal(JSON.stringify({ ...checks, ...intent }), this.#sealContext),
      );
      return successResult({ url: url.href });
    } catch (error) {
      log.warn(
        { reason: describeProviderError(error) },
        'OpenID Connect discovery failed: check TELLTALE_API_OIDC_ISSUER',
      );
      return errorOutcome('provider-unavailable', `${provider.name} cannot be reached: try again later`);
    }
  }

  /** Reads and clears the state cookie. Returns undefined if it is missing, forged or expired. */
  takeState(reply: FastifyReply): FlowState | undefined {
    this.#cookie.clear(reply.header('cache-control', 'no-store'));
    try {
      const state = stateSchema.parse(
        JSON.parse(this.#options.keyRing.open(this.#cookie.read(reply.request) ?? '', this.#sealContext)),
      );
      return state.ends_at_ms < Date.now() ? undefined : state;
    } catch {
      return undefined;
    }
  }

  async finish(request: FastifyRequest, state: FlowState): Promise<SsoIdentity> {
    return await this.#options.provider.finish(this.#urlOf(request, request.url), state);
  }

  #urlOf({ headers }: FastifyRequest, path: string): URL {
    return new URL(path, this.#options.publicUrl ?? `http://${headers.host ?? ''}`);
  }
}

export const ssoNotConfigured = () =>
  errorOutcome('no-provider', 'single sign-on is not configured: set TELLTALE_API_OIDC_ISSUER');
