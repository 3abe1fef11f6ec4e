import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { joinWithSsoSchema } from '../../../../contracts/api/sessions.ts';
import { rejectWith, type Outcome } from '../../../../control/outcome.ts';
import type { Identity } from '../../../../control/identity/sso/stored-identity.ts';
import { accept } from '../../../../core/result.ts';
import type { KeyRing } from '../../../../platform/crypto/key-ring.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { PrivateCookie } from '../../http/private-cookie.ts';
import { checksSchema, describeProviderError, type Provider } from './provider.ts';

export const BEGIN_PATH = '/v1/sessions/provider';
export const CALLBACK_PATH = `${BEGIN_PATH}/callback`;

/** What to do with the identity; a plain sign-in has neither field. */
const intentSchema = z.object({ linkToSession: z.string().optional(), registration: joinWithSsoSchema.optional() });
export type Intent = z.infer<typeof intentSchema>;
const stateSchema = checksSchema.extend(intentSchema.shape);
type FlowState = z.infer<typeof stateSchema>;

interface FlowOptions {
  readonly provider: Provider;
  readonly keyRing: KeyRing;
  readonly publicUrl: URL | undefined;
  readonly port: number;
  readonly log: Logger;
}

/** A round trip to the provider. Its state is in an encrypted cookie, so only the browser that began it can finish it. */
export class ProviderFlow {
  readonly #options: FlowOptions;
  readonly #cookie: PrivateCookie;
  readonly #place: Parameters<KeyRing['seal']>[1];

  constructor(options: FlowOptions) {
    const { port, publicUrl } = options;
    this.#options = options;
    this.#place = { table: 'cookies', column: 'provider', row: String(port) };
    this.#cookie = new PrivateCookie({
      name: 'telltale-provider',
      path: BEGIN_PATH,
      goodForS: 600,
      port,
      isSecure: publicUrl?.protocol === 'https:',
      sameSite: 'Lax',
    });
  }

  async begin(reply: FastifyReply, intent: Intent): Promise<Outcome<{ readonly url: string }>> {
    const { provider, keyRing, log } = this.#options;
    try {
      const { url, checks } = await provider.begin(this.#urlOf(reply.request, CALLBACK_PATH));
      this.#cookie.set(
        reply.header('cache-control', 'no-store'),
        keyRing.seal(JSON.stringify({ ...checks, ...intent }), this.#place),
      );
      return accept({ url: url.href });
    } catch (error) {
      log.warn(
        { reason: describeProviderError(error) },
        'OpenID Connect discovery failed: check TELLTALE_API_OIDC_ISSUER',
      );
      return rejectWith('provider-unavailable', `${provider.name} cannot be reached: try again later`);
    }
  }

  /** Reads and clears the cookie. Undefined if it is missing, forged or expired. */
  takeState(reply: FastifyReply): FlowState | undefined {
    this.#cookie.clear(reply.header('cache-control', 'no-store'));
    try {
      const state = stateSchema.parse(
        JSON.parse(this.#options.keyRing.open(this.#cookie.read(reply.request) ?? '', this.#place)),
      );
      return state.ends_at_ms < Date.now() ? undefined : state;
    } catch {
      return undefined;
    }
  }

  async finish(request: FastifyRequest, state: FlowState): Promise<Identity> {
    return await this.#options.provider.finish(this.#urlOf(request, request.url), state);
  }

  #urlOf({ headers }: FastifyRequest, path: string): URL {
    return new URL(path, this.#options.publicUrl ?? `http://${headers.host ?? ''}`);
  }
}
