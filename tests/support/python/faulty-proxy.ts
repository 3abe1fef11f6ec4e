import { once } from 'node:events';
import { createServer, request, type RequestListener } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';

export interface FaultyProxy extends AsyncDisposable {
  readonly url: string;
  /** The paths that reached ingest. */
  readonly forwarded: string[];
  /** While true, the proxy closes each connection without forwarding its request. */
  isDown: boolean;
  /** The next reply for this path is lost, after ingest has sent it. */
  loseReplyTo: string | undefined;
  /** While set, the proxy redirects each request to this origin. */
  redirectTo: string | undefined;
  /** Changes the certificate. */
  serve(tls: ServerOptions): void;
}

/** A reverse proxy on `localhost`, which passes replies on in chunks. */
export async function startFaultyProxy(ingestPort: number, tls?: ServerOptions): Promise<FaultyProxy> {
  const forward: RequestListener = (incoming, outgoing) => {
    const { method, url: path = '', headers } = incoming;
    if (proxy.isDown) return void outgoing.destroy();
    if (proxy.redirectTo !== undefined)
      return void outgoing.writeHead(301, { location: proxy.redirectTo + path }).end();
    proxy.forwarded.push(path);
    const upstream = request({ host: '127.0.0.1', port: ingestPort, method, path, headers }, (reply) => {
      if (path === proxy.loseReplyTo) {
        proxy.loseReplyTo = undefined;
        reply.resume();
        return void outgoing.destroy();
      }
      const { 'content-length': _, ...fields } = reply.headers;
      reply.pipe(outgoing.writeHead(reply.statusCode ?? 502, fields));
    });
    incoming.pipe(upstream.on('error', () => outgoing.destroy()));
  };
  const secure = tls === undefined ? undefined : createSecureServer(tls, forward);
  const server = secure ?? createServer(forward);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const proxy: FaultyProxy = {
    url: `${tls === undefined ? 'http' : 'https'}://localhost:${(server.address() as AddressInfo).port}`,
    forwarded: [],
    isDown: false,
    loseReplyTo: undefined,
    redirectTo: undefined,
    serve: (other) => secure?.setSecureContext(other),
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
  return proxy;
}
