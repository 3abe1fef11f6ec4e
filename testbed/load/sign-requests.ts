import { firstNonceAfterBoot } from '../../core/identity/nonce.ts';
import { TELEMETRY_HTTP_METHOD, TELEMETRY_PATH } from '../../contracts/protocol/http-signature.ts';
import type { SignedEnvelope } from '../../firmware-sim/envelope/envelope.ts';
import { HttpSignatureSigner } from '../../firmware-sim/envelope/http-signature-signer.ts';
import type { FleetDevice } from '../../firmware-sim/fleet/fleet-device.ts';
import { createBenchPack } from './bench-fleet.ts';
import { yieldOrStop } from './timing.ts';

export interface SupplyOptions {
  readonly connections: number;
  /** Total across all connections; rounded up to whole rounds of each connection's devices. */
  readonly requests: number;
  readonly stop: AbortSignal;
}

export interface SigningOptions extends SupplyOptions {
  readonly port: number;
  /** Readings per pack; default 1. */
  readonly readings?: number;
  /** Interval between a device's readings, which keeps their timestamps unique; default 1 ms. */
  readonly spacingMs?: number;
  /** Age of each device's newest reading. */
  readonly ageS?: number;
}

/** Each device uses one connection, so that its nonces ascend. */
export function devicesOfConnection(devices: readonly FleetDevice[], connection: number, connections: number) {
  return devices.filter((_, index) => index % connections === connection);
}

/** Signs ahead of time, per connection in send order. In each round, every device sends once. */
export async function presign(
  devices: readonly FleetDevice[],
  { connections, requests, stop }: SupplyOptions,
  signerOf: (device: FleetDevice, rounds: number) => (round: number, position: number) => Buffer,
): Promise<Buffer[][]> {
  const byConnection: Buffer[][] = [];
  for (let connection = 0; connection < connections; connection += 1) {
    const own = devicesOfConnection(devices, connection, connections);
    const rounds = Math.ceil(Math.ceil(requests / connections) / own.length);
    const signers = own.map((device) => signerOf(device, rounds));
    const signed: Buffer[] = [];
    for (let round = 0; round < rounds; round += 1) for (const sign of signers) signed.push(sign(round, signed.length));
    byConnection.push(signed);
    await yieldOrStop(stop);
  }
  return byConnection;
}

export function createSignedRequests(devices: readonly FleetDevice[], options: SigningOptions): Promise<Buffer[][]> {
  const { port, readings: count = 1, spacingMs = 1, ageS = 0 } = options;
  const createdS = Math.floor(Date.now() / 1000);
  return presign(devices, options, (device, rounds) => {
    const signer = new HttpSignatureSigner(device);
    return (round) => {
      const pack = createBenchPack(device, count, (index) => {
        const before = (rounds - round) * count - index;
        const value = Math.round(9.80665e6 + Math.sin(before) * 1e4) / 1e6;
        return [0, (createdS - ageS) * 1e6 - before * spacingMs * 1000, value];
      });
      return encodeHttpRequest(signer.sign(pack, createdS, firstNonceAfterBoot(createdS) + round), port);
    };
  });
}

/** Serialises an envelope as a raw HTTP/1.1 request. */
export function encodeHttpRequest({ headers, content }: SignedEnvelope, port: number): Buffer {
  const fields = Object.entries({ Host: `127.0.0.1:${port}`, ...headers }).map(
    ([name, text]) => `${name}: ${text}\r\n`,
  );
  const head = `${TELEMETRY_HTTP_METHOD} ${TELEMETRY_PATH} HTTP/1.1\r\n${fields.join('')}\r\n`;
  return Buffer.concat([Buffer.from(head, 'latin1'), content]);
}
