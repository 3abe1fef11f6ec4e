import type { SignedEnvelope } from '../envelope/envelope.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import { HttpConnection, type HttpConnectionOptions } from './http-connection.ts';
import { canBindLocalAddress, localAddressOf, type AddressRole } from './local-address.ts';
import { parseTelemetryReply } from './parse-reply.ts';
import type { DeliveryResult, Transport } from './transport.ts';

/** Sends envelopes over one keep-alive connection, optionally bound to the device's own source address. */
export class HttpTransport implements Transport {
  readonly repeats = false;
  readonly #connection: HttpConnection;

  constructor(baseUrl: URL, options: Omit<HttpConnectionOptions, 'maxSockets'>) {
    this.#connection = new HttpConnection(baseUrl, options);
  }

  async deliver(envelope: SignedEnvelope, signal: AbortSignal): Promise<DeliveryResult> {
    const exchange = await this.#connection.post(envelope, signal);
    return exchange.kind === 'answered' ? parseTelemetryReply(exchange.reply) : exchange;
  }

  [Symbol.dispose](): void {
    this.#connection[Symbol.dispose]();
  }
}

/** With `both`, devices alternate between HTTP and MQTT. */
export const TRANSPORTS = ['http', 'mqtt', 'both'] as const;
type TransportChoice = (typeof TRANSPORTS)[number];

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
