import type { FleetDevice } from '../fleet/fleet-device.ts';
import { HttpTransport } from './http-transport.ts';
import { canBindLocalAddress, localAddressOf, type AddressRole } from './local-address.ts';
import type { Transport } from './transport.ts';

/** With `both`, devices alternate between HTTP and MQTT. */
export const TRANSPORTS = ['http', 'mqtt', 'both'] as const;
export type TransportChoice = (typeof TRANSPORTS)[number];

export interface TransportOptions {
  readonly transport: TransportChoice;
  readonly url: URL;
  readonly mqttUrl: URL;
  readonly replyTimeoutMs?: number | undefined;
}

/** Opens a device's transport; `index` is its position among the devices with the same role. */
export type TransportFactory = (device: FleetDevice, index: number, role: AddressRole) => Transport;

export async function createTransportFactory({
  transport,
  url,
  mqttUrl,
  replyTimeoutMs,
}: TransportOptions): Promise<TransportFactory> {
  const bound = canBindLocalAddress(url, process.platform);
  const overHttp: TransportFactory = (_, index, role) =>
    new HttpTransport(url, { localAddress: bound ? localAddressOf(index, role) : undefined, replyTimeoutMs });
  if (transport === 'http') return overHttp;
  // Load the MQTT client only when needed.
  const { MqttTransport } = await import('./mqtt-transport.ts');
  return (device, index, role) =>
    transport === 'mqtt' || index % 2 === 1
      ? new MqttTransport(mqttUrl, device, replyTimeoutMs)
      : overHttp(device, index, role);
}
