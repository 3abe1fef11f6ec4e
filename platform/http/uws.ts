import { cannotListen } from './listen.ts';
import { loadBinding } from './load-binding.ts';
import { PortableApp } from './portable/app.ts';
import { Listening } from './portable/shared-port.ts';
import type { HttpResponse, TemplatedApp } from './server-types.ts';
import type { TlsFiles } from './tls-files.ts';

export type { HttpRequest, HttpResponse, TemplatedApp, WebSocket } from './server-types.ts';
/** Of the native binding an object without members. */
export type ListenSocket = object;

/** uWS's LIBUS_LISTEN_EXCLUSIVE_PORT, which the type declarations place elsewhere. */
const LISTEN_EXCLUSIVE_PORT = 1;
const LISTEN_SHARED_PORT = 0;

/** uWebSockets.js, or undefined where node:http takes its place; see docs/adr/0001-uwebsockets-alias.md. */
const { uws } = loadBinding();

/** For the option `compression` of a WebSocket route: one compressor for all sockets, or none. */
export function compressionOf(isOn: boolean): number {
  if (uws === undefined) return 0;
  return isOn ? uws.SHARED_COMPRESSOR : uws.DISABLED;
}

/** @param tls undefined for plain HTTP and WebSocket */
export function createApp(tls?: TlsFiles): TemplatedApp {
  if (uws === undefined) return new PortableApp(tls);
  if (tls === undefined) return uws.App();
  return uws.SSLApp({
    cert_file_name: tls.certPath,
    key_file_name: tls.keyPath,
    ...(tls.clientCaPath !== undefined && { ca_file_name: tls.clientCaPath }),
  });
}

/** uWebSockets sets SO_REUSEPORT, so that a second server would silently share the port: ours asks for it alone. */
export async function listenExclusively(
  app: TemplatedApp,
  host: string,
  port: number,
  setting: string,
): Promise<ListenSocket> {
  const socket = await listenOn(app, host, port, LISTEN_EXCLUSIVE_PORT);
  if (socket === false) throw cannotListen({ host, port, setting });
  return socket;
}

/** Listens beside others of this process; the port must have been listened to exclusively before. */
export async function listenShared(app: TemplatedApp, host: string, port: number): Promise<ListenSocket> {
  const socket = await listenOn(app, host, port, LISTEN_SHARED_PORT);
  if (socket === false) throw new Error(`cannot listen on port ${port} on ${host}`);
  return socket;
}

function listenOn(app: TemplatedApp, host: string, port: number, options: number): Promise<ListenSocket | false> {
  return new Promise((resolve) => {
    // Host, port and options together work and are missing from the type declarations.
    const listen: unknown = Reflect.get(app, 'listen');
    if (typeof listen !== 'function') throw new Error('this uWebSockets app cannot listen');
    Reflect.apply(listen, app, [host, port, options, resolve]);
  });
}

export function stopListening(socket: ListenSocket): void {
  if (socket instanceof Listening) socket.close();
  else uws?.us_listen_socket_close(socket);
}

/** Address of the peer, as text; empty when the connection is gone. */
export function remoteAddressOf(response: HttpResponse): string {
  return Buffer.from(response.getRemoteAddressAsText()).toString('latin1');
}
