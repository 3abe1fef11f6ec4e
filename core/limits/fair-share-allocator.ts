import { CumulativeLoadHistory } from './cumulative-load-history.ts';
import { maxMinFairShare } from './fair-share.ts';

interface SenderLoad {
  /** Offered load per second, as an exponential moving average with time constant `RATE_WINDOW_MS`. */
  rate: number;
  atMs: number;
  readonly firstSeenMs: number;
  /** Negative when the sender has exceeded its share; undefined while it is not throttled. */
  credit: number | undefined;
}

/** Long enough to smooth a sender that sends every few seconds, short enough to forget one that has stopped. */
const RATE_WINDOW_MS = 4000;
const SENDER_TTL_MS = 10 * RATE_WINDOW_MS;
const MEASURE_MS = 1000;
const WARM_UP_MS = 2 * MEASURE_MS;
const MAX_LAG_MS = 10_000;
/** Fraction of the measured throughput to admit during overload. It falls as the lag grows. */
const MAX_ADMIT_FRACTION = 0.95;
const MIN_ADMIT_FRACTION = 0.2;
const ZERO_FRACTION_LAG_MS = 2000;
/** Lag from which the queue is bounded. Lag trails the queue: by the time it is high, too much has been admitted. */
const BOUND_QUEUE_LAG_MS = 250;
/** The queue stays bounded for this long after a rejection, because rejected senders return with their backlog. */
const RECOVERY_MS = 6000;
/** Queue bound, as the time to process it. */
const MAX_QUEUE_MS = 400;
/** A queue of fewer messages is chance, not overload. */
const MIN_QUEUE_MESSAGES = 10;
/** Fraction of the throughput whose fair shares are admitted even when the queue is at its bound. */
const RESERVED_FRACTION = 0.5;
/** Golden-ratio offsets stagger throttled senders, which would otherwise all pass and be rejected in step. */
const GOLDEN = 0.618_034;

/**
 * Allocates fair shares of throughput to senders during overload. Throughput is measured: whatever was admitted before
 * `now - lag` has been processed. Two limits apply to heavy senders: a bound on the queue keeps the lag from growing,
 * and a share below the throughput reduces a lag that is too high already. Loads are in the caller's unit; times are
 * monotonic milliseconds.
 */
export class FairShareAllocator {
  readonly #unthrottledRate: number;
  readonly #senders = new Map<string, SenderLoad>();
  readonly #admitted = new CumulativeLoadHistory(MAX_LAG_MS + MEASURE_MS);
  /** Samples of cumulative processed load, oldest first. */
  readonly #done: [atMs: number, sum: number][] = [];
  #startedAtMs: number | undefined;
  #share = Infinity;
  #phase = 0;
  /** While over `limit` of admitted load is unprocessed, only senders below `reservedShare` are admitted. */
  #queueBound: { readonly processed: number; readonly limit: number; readonly reservedShare: number } | undefined;
  #rejectedAtMs = -Infinity;

  /** @param unthrottledRate total load per second that is too low to cause lag, and so is never throttled */
  constructor(unthrottledRate = 0) {
    this.#unthrottledRate = unthrottledRate;
  }

  /** Maximum load per second for one sender; Infinity while none is throttled. */
  get share(): number {
    return this.#share;
  }

  /** Whether a sender was rejected recently. */
  isShedding(nowMs: number): boolean {
    return nowMs - this.#rejectedAtMs <= RECOVERY_MS;
  }

  get size(): number {
    return this.#senders.size;
  }

  /** Returns whether the load is admitted. It counts towards the sender's offered rate either way. */
  tryAdmit(name: string, weight: number, nowMs: number): boolean {
    let sender = this.#senders.get(name);
    if (sender === undefined) {
      sender = { rate: 0, atMs: nowMs, firstSeenMs: nowMs, credit: undefined };
      this.#senders.set(name, sender);
    }
    const isAllowed =
      this.#fitsQueue(sender, weight, nowMs) && (this.#share === Infinity || this.#take(sender, weight, nowMs));
    sender.rate = decayedRate(sender, nowMs) + (weight * 1000) / RATE_WINDOW_MS;
    sender.atMs = nowMs;
    if (isAllowed) this.#admitted.add(weight);
    else this.#rejectedAtMs = nowMs;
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
    this.#queueBound = undefined;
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
      this.#unthrottledRate,
      fraction * this.#throughputPerS(MEASURE_MS),
      MIN_ADMIT_FRACTION * this.#throughputPerS(RATE_WINDOW_MS),
    );
    const rates = this.#ratesAt(nowMs);
    this.#share = this.#isOverload(rates) ? maxMinFairShare(rates, allowed) : Infinity;
  }

  /** Bounds the queue until the next `adjust`, if the lag is rising or senders were rejected recently. */
  boundQueue(lagMs: number, nowMs: number): void {
    if (lagMs <= BOUND_QUEUE_LAG_MS && !this.isShedding(nowMs)) return;
    if (nowMs - (this.#startedAtMs ?? nowMs) < WARM_UP_MS) return;
    const rates = this.#ratesAt(nowMs);
    if (!this.#isOverload(rates)) return;
    const throughput = Math.max(this.#throughputPerS(MEASURE_MS), this.#throughputPerS(RATE_WINDOW_MS));
    this.#queueBound = {
      processed: this.#done.at(-1)?.[1] ?? 0,
      limit: (throughput * MAX_QUEUE_MS) / 1000,
      // The measured throughput is zero while rules work on one slow message, and light senders must still pass.
      reservedShare: maxMinFairShare(rates, Math.max(this.#unthrottledRate, RESERVED_FRACTION * throughput)),
    };
  }

  #fitsQueue(sender: SenderLoad, weight: number, nowMs: number): boolean {
    if (this.#queueBound === undefined) return true;
    const { processed, limit, reservedShare } = this.#queueBound;
    const queued = this.#admitted.total - processed;
    return queued < Math.max(limit, MIN_QUEUE_MESSAGES * weight) || rateAt(sender, nowMs) <= reservedShare;
  }

  #isOverload(rates: readonly number[]): boolean {
    return rates.reduce((sum, rate) => sum + rate, 0) > this.#unthrottledRate;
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
    return [...this.#senders.values()].map((sender) => rateAt(sender, nowMs));
  }

  #evictIdle(nowMs: number): void {
    for (const [name, { atMs }] of this.#senders) if (nowMs - atMs > SENDER_TTL_MS) this.#senders.delete(name);
  }
}

/** A sender's offered rate, corrected for the average having started at zero, which would make newcomers look small. */
function rateAt(sender: SenderLoad, nowMs: number): number {
  const ageMs = Math.max(MEASURE_MS, nowMs - sender.firstSeenMs);
  return decayedRate(sender, nowMs) / (1 - Math.exp(-ageMs / RATE_WINDOW_MS));
}

function decayedRate({ rate, atMs }: SenderLoad, nowMs: number): number {
  return rate * Math.exp(-Math.max(0, nowMs - atMs) / RATE_WINDOW_MS);
}
