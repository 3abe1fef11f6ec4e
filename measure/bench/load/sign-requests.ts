import { setImmediate as nextTurn } from 'node:timers/promises';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { TELEMETRY_HTTP_METHOD, TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import type { SignedEnvelope } from '../../../firmware-sim/envelope/envelope.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { BENCH_METRIC, BENCH_UNIT } from './bench-fleet.ts';

export interface SigningOptions {
  readonly connections: number;
  /** Requests for each connection. */
  readonly requests: number;
  readonly host: string;
  readonly stop: AbortSignal;
  /** Readings per pack; default 1. */
  readonly readings?: number;
  /** Interval between a device's readings, which keeps their timestamps unique; default 1 ms. */
  readonly spacingMs?: number;
  /** Age of each device's newest reading. */
  readonly ageS?: number;
}

interface Signing {
  readonly id: string;
  readonly signer: HttpSignatureSigner;
}

/** Pre-signs all requests, per connection in send order. Each device uses one connection, so that its nonces ascend. */
export async function createSignedRequests(
  devices: readonly FleetDevice[],
  options: SigningOptions,
): Promise<Buffer[][]> {
  const signing = devices.map((device): Signing => ({ id: device.id, signer: new HttpSignatureSigner(device) }));
  const createdS = Math.floor(Date.now() / 1000);
  const byConnection: Buffer[][] = [];
  for (let connection = 0; connection < options.connections; connection += 1) {
    const own = signing.filter((_, index) => index % options.connections === connection);
    byConnection.push(signForConnection(own, createdS, options));
    await nextTurn();
    options.stop.throwIfAborted();
  }
  return byConnection;
}

function signForConnection(devices: readonly Signing[], createdS: number, options: SigningOptions): Buffer[] {
  const requests: Buffer[] = [];
  const { readings: count = 1, spacingMs = 1, ageS = 0 } = options;
  const rounds = Math.ceil(options.requests / devices.length);
  for (let round = 0; requests.length < options.requests; round += 1) {
    const readings = Array.from({ length: count }, (_, index): readonly [number, number, number] => {
      const before = (rounds - round) * count - index;
      const value = Math.round(9.80665e6 + Math.sin(before) * 1e4) / 1e6;
      return [0, (createdS - ageS) * 1e6 - before * spacingMs * 1000, value];
    });
    for (const { id, signer } of devices) {
      const pack = { deviceId: id, unit: BENCH_UNIT, metrics: [BENCH_METRIC], readings };
      requests.push(
        encodeHttpRequest(signer.sign(pack, createdS, firstNonceAfterBoot(createdS) + round), options.host),
      );
    }
  }
  return requests;
}

/** Serialises an envelope as a raw HTTP/1.1 request. */
export function encodeHttpRequest({ headers, content }: SignedEnvelope, host: string): Buffer {
  const fields = Object.entries({ Host: host, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${TELEMETRY_HTTP_METHOD} ${TELEMETRY_PATH} HTTP/1.1\r\n${fields.join('')}\r\n`;
  return Buffer.concat([Buffer.from(head, 'latin1'), content]);
}
