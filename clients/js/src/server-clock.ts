import type { ClockSample, Connection, ConnectionHandlers } from './connection.ts';
import { monotonicMs } from './globals.ts';

/** The clock is measured again once it may be wrong by more than this. */
const MAX_ERROR_MS = 1000;
/** Of a crystal that nothing corrects. */
const MAX_DRIFT = 50e-6;
/** A larger difference between the wall clock and the monotonic clock means a clock change or sleep. */
const JUMP_MS = 250;
const REMEASURE = { min_ms: 5000, max_ms: 3_600_000 };
/** The longest wait between attempts while there is no measurement at all. */
const UNMEASURED_MAX_MS = 30_000;

/** The server's time. It opens a short second connection when a measurement is too old or too uncertain. */
export class ServerClock {
  readonly #open: (handlers: ConnectionHandlers) => Connection;
  #sample: ClockSample | undefined;
  #roundTripMs = 0;
  /** The wall clock minus the monotonic clock, when last checked. */
  #skewMs = 0;
  #measuring: Connection | undefined;
  #nextMeasurementMs = 0;
  #waitMs = REMEASURE.min_ms;

  constructor(open: (handlers: ConnectionHandlers) => Connection) {
    this.#open = open;
  }

  get isMeasured(): boolean {
    return this.#sample !== undefined;
  }

  /** @param mayMeasure whether the server is reachable */
  now(mayMeasure: boolean): number {
    this.#detectJump();
    if (this.#sample === undefined) return Date.now();
    if (mayMeasure && errorMs(this.#sample) > MAX_ERROR_MS && monotonicMs() >= this.#nextMeasurementMs) this.measure();
    return Date.now() + this.#sample.offsetMs + Math.min(this.#roundTripMs, this.#sample.handshakeMs) / 2;
  }

  /** Takes what a connection has measured, unless the current sample is better and agrees with it. */
  learnFrom(connection: Connection): void {
    const { clockSample: sample, roundTripMs } = connection;
    connection.clockSample = undefined;
    this.#roundTripMs = roundTripMs ?? this.#roundTripMs;
    this.#detectJump();
    const known = this.#sample;
    if (sample === undefined) return;
    const isWorse = known !== undefined && errorMs(sample) > errorMs(known);
    if (isWorse && Math.abs(sample.offsetMs - known.offsetMs) <= errorMs(sample)) return;
    this.#sample = sample;
    if (known === undefined) this.#nextMeasurementMs = monotonicMs() + REMEASURE.min_ms;
  }

  /** Starts a measurement, and returns the milliseconds until the next one is allowed. */
  measure(): number {
    const waitMs = this.#waitMs;
    this.#nextMeasurementMs = monotonicMs() + waitMs;
    this.#waitMs = Math.min(this.isMeasured ? REMEASURE.max_ms : UNMEASURED_MAX_MS, 2 * waitMs);
    this.close();
    const connection = this.#open({
      received: () => {
        connection.close();
        this.learnFrom(connection);
      },
      lost: () => undefined,
    });
    this.#measuring = connection;
    return waitMs;
  }

  close(): void {
    this.#measuring?.close();
  }

  #detectJump(): void {
    const skewMs = Date.now() - monotonicMs();
    const jumpMs = skewMs - this.#skewMs;
    this.#skewMs = skewMs;
    if (this.#sample === undefined || Math.abs(jumpMs) < JUMP_MS) return;
    // The monotonic clock may stop during sleep, so only a backward jump is certain to be a clock change.
    this.#sample = { ...this.#sample, offsetMs: this.#sample.offsetMs - Math.min(0, jumpMs), handshakeMs: Infinity };
    this.#nextMeasurementMs = 0;
    this.#waitMs = REMEASURE.min_ms;
  }
}

const errorMs = ({ handshakeMs, takenMs }: ClockSample): number => handshakeMs + (monotonicMs() - takenMs) * MAX_DRIFT;
