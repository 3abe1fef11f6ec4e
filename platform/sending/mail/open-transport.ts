import type { Socket } from 'node:net';
import { createTransport } from 'nodemailer';
import type { OutboundProxy } from '../outbound-proxy.ts';
import type { OAuthTokens } from './oauth-tokens.ts';

export interface MailServer {
  readonly host: string;
  readonly port: number;
  readonly security: 'tls' | 'starttls' | 'none';
  readonly ca?: string | null | undefined;
  readonly user: string | null;
  readonly password: string | null;
  /** OAuth 2 tokens to use instead of the password. */
  readonly tokens: OAuthTokens | undefined;
  /** Our name in EHLO. */
  readonly clientName: string;
  readonly connections: number;
  readonly proxy: OutboundProxy | undefined;
}

const CONNECT_TIMEOUT_MS = 10_000;
const SOCKET_TIMEOUT_MS = 20_000;

export function openTransport(server: MailServer) {
  const { host, port, security, ca, user, password, tokens, proxy } = server;
  const transport = createTransport({
    pool: true,
    maxConnections: server.connections,
    // One requeue covers a pooled connection that the server has just closed. The caller handles other retries.
    maxRequeues: 1,
    name: server.clientName,
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    ...(ca && { tls: { ca } }),
    ...(user !== null && { auth: tokens === undefined ? { user, pass: password ?? '' } : { type: 'OAuth2', user } }),
    ...(proxy?.appliesTo(host) === true && {
      getSocket: (_options: unknown, callback: (error: Error | null, socket?: { connection: Socket }) => void) => {
        proxy.tunnel(host, port).then((connection) => callback(null, { connection }), callback);
      },
    }),
    connectionTimeout: CONNECT_TIMEOUT_MS,
    greetingTimeout: CONNECT_TIMEOUT_MS,
    socketTimeout: SOCKET_TIMEOUT_MS,
    // Message content must never make us read a file or fetch a URL.
    disableFileAccess: true,
    disableUrlAccess: true,
  });
  if (tokens !== undefined) {
    transport.set('oauth2_provision_cb', (_user, isRejected, callback) => {
      // The expiry in the past turns off nodemailer's cache for each connection.
      tokens.get(isRejected).then((token) => callback(null, token, 1), callback);
    });
  }
  return transport;
}
