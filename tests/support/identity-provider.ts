import { once } from 'node:events';
import { createServer } from 'node:http';
import { Provider, type ClientAuthMethod } from 'oidc-provider';
import { findFreePort } from '../../runtime/process/free-port.ts';

const CLIENT_SECRET = 'a-secret-of-the-client';
/** authentik's issuers have a path and a trailing slash. */
const MOUNT = '/application/o/telltale';

/** Claims by login. `userinfo` replaces them in the response of the userinfo endpoint. */
export type ProviderUsers = Readonly<
  Record<string, Readonly<Record<string, unknown>> & { userinfo?: object | 'fails' }>
>;

/** Runs oidc-provider, which accepts any password. Returns the settings of an API that is its client. */
export async function startIdentityProvider(users: ProviderUsers, clientAuth: ClientAuthMethod = 'client_secret_post') {
  const [port, apiPort] = [await findFreePort(), await findFreePort()];
  const issuer = `http://127.0.0.1:${port}${MOUNT}/`;
  const provider = new Provider(issuer, {
    clients: [
      {
        client_id: 'telltale',
        client_secret: CLIENT_SECRET,
        token_endpoint_auth_method: clientAuth,
        redirect_uris: [`http://127.0.0.1:${apiPort}/v1/sessions/provider/callback`],
      },
    ],
    clientAuthMethods: [clientAuth],
    claims: {
      openid: ['sub', 'oid', 'tid', 'ver'],
      email: ['email', 'email_verified', 'xms_edov'],
      profile: ['name', 'preferred_username', 'nickname', 'groups'],
    },
    // Entra ID and authentik put the claims into the ID token too.
    conformIdTokenClaims: false,
    findAccount: (_context, sub) => ({
      accountId: sub,
      claims: (use) => {
        const { userinfo, ...claims } = users[sub] ?? {};
        if (use !== 'userinfo' || userinfo === undefined) return { sub, ...claims };
        if (userinfo === 'fails') throw new Error('userinfo is down');
        return { sub, ...userinfo };
      },
    }),
    pkce: { required: () => true },
    cookies: { keys: ['a-key-of-the-test'] },
  });
  const handle = provider.callback();
  const server = createServer((request, response) => {
    // The built-in login page imports a web font, which a test browser must not fetch.
    response.setHeader('content-security-policy', `default-src 'self' 'unsafe-inline'`);
    Object.assign(request, { originalUrl: request.url, url: request.url?.replace(MOUNT, '') });
    void handle(request, response);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    settings: {
      TELLTALE_API_PORT: String(apiPort),
      TELLTALE_API_OIDC_ISSUER: issuer,
      TELLTALE_API_OIDC_CLIENT_SECRET: CLIENT_SECRET,
    },
    [Symbol.dispose]: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}
