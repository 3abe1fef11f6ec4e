import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { PROBE_DEVICE_ID } from '../../../contracts/redis/probe-device.ts';
import type { DeviceClocks } from '../clocks/device-clocks.ts';
import type { StrayReports } from '../security/stray-reports.ts';
import type { PositionsStore } from './positions-store.ts';
import type { ReadingsStore, StoreResult } from './readings-store.ts';

export interface PackStoreParts {
  readonly readings: ReadingsStore;
  readonly positions: PositionsStore;
  readonly strays: StrayReports;
  readonly clocks: DeviceClocks;
}

/** Keeps all that a batch of packs says. When it rejects, the batch is stored again, and what is there already stays as it is. */
export class PackStore {
  readonly #parts: PackStoreParts;

  constructor(parts: PackStoreParts) {
    this.#parts = parts;
  }

  async store(given: readonly AdmittedPack[]): Promise<StoreResult> {
    const { readings, positions, strays, clocks } = this.#parts;
    const packs = given.map((pack) => (pack.device === PROBE_DEVICE_ID ? withoutReadings(pack) : pack));
    const result = await readings.store(packs);
    // What has no place among the readings says nothing of positions either.
    const storable = packs.filter((_, index) => !result.unstorable.has(index));
    await strays.report(await positions.store(storable));
    clocks.observe(packs.filter(({ device }) => device !== PROBE_DEVICE_ID));
    return result;
  }
}

/** What proves the way is no reading of anything. */
const withoutReadings = (pack: AdmittedPack): AdmittedPack => ({
  ...pack,
  ...{ metrics: [], units: [], metric: [], time_us: [], value: [], sum: undefined },
});
