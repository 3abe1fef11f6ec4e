import type { DeviceRecord } from '../../../contracts/redis/registry.ts';

export type DeviceLookup = (id: string) => Promise<DeviceRecord | undefined> | DeviceRecord | undefined;

/** Work that yields the id of each device whose record it needs. */
export type DeviceLookups<Result> = Generator<string, Result, DeviceRecord | undefined>;

/** Runs the work to its end, and creates no promise as long as the records are cached. */
export function answerLookups<Result>(
  work: DeviceLookups<Result>,
  deviceOf: DeviceLookup,
  answer?: DeviceRecord,
): Result | Promise<Result> {
  let step = work.next(answer);
  while (step.done !== true) {
    const found = deviceOf(step.value);
    if (found instanceof Promise) return found.then((device) => answerLookups(work, deviceOf, device));
    step = work.next(found);
  }
  return step.value;
}
