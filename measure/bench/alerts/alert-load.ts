import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { createBenchPack } from '../../../testbed/load/bench-fleet.ts';
import type { RequestSource } from '../../../testbed/load/paced-load.ts';
import { encodeHttpRequest } from '../../../testbed/load/sign-requests.ts';

export const READINGS_PER_PACK = 10;
/** Every nth pack of a device raises or clears its alert. */
const ALERT_EVERY = 5;
/** Rule threshold; the reported values alternate between below and above it. */
export const ALERT_THRESHOLD = 10;
const QUIET = 1;
const LOUD = 99;

/** The send time of a pack that raises or clears an alert. */
export interface AlertTriggeringPack {
  readonly kind: 'raised' | 'cleared';
  readonly sentAtMs: number;
}

/**
 * One pack per second, each signed when it is due.
 * @param causes receives the packs that change the device's alert, in send order
 */
export function createAlertRequests(
  device: FleetDevice,
  port: number,
  seconds: number,
  causes: AlertTriggeringPack[],
): RequestSource {
  const signer = new HttpSignatureSigner(device);
  const firstNonce = firstNonceAfterBoot(Math.floor(Date.now() / 1000));
  const valueAfter = (packs: number): number => (Math.floor(packs / ALERT_EVERY) % 2 === 1 ? LOUD : QUIET);
  const at = (position: number): Buffer => {
    const [before, after, endUs] = [valueAfter(position), valueAfter(position + 1), Date.now() * 1000];
    const pack = createBenchPack(device, READINGS_PER_PACK, (index) => {
      const fromEnd = READINGS_PER_PACK - 1 - index;
      return [0, endUs - fromEnd * 90_000, fromEnd === 0 ? after : before];
    });
    const signed = signer.sign(pack, Math.floor(Date.now() / 1000), firstNonce + position);
    if (after !== before) causes.push({ kind: after === LOUD ? 'raised' : 'cleared', sentAtMs: performance.now() });
    return encodeHttpRequest(signed, port);
  };
  return { length: seconds, at };
}
