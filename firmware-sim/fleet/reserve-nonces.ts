import type { FleetStore } from './fleet.ts';
import type { FleetDevice } from './fleet-device.ts';
import { NonceCounter } from './nonce-counter.ts';

/** Creates a nonce counter per device and persists all their high-water marks in one write. */
export function createNonceCounters(
  fleet: FleetStore,
  devices: readonly FleetDevice[],
  createdS: number,
): readonly NonceCounter[] {
  const counters = devices.map(
    ({ id, nonce_reserved }) =>
      new NonceCounter(createdS, nonce_reserved, (mark) => fleet.reserveNonces(new Map([[id, mark]]))),
  );
  const marks = counters.map((counter) => counter.nextMark);
  fleet.reserveNonces(new Map(devices.map(({ id }, index) => [id, marks[index] ?? -1])));
  for (const [index, counter] of counters.entries()) counter.confirmReserved(marks[index] ?? -1);
  return counters;
}
