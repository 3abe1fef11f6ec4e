import { TRACE_STEP_MS, TRACE_WINDOW_MS, type StationTrace } from '../../../contracts/api/overview.ts';

const WINDOW_STEPS = TRACE_WINDOW_MS / TRACE_STEP_MS;
/** Room for the samples of a station whose clock is ahead. */
const FUTURE_STEPS = 15_000 / TRACE_STEP_MS;
const SLOTS = WINDOW_STEPS + FUTURE_STEPS + 1;

/** Seven digits keep the noise of a sensor that includes gravity. */
const round = (value: number | undefined): number => Number((value ?? 0).toPrecision(7));

/** Ring buffer of one metric's minimum and maximum per time bucket. Adding a sample twice changes nothing. */
export class TraceBuffer {
  readonly #steps = new Float64Array(SLOTS);
  readonly #min = new Float64Array(SLOTS);
  readonly #max = new Float64Array(SLOTS);
  readonly #changedMs = new Float64Array(SLOTS);
  #newestMs: number | undefined;

  add(timeMs: number, value: number, nowMs: number): void {
    const step = Math.floor(timeMs / TRACE_STEP_MS);
    const age = Math.floor(nowMs / TRACE_STEP_MS) - step;
    if (age > WINDOW_STEPS || age < -FUTURE_STEPS) return;
    const slot = step % SLOTS;
    const isKnown = this.#steps[slot] === step;
    this.#steps[slot] = step;
    this.#min[slot] = isKnown ? Math.min(this.#min[slot] ?? value, value) : value;
    this.#max[slot] = isKnown ? Math.max(this.#max[slot] ?? value, value) : value;
    this.#changedMs[slot] = nowMs;
    this.#newestMs = Math.max(this.#newestMs ?? timeMs, timeMs);
  }

  /** The buckets from the first to the last that changed at or after `sinceMs`. */
  read(nowMs: number, sinceMs: number): Pick<StationTrace, 'newest_at' | 'from_ms' | 'min' | 'max'> {
    const current = Math.floor(nowMs / TRACE_STEP_MS);
    const has = (step: number): boolean => this.#steps[step % SLOTS] === step;
    const isChanged = (step: number): boolean => has(step) && (this.#changedMs[step % SLOTS] ?? 0) >= sinceMs;
    let [first, last] = [current - WINDOW_STEPS, current + FUTURE_STEPS];
    while (first <= last && !isChanged(first)) first += 1;
    while (last >= first && !isChanged(last)) last -= 1;
    const column = (values: Float64Array): (number | null)[] =>
      Array.from({ length: last - first + 1 }, (_, at) =>
        has(first + at) ? round(values[(first + at) % SLOTS]) : null,
      );
    return {
      newest_at: this.#newestMs === undefined ? null : new Date(this.#newestMs).toISOString(),
      from_ms: first * TRACE_STEP_MS,
      min: column(this.#min),
      max: column(this.#max),
    };
  }
}
