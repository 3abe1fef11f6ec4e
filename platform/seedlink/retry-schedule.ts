/** When to connect again: soon after an outage, because every second delays a warning, but without pestering a server. */

const FIRST_WAIT_MS = 1000;
const OUTAGE_WAIT_MS = 2000;
/** In a long outage, waiting adds at most this share to its length. */
const OUTAGE_SHARE = 0.01;
const MAX_WAIT_MS = 60_000;
/** A server that keeps a connection for this long has not turned it away, even if its stations are silent. */
const ACCEPTED_MS = 30_000;

export interface FailedConnection {
  readonly startedMs: number;
  readonly endedMs: number;
  /** The server introduced itself. Behind a proxy, one that is down still accepts connections. */
  readonly wasGreeted: boolean;
  /** Time of the last record received, on this or an earlier connection. */
  readonly lastRecordMs: number;
}

export class RetrySchedule {
  #outageStartMs: number | undefined;
  #refusalWaitMs = FIRST_WAIT_MS;

  /** The wait is shortened at random, so that gateways do not all return at once. */
  nextWaitMs(failed: FailedConnection): number {
    const waitMs = failed.wasGreeted ? this.#afterAnswer(failed) : this.#duringOutage(failed);
    return waitMs * (0.5 + Math.random() / 2);
  }

  #duringOutage({ endedMs, lastRecordMs }: FailedConnection): number {
    if (this.#outageStartMs === undefined || this.#outageStartMs < lastRecordMs) this.#outageStartMs = endedMs;
    const shareMs = (endedMs - this.#outageStartMs) * OUTAGE_SHARE;
    return Math.min(MAX_WAIT_MS, Math.max(OUTAGE_WAIT_MS, shareMs));
  }

  /** Doubles while the server refuses the request, or drops each connection after a few records. */
  #afterAnswer({ startedMs, endedMs, lastRecordMs }: FailedConnection): number {
    const hasWorked = lastRecordMs - startedMs >= this.#refusalWaitMs || endedMs - startedMs >= ACCEPTED_MS;
    if (hasWorked) {
      this.#outageStartMs = undefined;
      this.#refusalWaitMs = FIRST_WAIT_MS;
    }
    const waitMs = this.#refusalWaitMs;
    this.#refusalWaitMs = Math.min(MAX_WAIT_MS, waitMs * 2);
    return waitMs;
  }
}
