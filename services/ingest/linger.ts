import { afterPause } from '../../platform/lifecycle/ticks.ts';
import type { SignedMessage } from './message.ts';

/** A larger batch saves no more, and senders with this many requests under way may be waiting for the replies. */
const MAX_HELD = 32;
/** A device that is back this soon may be sending each message after the reply to the last. */
const QUICK_RETURN_MS = 500;
/** A message belongs to a backlog if its newest reading is older than this. */
const BACKLOG_AGE_MS = 5000;
/** How long the sender of such a message is spared the wait. */
const BACKLOG_EXEMPTION_MS = 3000;
const SWEEP_INTERVAL_MS = 10_000;

type Arrival = Pick<SignedMessage, 'source' | 'receivedMs' | 'endsLinger'>;

interface HeldMessage {
  readonly deviceId: string;
  readonly resume: () => void;
}

/**
 * Holds messages until a shared tick, so that they share the wake-ups of ingest, Redis and detection, and one fsync.
 * A message that must not wait takes all held ones along, so they always leave in their order of arrival.
 */
export class Linger {
  readonly #lingerMs: number;
  readonly #held: HeldMessage[] = [];
  /** Monotonic time until which a device or an address does not wait. */
  readonly #exemptUntilMs = new Map<string, number>();
  #sweptMs = 0;
  #cancelTick: (() => void) | undefined;

  constructor(lingerMs: number) {
    this.#lingerMs = lingerMs;
  }

  get waiting(): number {
    return this.#held.length;
  }

  /** Resolves when the message may be verified. */
  wait(deviceId: string, { source, endsLinger }: Arrival): Promise<void> {
    const nowMs = performance.now();
    const isSecond = this.#held.some((held) => held.deviceId === deviceId);
    const isExempt = this.#isExempt(deviceId, nowMs) || (source !== undefined && this.#isExempt(source, nowMs));
    const released = new Promise<void>((resume) => this.#held.push({ deviceId, resume }));
    if (endsLinger === true || isSecond || isExempt || this.#held.length >= MAX_HELD) this.release();
    else this.#cancelTick ??= afterPause({ pauseMs: this.#lingerMs }, nowMs, () => this.release());
    return released;
  }

  /** Exempts the sender of a verified backlog. Its address counts, because a gateway uploads one device after another. */
  noteVerified(deviceId: string, { source, receivedMs }: Arrival, newestReadingUs: number): void {
    if (receivedMs - newestReadingUs / 1000 <= BACKLOG_AGE_MS) return;
    this.#exempt(source ?? deviceId, performance.now() + BACKLOG_EXEMPTION_MS);
  }

  /** Ends the wait of all held messages. */
  release(): void {
    this.#cancelTick?.();
    this.#cancelTick = undefined;
    const nowMs = performance.now();
    for (const { deviceId, resume } of this.#held.splice(0)) {
      this.#exempt(deviceId, nowMs + QUICK_RETURN_MS);
      resume();
    }
    if (nowMs - this.#sweptMs >= SWEEP_INTERVAL_MS) this.#sweep(nowMs);
  }

  #exempt(sender: string, untilMs: number): void {
    if (!this.#isExempt(sender, untilMs)) this.#exemptUntilMs.set(sender, untilMs);
  }

  #isExempt(sender: string, atMs: number): boolean {
    return (this.#exemptUntilMs.get(sender) ?? -Infinity) > atMs;
  }

  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs;
    for (const [sender, untilMs] of this.#exemptUntilMs) {
      if (untilMs <= nowMs) this.#exemptUntilMs.delete(sender);
    }
  }
}
