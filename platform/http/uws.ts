import { guardFraming } from './guard-framing.ts';
import { listenError } from './listen.ts';
import { loadUwsBinding, type UwsBinding } from './load-binding.ts';
import { FallbackHttpApp } from './portable/app.ts';
import { SharedPortListener } from './portable/shared-port.ts';
import type { HttpResponse, TemplatedApp } from './server-types.ts';
import type { TlsFiles } from './tls-files.ts';

export type { HttpRequest, HttpResponse, TemplatedApp, WebSocket } from './server-types.ts';
/** Opaque handle of a listening socket. */
export type ListenSocket = object;

/** uWS's LIBUS_LISTEN_EXCLUSIVE_PORT, which the type declarations place elsewhere. */
const LISTEN_EXCLUSIVE_PORT = 1;
const LISTEN_SHARED_PORT = 0;

/** Returns the `compression` option of a WebSocket route: one shared compressor, or none. */
export function webSocketCompressionOption(app: TemplatedApp, isOn: boolean): number {
  const uws = app instanceof FallbackHttpApp ? undefined : loadUwsBinding('auto').uws;
  if (uws === undefined) return Number(isOn);
  return isOn ? uws.SHARED_COMPRESSOR : uws.DISABLED;
}

/** @param tls undefined for plain HTTP and WebSocket */
export function createHttpApp({ uws }: UwsBinding, tls?: TlsFiles): TemplatedApp {
  if (uws === undefined) return new FallbackHttpApp(tls);
  if (tls === undefined) return guardFraming(uws.App());
  return guardFraming(
    uws.SSLApp({
      cert_file_name: tls.certPath,
      key_file_name: tls.keyPath,
      ...(tls.clientCaPath !== undefined && { ca_file_name: tls.clientCaPath }),
    }),
  );
}

/** Listens without SO_REUSEPORT, uWebSockets' default, under which a second server would silently share the port. */
export async function listenExclusively(
  app: TemplatedApp,
  host: string,
  port: number,
  setting: string,
): Promise<ListenSocket> {
  const socket = await listenOn(app, host, port, LISTEN_EXCLUSIVE_PORT);
  if (socket === false) throw listenError({ host, port, setting });
  return socket;
}

/** Listens on a port shared with other apps of this process. Check first with `listenExclusively` that it is free. */
export async function listenShared(app: TemplatedApp, host: string, port: number): Promise<ListenSocket> {
  const socket = await listenOn(app, host, port, LISTEN_SHARED_PORT);
  if (socket === false) throw new Error(`cannot listen on port ${port} on ${host}`);
  return socket;
}

function listenOn(app: TemplatedApp, host: string, port: number, options: number): Promise<ListenSocket | false> {
  return new Promise((resolve) => {
    // The overload with host, port and options exists but is missing from the type declarations.
    const listen: unknown = Reflect.get(app, 'listen');
    if (typeof listen !== 'function') throw new Error('this uWebSockets app cannot listen');
    Reflect.apply(listen, app, [host, port, options, resolve]);
  });
}

export function stopListening(socket: ListenSocket): void {
  if (socket instanceof SharedPortListener) socket.close();
  else loadUwsBinding('auto').uws?.us_listen_socket_close(socket);
}

/** Returns the peer's IP address; empty after a disconnect. */
export function remoteAddressOf(response: HttpResponse): string {
  return Buffer.from(response.getRemoteAddressAsText()).toString('latin1');
}
