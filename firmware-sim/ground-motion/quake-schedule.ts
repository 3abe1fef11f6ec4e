import type { Position } from '../../core/geo/position.ts';
import { betweenAt, hash32 } from '../random.ts';
import type { Quake, QuakeSource } from './quake.ts';
import { SHAKING_ENDS_AFTER_S } from './shaking.ts';

export interface QuakeScheduleOptions {
  readonly seed: number;
  /** Unix milliseconds. */
  readonly firstMs: number;
  /** 0: there is only one. */
  readonly everyMs: number;
  /** The network that the quakes shall hit. */
  readonly sites: readonly Position[];
  /** Used in turn, instead of random quakes inside the network. */
  readonly sources?: readonly QuakeSource[] | undefined;
}

/** Tells this use of the seed from others. */
const QUAKES = 7;
/** Epicentres keep to the inner part of the network, so that there are devices all around. */
const INNER_PART = 0.5;
/** For a network of one device, about 5 km. */
const LEAST_REACH_DEG = 0.05;

/** The quakes of a run, each decided by the seed and its number. */
export class QuakeSchedule {
  readonly #options: QuakeScheduleOptions;
  readonly #active = new Map<number, Quake>();
  /** Origin times of quakes added on request. */
  readonly #extraMs: number[] = [];
  readonly #lat: Range;
  readonly #lon: Range;

  constructor(options: QuakeScheduleOptions) {
    this.#options = options;
    this.#lat = rangeOf(options.sites.map((site) => site.lat));
    this.#lon = rangeOf(options.sites.map((site) => site.lon));
  }

  /** One more, on request. */
  add(originMs: number): void {
    this.#extraMs.push(originMs);
  }

  /** Those whose shaking is not over; the same objects each time, because waveforms are cached by them. */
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
    for (const [index, originMs] of this.#extraMs.entries()) all.push({ number: -1 - index, originMs });
    return all.filter(({ originMs }) => originMs >= fromMs && originMs <= toMs);
  }

  #create(number: number, originMs: number): Quake {
    const { seed, sources } = this.#options;
    const between = (low: number, high: number, which: number) => betweenAt(low, high, seed, QUAKES, number, which);
    return {
      originMs,
      lat: this.#lat.middle + between(-1, 1, 1) * this.#lat.reach,
      lon: this.#lon.middle + between(-1, 1, 2) * this.#lon.reach,
      depthKm: between(8, 12, 3),
      magnitude: between(5.5, 6, 4),
      ...sources?.at(number % sources.length),
      seed: hash32(seed, QUAKES, number),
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
  return { middle: (low + high) / 2, reach: Math.max(LEAST_REACH_DEG, ((high - low) / 2) * INNER_PART) };
}
