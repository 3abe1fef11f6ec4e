import { AdmittedCurve } from './admitted-curve.ts';
import { fairShare } from './fair-share.ts';

interface SenderLoad {
  /** Offered load per second, as an exponential moving average with time constant `RATE_WINDOW_MS`. */
  rate: number;
  atMs: number;
  /** Negative when the sender has exceeded its share; undefined while it is not throttled. */
  credit: number | undefined;
}

/** Long enough to smooth a sender that sends every few seconds, short enough to forget one that has stopped. */
const RATE_WINDOW_MS = 4000;
const SENDER_TTL_MS = 10 * RATE_WINDOW_MS;
/** Window over which throughput is measured. */
const MEASURE_MS = 1000;
const WARM_UP_MS = 2 * MEASURE_MS;
const MAX_LAG_MS = 10_000;
/** Fraction of the measured throughput to admit during overload. It falls as the lag grows. */
const MAX_ADMIT_FRACTION = 0.95;
const MIN_ADMIT_FRACTION = 0.2;
const ZERO_FRACTION_LAG_MS = 2000;
/** Golden-ratio offsets stagger throttled senders, which would otherwise all pass and be rejected in step. */
const GOLDEN = 0.618_034;

/**
 * Allocates fair shares of throughput to senders during overload. Throughput is measured: whatever was admitted before
 * `now - lag` has been processed. Loads are in the caller's unit; times are monotonic milliseconds.
 */
export class LoadShares {
  readonly #unthrottledRate: number;
  readonly #senders = new Map<string, SenderLoad>();
  readonly #admitted = new AdmittedCurve(MAX_LAG_MS + MEASURE_MS);
  /** Samples of cumulative processed load, oldest first. */
  readonly #done: [atMs: number, sum: number][] = [];
  #startedAtMs: number | undefined;
  #share = Infinity;
  #phase = 0;

  /** @param unthrottledRate total load per second that is too low to cause lag, and so is never throttled */
  constructor(unthrottledRate = 0) {
    this.#unthrottledRate = unthrottledRate;
  }

  /** Maximum load per second for one sender; Infinity while none is throttled. */
  get share(): number {
    return this.#share;
  }

  get size(): number {
    return this.#senders.size;
  }

  /** Returns whether the load is admitted. It counts towards the sender's offered rate either way. */
  tryAdmit(name: string, weight: number, nowMs: number): boolean {
    let sender = this.#senders.get(name);
    if (sender === undefined) {
      sender = { rate: 0, atMs: nowMs, credit: undefined };
      this.#senders.set(name, sender);
    }
    const isAllowed = this.#share === Infinity || this.#take(sender, weight, nowMs);
    sender.rate = rateAt(sender, nowMs) + (weight * 1000) / RATE_WINDOW_MS;
    sender.atMs = nowMs;
    if (isAllowed) this.#admitted.add(weight);
    return isAllowed;
  }

  /**
   * Recomputes the share. Call several times a second.
   * @param lagMs age of the oldest unprocessed load
   * @param mayThrottle whether the lag justifies throttling
   */
  adjust(lagMs: number, mayThrottle: boolean, nowMs: number): void {
    this.#startedAtMs ??= nowMs;
    this.#admitted.mark(nowMs);
    // If the lag exceeds the retained history, assume no progress.
    const done = lagMs > MAX_LAG_MS ? (this.#done.at(-1)?.[1] ?? 0) : this.#admitted.at(nowMs - lagMs);
    this.#done.push([nowMs, done]);
    while ((this.#done[1]?.[0] ?? Infinity) <= nowMs - RATE_WINDOW_MS) this.#done.shift();
    if (!mayThrottle) {
      if (this.#share !== Infinity) for (const sender of this.#senders.values()) sender.credit = undefined;
      this.#share = Infinity;
      this.#evictIdle(nowMs);
      return;
    }
    // Throughput cannot be measured yet just after startup.
    if (nowMs - this.#startedAtMs < WARM_UP_MS) return;
    const fraction = Math.max(MIN_ADMIT_FRACTION, MAX_ADMIT_FRACTION * (1 - lagMs / ZERO_FRACTION_LAG_MS));
    // The longer window keeps shares above zero when rules spend a second on other shards.
    const allowed = Math.max(
      fraction * this.#throughputPerS(MEASURE_MS),
      MIN_ADMIT_FRACTION * this.#throughputPerS(RATE_WINDOW_MS),
    );
    const rates = this.#ratesAt(nowMs);
    const isOverload = rates.reduce((sum, rate) => sum + rate, 0) > this.#unthrottledRate;
    this.#share = isOverload ? fairShare(rates, allowed) : Infinity;
  }

  /** Processed load per second over the last `overMs`, or since the first sample. */
  #throughputPerS(overMs: number): number {
    const [nowMs, done] = this.#done.at(-1) ?? [0, 0];
    const [sinceMs, before] = this.#done.findLast(([atMs], index) => index === 0 || atMs <= nowMs - overMs) ?? [0, 0];
    return ((done - before) * 1000) / (nowMs - sinceMs);
  }

  #take(sender: SenderLoad, weight: number, nowMs: number): boolean {
    const share = this.#share;
    const isBelowShare = rateAt(sender, nowMs) <= share;
    if (isBelowShare) {
      sender.credit = undefined;
      return true;
    }
    if (sender.credit === undefined) {
      this.#phase = (this.#phase + GOLDEN) % 1;
      sender.credit = -weight * this.#phase;
    }
    sender.credit = Math.min(0, sender.credit + ((nowMs - sender.atMs) / 1000) * share);
    if (sender.credit < 0) return false;
    sender.credit -= weight;
    return true;
  }

  #ratesAt(nowMs: number): number[] {
    // Bias correction for moving averages that started at zero.
    const bias = 1 - Math.exp(-(nowMs - (this.#startedAtMs ?? nowMs)) / RATE_WINDOW_MS);
    return [...this.#senders.values()].map((sender) => rateAt(sender, nowMs) / bias);
  }

  #evictIdle(nowMs: number): void {
    for (const [name, { atMs }] of this.#senders) if (nowMs - atMs > SENDER_TTL_MS) this.#senders.delete(name);
  }
}

function rateAt({ rate, atMs }: SenderLoad, nowMs: number): number {
  return rate * Math.exp(-Math.max(0, nowMs - atMs) / RATE_WINDOW_MS);
}
