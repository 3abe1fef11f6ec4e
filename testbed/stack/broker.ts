import { findFreePort } from '../../runtime/process/free-port.ts';
import { startMosquitto } from '../../runtime/servers/start-mosquitto.ts';
import { Child, type Supervision } from './child.ts';

export type Broker = Child & { readonly url: string };

/** Starts a private Mosquitto, which retains sessions and messages across restarts. */
export async function startBroker(folder: string, supervision: Supervision = {}): Promise<Broker> {
  const options = { port: await findFreePort(), folder };
  const spawn = async () => (await startMosquitto(options, supervision.guard)).process;
  const child = await new Child({ name: 'mosquitto', spawn }, supervision).start();
  return Object.assign(child, { url: `mqtt://127.0.0.1:${options.port}` });
}
