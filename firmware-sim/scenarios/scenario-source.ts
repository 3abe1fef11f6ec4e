import type { SensorSite } from '../ground-motion/shaking.ts';
import type { AccelerationSample, Vector3 } from '../pack.ts';
import type { SampleSource, SampleCallback } from '../pack-source.ts';
import { abortableSleepUntil } from '../pause.ts';
import type { Scenario } from './scenario.ts';

/** Clock errors and network faults applied to a scenario. */
export interface ClockAndNetworkFaults {
  /** The device's clock offset in microseconds; positive is ahead. */
  sensorAt(index: number): { readonly clockErrorUs: number };
  /** Delivery time (Unix microseconds) of a pack completed at `measuredUs`; undefined if it is lost. */
  arrivalUs(index: number, measuredUs: number): number | undefined;
}

export interface ScenarioSourceOptions {
  readonly scenario: Scenario;
  readonly conditions?: ClockAndNetworkFaults | undefined;
  readonly sites: readonly SensorSite[];
  /** Unix microseconds. */
  readonly startUs: number;
  /** Packs per second per device. */
  readonly rate: number;
  readonly samplesPerPack: number;
  /** Run duration; 0 runs until stopped. */
  readonly durationS: number;
  /** Packs that fall due while this returns true are skipped. */
  readonly isPaused?: () => boolean;
}

/** Sensor resolution, in quantisation steps per m/s2. */
const STEPS_PER_MS2 = 100_000;

/**
 * Generates packs from a scenario, with devices staggered evenly over the reporting period. Each pack covers the period
 * that ends at its send time.
 */
export class ScenarioSource implements SampleSource {
  readonly name: string;
  readonly expectedPacks: number | undefined;
  readonly details = {};
  readonly #options: ScenarioSourceOptions;
  readonly #periodUs: number;

  constructor(options: ScenarioSourceOptions) {
    const { scenario, rate, sites, durationS } = options;
    this.name = scenario.name;
    this.#options = options;
    this.#periodUs = 1e6 / rate;
    this.expectedPacks = durationS === 0 ? undefined : Math.floor(durationS * rate * sites.length);
  }

  quakesUntil(timeMs: number) {
    return this.#options.scenario.quakesUntil(timeMs);
  }

  async run(report: SampleCallback, signal: AbortSignal): Promise<void> {
    const { sites, conditions, isPaused } = this.#options;
    const delayed: Promise<void>[] = [];
    const packCount = this.expectedPacks ?? Infinity;
    for (let packIndex = 0; packIndex < packCount; packIndex += 1) {
      const dueUs = this.#dueUs(packIndex);
      await abortableSleepUntil(dueUs / 1000, signal);
      if (signal.aborted) break;
      const index = packIndex % sites.length;
      const site = sites[index];
      if (site === undefined || isPaused?.() === true) continue;
      const samples = this.#samples(site, dueUs);
      const arrivalUs = conditions === undefined ? dueUs : conditions.arrivalUs(index, dueUs);
      if (arrivalUs === undefined) continue;
      if (arrivalUs <= dueUs) report(index, samples);
      else delayed.push(abortableSleepUntil(arrivalUs / 1000, signal).then(() => report(index, samples)));
    }
    await Promise.all(delayed);
  }

  #dueUs(packIndex: number): number {
    return Math.round(this.#options.startUs + ((packIndex + 1) * this.#periodUs) / this.#options.sites.length);
  }

  #samples(site: SensorSite, dueUs: number): readonly AccelerationSample[] {
    const { scenario, samplesPerPack, conditions } = this.#options;
    const clockErrorUs = conditions?.sensorAt(site.index).clockErrorUs ?? 0;
    return Array.from({ length: samplesPerPack }, (_, index) => {
      const timeUs = dueUs - Math.round(((samplesPerPack - 1 - index) * this.#periodUs) / samplesPerPack);
      return { timeUs: timeUs + clockErrorUs, acceleration: quantise(scenario.accelerationAt(site, timeUs)) };
    });
  }
}

function quantise([x, y, z]: Vector3): Vector3 {
  const step = (value: number) => Math.round(value * STEPS_PER_MS2) / STEPS_PER_MS2;
  return [step(x), step(y), step(z)];
}
