import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import type { ClockOffsetTracker } from '../clocks/clock-offset-tracker.ts';
import type { MovedDeviceReporter } from '../security/moved-device-reporter.ts';
import type { PositionsStore } from './positions-store.ts';
import type { ReadingsStore, StoreReadingsResult } from './readings-store.ts';

export interface PackStoreDependencies {
  readonly readings: ReadingsStore;
  readonly positions: PositionsStore;
  readonly strays: MovedDeviceReporter;
  readonly clocks: ClockOffsetTracker;
}

/** Stores a batch's readings, positions and clock offsets. Idempotent, so a failed batch can be retried. */
export class PackStore {
  readonly #parts: PackStoreDependencies;

  constructor(parts: PackStoreDependencies) {
    this.#parts = parts;
  }

  async store(given: readonly AdmittedPack[]): Promise<StoreReadingsResult> {
    const { readings, positions, strays, clocks } = this.#parts;
    const packs = given.map((pack) => (pack.device === PROBE_DEVICE_ID ? withoutReadings(pack) : pack));
    const result = await readings.store(packs);
    // Ignore the positions in packs that could not be stored.
    const storable = packs.filter((_, index) => !result.unstorable.has(index));
    await strays.report(await positions.store(storable));
    clocks.observe(packs.filter(({ device }) => device !== PROBE_DEVICE_ID));
    return result;
  }
}

/** Health probe messages are not telemetry, so their readings are dropped. */
const withoutReadings = (pack: AdmittedPack): AdmittedPack => ({
  ...pack,
  metrics: [],
  units: [],
  metric: [],
  time_us: [],
  value: [],
  sum: undefined,
  chunks: undefined,
});
