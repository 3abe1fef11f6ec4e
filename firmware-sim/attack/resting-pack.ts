import { createAccelerationPack, type Pack, type AccelerationSample } from '../pack.ts';

/** A sample from a device at rest, stamped with the current time. */
export function createRestingSample(): AccelerationSample {
  return { timeUs: Date.now() * 1000, acceleration: [0, 0, 9.81] };
}

export function createRestingPack(deviceId: string): Pack {
  return createAccelerationPack(deviceId, [createRestingSample()]);
}

export const nowS = (): number => Math.floor(Date.now() / 1000);
