import { AdmittedCurve } from './admitted-curve.ts';
import { fairShare } from './fair-share.ts';

interface Sender {
  /** Of all that it sent, a second: an average that forgets with `MEMORY_MS`. */
  rate: number;
  atMs: number;
  /** Below 0 it has had more than its share; undefined since nobody was refused. */
  credit: number | undefined;
}

/** Who sends every few seconds has a steady rate by it, and who has stopped is soon forgotten. */
const MEMORY_MS = 4000;
const FORGET_AFTER_MS = 10 * MEMORY_MS;
/** Over which it is measured what gets done. */
const MEASURE_MS = 1000;
const LEARN_MS = 2 * MEASURE_MS;
const LONGEST_LAG_MS = 10_000;
/** Part of what gets done that is let through while more waits: less, the longer it waits. */
const MOST_PART = 0.95;
const LEAST_PART = 0.2;
const NO_PART_AT_MS = 2000;
/** Spreads those who are cut over time: without it all of them pass at once and are refused at once. */
const GOLDEN = 0.618_034;

/**
 * Who may send how much while more comes than gets done. Loads are weights of the caller's choice; times are monotonic
 * milliseconds. What gets done is not known beforehand: what was let through up to the lag is done, and so is measured.
 */
export class LoadShares {
  readonly #mostHarmless: number;
  readonly #senders = new Map<string, Sender>();
  readonly #admitted = new AdmittedCurve(LONGEST_LAG_MS + MEASURE_MS);
  /** When this much was done, oldest first. */
  readonly #done: [atMs: number, sum: number][] = [];
  #beganAtMs: number | undefined;
  #share = Infinity;
  #turn = 0;

  /** @param mostHarmless load of all together, a second, that cannot be why something is behind */
  constructor(mostHarmless = 0) {
    this.#mostHarmless = mostHarmless;
  }

  /** The most that one sender gets, a second; Infinity while nobody is refused. */
  get share(): number {
    return this.#share;
  }

  get size(): number {
    return this.#senders.size;
  }

  /** Whether this may pass. It counts as sent either way. */
  ask(name: string, weight: number, nowMs: number): boolean {
    let sender = this.#senders.get(name);
    if (sender === undefined) {
      sender = { rate: 0, atMs: nowMs, credit: undefined };
      this.#senders.set(name, sender);
    }
    const isAllowed = this.#share === Infinity || this.#take(sender, weight, nowMs);
    sender.rate = rateAt(sender, nowMs) + (weight * 1000) / MEMORY_MS;
    sender.atMs = nowMs;
    if (isAllowed) this.#admitted.add(weight);
    return isAllowed;
  }

  /**
   * To be called several times a second.
   *
   * @param lagMs how old the oldest of what is not done yet is
   * @param mayRefuse whether it is so old that somebody has to wait
   */
  adjust(lagMs: number, mayRefuse: boolean, nowMs: number): void {
    this.#beganAtMs ??= nowMs;
    this.#admitted.mark(nowMs);
    // What is older than is remembered has not moved on since.
    const done = lagMs > LONGEST_LAG_MS ? (this.#done.at(-1)?.[1] ?? 0) : this.#admitted.at(nowMs - lagMs);
    this.#done.push([nowMs, done]);
    while ((this.#done[1]?.[0] ?? Infinity) <= nowMs - MEMORY_MS) this.#done.shift();
    if (!mayRefuse) {
      if (this.#share !== Infinity) for (const sender of this.#senders.values()) sender.credit = undefined;
      this.#share = Infinity;
      this.#forget(nowMs);
      return;
    }
    // Right after a start there is nothing to measure by.
    if (nowMs - this.#beganAtMs < LEARN_MS) return;
    const part = Math.max(LEAST_PART, MOST_PART * (1 - lagMs / NO_PART_AT_MS));
    // Rules may be busy in other shards for a second: that leaves nobody without a share.
    const allowed = Math.max(part * this.#donePerS(MEASURE_MS), LEAST_PART * this.#donePerS(MEMORY_MS));
    const rates = this.#ratesAt(nowMs);
    const isOverload = rates.reduce((sum, rate) => sum + rate, 0) > this.#mostHarmless;
    this.#share = isOverload ? fairShare(rates, allowed) : Infinity;
  }

  /** In so long up to the last look, or since the first one. */
  #donePerS(overMs: number): number {
    const [nowMs, done] = this.#done.at(-1) ?? [0, 0];
    const [sinceMs, before] = this.#done.findLast(([atMs], index) => index === 0 || atMs <= nowMs - overMs) ?? [0, 0];
    return ((done - before) * 1000) / (nowMs - sinceMs);
  }

  #take(sender: Sender, weight: number, nowMs: number): boolean {
    const share = this.#share;
    const isBelowShare = rateAt(sender, nowMs) <= share;
    if (isBelowShare) {
      sender.credit = undefined;
      return true;
    }
    if (sender.credit === undefined) {
      this.#turn = (this.#turn + GOLDEN) % 1;
      sender.credit = -weight * this.#turn;
    }
    sender.credit = Math.min(0, sender.credit + ((nowMs - sender.atMs) / 1000) * share);
    if (sender.credit < 0) return false;
    sender.credit -= weight;
    return true;
  }

  #ratesAt(nowMs: number): number[] {
    // Averages that began at 0 are too low by this at first.
    const known = 1 - Math.exp(-(nowMs - (this.#beganAtMs ?? nowMs)) / MEMORY_MS);
    return [...this.#senders.values()].map((sender) => rateAt(sender, nowMs) / known);
  }

  #forget(nowMs: number): void {
    for (const [name, { atMs }] of this.#senders) if (nowMs - atMs > FORGET_AFTER_MS) this.#senders.delete(name);
  }
}

function rateAt({ rate, atMs }: Sender, nowMs: number): number {
  return rate * Math.exp(-Math.max(0, nowMs - atMs) / MEMORY_MS);
}
