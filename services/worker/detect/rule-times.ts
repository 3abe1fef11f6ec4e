import type { RuleEngineLoad } from '../../../contracts/redis/detection-lag.ts';

/** A pack that takes rules less than this is judged by its size. */
const MUCH_US = 1000;
/** Of a shard; the most expensive ones. */
const MOST_DEVICES = 16;
/** Part that the newest pack of a device has in what is said of it. */
const NEWEST = 0.3;
/** Over which it is measured how busy rules are. */
const MEMORY_MS = 500;

interface Cost {
  /** Undefined after the first pack. */
  readonly us: number | undefined;
  readonly newestUs: number;
}

/** What packs take rules: with 60 rules for a metric, a small pack takes longer than a large one that no rule looks at. */
export class RuleTimes {
  readonly #costs = new Map<number, Map<string, Cost>>();
  #workedMs = 0;
  #busy = 0;
  #lookedAtMs = performance.now();

  note(shard: number, device: string, ms: number): void {
    this.#workedMs += ms;
    const costs = this.#costs.get(shard) ?? new Map<string, Cost>();
    this.#costs.set(shard, costs);
    const newestUs = ms * 1000;
    if (newestUs < MUCH_US) {
      costs.delete(device);
      return;
    }
    const before = costs.get(device);
    // One alone may have waited for a processor.
    const us = before && Math.min(before.newestUs, newestUs);
    costs.set(device, {
      us: before?.us === undefined || us === undefined ? us : before.us + NEWEST * (us - before.us),
      newestUs,
    });
  }

  /** Before the shards are asked for one after the other. */
  look(nowMs = performance.now()): void {
    const passedMs = nowMs - this.#lookedAtMs;
    if (passedMs <= 0) return;
    const kept = Math.exp(-passedMs / MEMORY_MS);
    this.#busy = kept * this.#busy + (1 - kept) * Math.min(1, this.#workedMs / passedMs);
    this.#workedMs = 0;
    this.#lookedAtMs = nowMs;
  }

  of(shard: number): RuleEngineLoad {
    const known = [...(this.#costs.get(shard) ?? [])].flatMap(([device, { us }]) =>
      us === undefined ? [] : [[device, us] as const],
    );
    return { busy: this.#busy, packUs: new Map(known.sort(([, a], [, b]) => b - a).slice(0, MOST_DEVICES)) };
  }

  /** Somebody else has it. */
  leave(shard: number): void {
    this.#costs.delete(shard);
  }
}
