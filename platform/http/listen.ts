import { once } from 'node:events';
import type { Server } from 'node:net';
import { StartupError } from '../lifecycle/startup-error.ts';

export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  /** Name of the port's setting, for error messages. */
  readonly setting: string;
}

/** @throws StartupError with advice if the port cannot be bound */
export async function listen(server: Server, address: ListenAddress): Promise<void> {
  server.listen(address.port, address.host);
  try {
    await once(server, 'listening');
  } catch {
    throw listenError(address);
  }
}

export function listenError({ host, port, setting }: ListenAddress): StartupError {
  return new StartupError(
    `Port ${port} on ${host} is in use, or needs more rights. Stop the program that uses it, or set ${setting}.`,
  );
}
