import type { Position } from '../../core/geo/position.ts';
import { uniformBetweenAt, hash32 } from '../random.ts';
import type { Quake, QuakeSource } from './quake.ts';
import { SHAKING_ENDS_AFTER_S } from './shaking.ts';

export interface QuakeScheduleOptions {
  readonly seed: number;
  /** Unix milliseconds. */
  readonly firstMs: number;
  /** Interval between quakes; 0 for a single quake. */
  readonly everyMs: number;
  /** Station positions; random epicentres fall inside this network. */
  readonly sites: readonly Position[];
  /** Fixed sources to cycle through instead of random ones. */
  readonly sources?: readonly QuakeSource[] | undefined;
}

/** Hash salt that separates this random stream from others with the same seed. */
const QUAKE_SALT = 7;
/** Epicentres stay in this inner fraction of the network, so that stations surround them. */
const INNER_PART = 0.5;
/** Minimum half-width of the epicentre area (about 5 km), for single-station networks. */
const MIN_REACH_DEG = 0.05;

/** Generates a run's quakes deterministically from the seed and each quake's index. */
export class QuakeSchedule {
  readonly #options: QuakeScheduleOptions;
  readonly #active = new Map<number, Quake>();
  /** Origin times of quakes added on request, in order. */
  readonly #extraMs: number[] = [];
  readonly #lat: Range;
  readonly #lon: Range;

  constructor(options: QuakeScheduleOptions) {
    this.#options = options;
    this.#lat = rangeOf(options.sites.map((site) => site.lat));
    this.#lon = rangeOf(options.sites.map((site) => site.lon));
  }

  add(originMs: number): void {
    this.#extraMs.push(originMs);
  }

  /**
   * Quakes that are still shaking at `timeMs`. Returns the same objects on each call, because they are waveform cache
   * keys.
   */
  shakingAt(timeMs: number): readonly Quake[] {
    const fromMs = timeMs - SHAKING_ENDS_AFTER_S * 1000;
    return this.#between(fromMs, timeMs).map(({ number, originMs }) => {
      const known = this.#active.get(number);
      if (known !== undefined) return known;
      // Releases the waveforms of past quakes.
      for (const [past, quake] of this.#active) if (quake.originMs < fromMs) this.#active.delete(past);
      const quake = this.#create(number, originMs);
      this.#active.set(number, quake);
      return quake;
    });
  }

  until(timeMs: number): readonly Quake[] {
    return this.#between(this.#options.firstMs, timeMs).map(({ number, originMs }) => this.#create(number, originMs));
  }

  #between(fromMs: number, toMs: number): readonly { readonly number: number; readonly originMs: number }[] {
    const { firstMs, everyMs } = this.#options;
    const first = everyMs === 0 ? 0 : Math.max(0, Math.ceil((fromMs - firstMs) / everyMs));
    const last = everyMs === 0 ? 0 : Math.floor((toMs - firstMs) / everyMs);
    const all = [];
    for (let number = first; number <= last; number += 1) all.push({ number, originMs: firstMs + number * everyMs });
    // This runs for every sample, and the demo adds a quake every few minutes for as long as it runs.
    const past = this.#extraMs.findLastIndex((originMs) => originMs < fromMs) + 1;
    for (const [index, originMs] of this.#extraMs.slice(past).entries())
      all.push({ number: -1 - past - index, originMs });
    return all.filter(({ originMs }) => originMs >= fromMs && originMs <= toMs);
  }

  #create(number: number, originMs: number): Quake {
    const { seed, sources } = this.#options;
    const between = (low: number, high: number, which: number) =>
      uniformBetweenAt(low, high, seed, QUAKE_SALT, number, which);
    return {
      originMs,
      lat: this.#lat.middle + between(-1, 1, 1) * this.#lat.reach,
      lon: this.#lon.middle + between(-1, 1, 2) * this.#lon.reach,
      depthKm: between(8, 12, 3),
      magnitude: between(5.5, 6, 4),
      ...sources?.at(number % sources.length),
      seed: hash32(seed, QUAKE_SALT, number),
    };
  }
}

interface Range {
  readonly middle: number;
  readonly reach: number;
}

function rangeOf(values: readonly number[]): Range {
  let low = Infinity;
  let high = -Infinity;
  for (const value of values) {
    low = Math.min(low, value);
    high = Math.max(high, value);
  }
  return { middle: (low + high) / 2, reach: Math.max(MIN_REACH_DEG, ((high - low) / 2) * INNER_PART) };
}
