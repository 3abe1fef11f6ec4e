import type { RuleEngineLoad } from '../../../contracts/redis/detection-lag.ts';
import { Activity } from '../../../platform/lifecycle/ticks.ts';

/** Messages that take less rule time than this are not tracked; ingest estimates their cost from their size. */
const MIN_TRACKED_US = 1000;
/** Only this many of the most expensive devices are reported per shard. */
const MAX_DEVICES = 16;
/** Weight of the newest message in a device's moving average. */
const SMOOTHING = 0.3;
/** Time constant of the moving average of rule utilisation. */
const UTILISATION_WINDOW_MS = 500;

/** Rule time between two samples from which a backlog may build up. */
const BUSY_MS = 50;

interface Cost {
  /** Moving average of the rule time; undefined until the second message. */
  readonly us: number | undefined;
  readonly newestUs: number;
}

/**
 * Measures rule time per device. Size alone is a poor estimate: with 60 rules on a metric, a small message costs more
 * than a large one that no rule reads.
 */
export class RuleCostTracker {
  readonly #costs = new Map<number, Map<string, Cost>>();
  /** Signals when rule evaluation has taken `BUSY_MS` since the last sample, which speeds up lag reports. */
  readonly load = new Activity();
  #workedMs = 0;
  #busy = 0;
  #sampledAtMs = performance.now();
  readonly #onRecord: (() => void) | undefined;

  constructor(onRecord?: () => void) {
    this.#onRecord = onRecord;
  }

  record(shard: number, device: string, ms: number): void {
    this.#onRecord?.();
    this.#workedMs += ms;
    if (this.#workedMs >= BUSY_MS) this.load.note();
    const costs = this.#costs.get(shard) ?? new Map<string, Cost>();
    this.#costs.set(shard, costs);
    const newestUs = ms * 1000;
    if (newestUs < MIN_TRACKED_US) {
      costs.delete(device);
      return;
    }
    const before = costs.get(device);
    // Use the smaller of two consecutive measurements, because one may include waiting for a CPU.
    const us = before && Math.min(before.newestUs, newestUs);
    costs.set(device, {
      us: before?.us === undefined || us === undefined ? us : before.us + SMOOTHING * (us - before.us),
      newestUs,
    });
  }

  /** Updates the utilisation. Call once before reading the shards with `of`. */
  sample(nowMs = performance.now()): void {
    const passedMs = nowMs - this.#sampledAtMs;
    if (passedMs <= 0) return;
    const decay = Math.exp(-passedMs / UTILISATION_WINDOW_MS);
    this.#busy = decay * this.#busy + (1 - decay) * Math.min(1, this.#workedMs / passedMs);
    this.#workedMs = 0;
    this.#sampledAtMs = nowMs;
  }

  of(shard: number): RuleEngineLoad {
    const known = [...(this.#costs.get(shard) ?? [])].flatMap(([device, { us }]) =>
      us === undefined ? [] : [[device, us] as const],
    );
    return { busy: this.#busy, packUs: new Map(known.sort(([, a], [, b]) => b - a).slice(0, MAX_DEVICES)) };
  }

  /** Drops the costs of a shard that another worker now owns. */
  dropShard(shard: number): void {
    this.#costs.delete(shard);
  }
}
