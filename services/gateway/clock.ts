import { randomBytes } from 'node:crypto';

/** A change of the system clock above this is a step, not drift. */
const STEP_MS = 500;
const MIN_ADJUSTMENT_MS = 250;

/**
 * The platform's time, as far as it is known. Many gateways have no battery-backed clock, so steps of the system clock
 * are ignored and only ingest's time moves this one.
 */
export class GatewayClock {
  /** Identifies this run of the process. */
  readonly run = randomBytes(6).toString('base64url');
  /** By run, the error of its timestamps before the first synchronisation. Saved before any of them is sent. */
  readonly correctionsUs: Map<string, number>;
  #offsetMs = 0;
  #systemBaseMs = Date.now() - performance.now();
  #lastStampUs = 0;
  #isSynchronised = false;

  constructor(correctionsUs: Iterable<readonly [string, number]> = []) {
    this.correctionsUs = new Map(correctionsUs);
  }

  get isSynchronised(): boolean {
    return this.#isSynchronised;
  }

  /** Platform time minus system time. */
  get offsetS(): number {
    return this.#offsetMs / 1000;
  }

  nowUs(): number {
    const systemMs = Date.now();
    const baseMs = systemMs - performance.now();
    if (Math.abs(baseMs - this.#systemBaseMs) > STEP_MS) this.#offsetMs -= baseMs - this.#systemBaseMs;
    this.#systemBaseMs = baseMs;
    return Math.round(systemMs + this.#offsetMs) * 1000;
  }

  /** A distinct arrival time: the platform keeps only the first value of a metric at one time. */
  stampUs(): number {
    this.#lastStampUs = Math.max(this.#lastStampUs + 1, this.nowUs());
    return this.#lastStampUs;
  }

  /** @returns whether `correctionsUs` changed */
  synchronise(platformUs: number, uncertaintyMs: number): boolean {
    const errorMs = Math.round((platformUs - this.nowUs()) / 1000);
    const isFirst = !this.#isSynchronised;
    this.#isSynchronised = true;
    if (Math.abs(errorMs) <= uncertaintyMs + MIN_ADJUSTMENT_MS) return false;
    this.#offsetMs += errorMs;
    // After a small step back, stamps keep their order. After a large one they would stay in the future.
    if (isFirst || errorMs < -5000) this.#lastStampUs = 0;
    if (isFirst) this.correctionsUs.set(this.run, errorMs * 1000);
    return isFirst;
  }

  correctionUs(run: string | undefined): number {
    return run === undefined ? 0 : (this.correctionsUs.get(run) ?? 0);
  }
}
