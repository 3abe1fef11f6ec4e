/** The `Date` header is rounded down to the second. */
const HEADER_STEP_MS = 1000;
/** A smaller correction pauses the clock instead of setting it back, so that no countdown rises. */
const MAX_PAUSE_MS = 3000;

/** The server's time: from the alert stream while that has measured it, and otherwise from the `Date` header. */
export class PageClock {
  /** The server's clock minus the device's. */
  offsetMs: number;
  readonly #measured: () => number | undefined;
  #lastMs = 0;

  /** @param measured the server's time according to the stream, if it is known */
  constructor(offsetMs: number, measured: () => number | undefined) {
    this.offsetMs = offsetMs;
    this.#measured = measured;
  }

  nowMs(): number {
    const measuredMs = this.#measured();
    if (measuredMs !== undefined) this.offsetMs = measuredMs - Date.now();
    const nowMs = Date.now() + this.offsetMs;
    if (nowMs > this.#lastMs || this.#lastMs - nowMs > MAX_PAUSE_MS) this.#lastMs = nowMs;
    return this.#lastMs;
  }

  /** Moves the offset only as far as the header proves it wrong. @param requestedMs by the device's clock */
  learnFromHeader(dateMs: number, requestedMs: number): void {
    if (Number.isNaN(dateMs)) return;
    this.offsetMs = Math.min(Math.max(this.offsetMs, dateMs - Date.now()), dateMs + HEADER_STEP_MS - requestedMs);
  }
}
