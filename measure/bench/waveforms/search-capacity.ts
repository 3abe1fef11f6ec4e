import { SITES_PER_NETWORK } from '../path/sensor-networks.ts';
import { MAX_SENSORS, roundToWholeNetworks } from './sustained-load.ts';

/** The factor between attempts, until one load has passed and another has failed. */
const STEP = 1.25;
/** The search ends when the lowest load that failed is within this factor of the highest that passed. */
const RESOLUTION = 1.15;

/** Returns the highest number of sensors that passes, or undefined if a single network fails. */
export async function searchCapacity(
  firstSensors: number,
  passes: (sensors: number) => Promise<boolean>,
): Promise<number | undefined> {
  let passed = 0;
  let failed = Infinity;
  let sensors = roundToWholeNetworks(firstSensors);
  while (sensors > passed && sensors < failed && failed > passed * RESOLUTION) {
    if (await passes(sensors)) passed = sensors;
    else failed = sensors;
    sensors = Math.min(MAX_SENSORS, roundToWholeNetworks(nextLoad(passed, failed)));
  }
  return passed === 0 ? undefined : passed;
}

function nextLoad(passed: number, failed: number): number {
  if (failed === Infinity) return Math.max(passed * STEP, passed + SITES_PER_NETWORK);
  return passed === 0 ? failed / STEP : (passed + failed) / 2;
}
