import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { AccountStores } from '../../../control/accounts/stored-account.ts';
import { signInByIdentity } from '../../../control/sessions/sign-in-by-identity.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { checksSchema, type Checks, type Provider } from './provider.ts';

const BEGIN = '/v1/sessions/provider';
const CALLBACK = `${BEGIN}/callback`;

export interface ProviderRouteOptions {
  readonly provider: Provider;
  readonly stores: AccountStores;
  readonly publicUrl: URL | undefined;
  readonly port: number;
  readonly maySignUp: boolean;
  readonly addressOf: (request: FastifyRequest) => string | null;
  readonly log: Logger;
}

/** Pages that send a browser to the provider and take it back. The session itself begins in the console, by a code that works once. */
export function addProviderRoutes(server: FastifyInstance, options: ProviderRouteOptions): void {
  const { provider, stores, publicUrl, port, maySignUp, addressOf, log } = options;
  const cookie = `telltale-provider-${port}`;
  const place = { table: 'cookies', column: 'provider', row: String(port) };
  const attributes = `Path=${BEGIN}; HttpOnly; SameSite=Lax${publicUrl?.protocol === 'https:' ? '; Secure' : ''}`;
  const own = (request: FastifyRequest, path: string): URL =>
    new URL(path, publicUrl ?? `http://${request.headers.host ?? ''}`);
  const readChecks = ({ headers }: FastifyRequest): Checks | undefined => {
    const sealed = (headers.cookie ?? '').split(';').find((pair) => pair.trim().startsWith(`${cookie}=`));
    if (sealed === undefined) return undefined;
    try {
      const checks = checksSchema.parse(JSON.parse(stores.keyRing.open(sealed.trim().slice(cookie.length + 1), place)));
      return checks.ends_at_ms < Date.now() ? undefined : checks;
    } catch {
      return undefined;
    }
  };
  const refuse = async (reply: FastifyReply, why: string): Promise<FastifyReply> =>
    await reply.redirect(`/sign-in?refused=${why}`);
  const hidden = { schema: { hide: true }, config: { access: 'public' } } as const;

  server.get(BEGIN, hidden, async (request, reply) => {
    try {
      const { url, checks } = await provider.begin(own(request, CALLBACK));
      const sealed = stores.keyRing.seal(JSON.stringify(checks), place);
      void reply.header('set-cookie', `${cookie}=${sealed}; Max-Age=600; ${attributes}`);
      return await reply.header('cache-control', 'no-store').redirect(url.href);
    } catch (error) {
      log.warn({ err: error }, 'the provider of identities does not answer');
      return await refuse(reply, 'provider-away');
    }
  });

  server.get(CALLBACK, hidden, async (request, reply) => {
    // What was begun is used up, whatever comes of it.
    void reply.header('set-cookie', `${cookie}=; Max-Age=0; ${attributes}`).header('cache-control', 'no-store');
    const checks = readChecks(request);
    if (checks === undefined) return await refuse(reply, 'not-begun');
    try {
      const identity = await provider.finish(own(request, request.url), checks);
      const code = await signInByIdentity(stores, identity, addressOf(request), maySignUp);
      return await (code.ok ? reply.redirect(`/#welcome=${code.value}`) : refuse(reply, 'unknown'));
    } catch (error) {
      log.warn({ err: error }, 'an identity was refused');
      return await refuse(reply, 'not-proved');
    }
  });
}
