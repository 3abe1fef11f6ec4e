/**
 * Groups a formula's readings into rows, each of which gives one result. A row is one reading of each of several inputs,
 * taken within a second. It is settled once every input has a reading in it or after it. Until then it waits, because
 * readings that belong together may arrive apart: for a second, or if it is late, until its upload has ended.
 */
import type { MetricReading } from '../formula/input-reading.ts';
import type { FormulaProgram } from '../formula/program.ts';
import type { HeldValue } from '../series/series-store.ts';
import { heldInputsOf, newestOf, readingOf, type PendingResult, type WaitingInput } from './formula.ts';

export const ROW_SPAN_US = 1_000_000;

export class FormulaRows {
  /** Each input as of the row that was taken last. */
  readonly inputs: MetricReading[];
  /** The time of that row, which is that of its newest input. */
  timeUs: number;
  readonly #inputCount: number;
  /** Each input's newest reading, whether or not it waits. */
  readonly #newest: MetricReading[];
  /** Sorted by time. Those before `#next` have been taken. */
  readonly #waiting: WaitingInput[];
  #next = 0;

  constructor(program: FormulaProgram, held: readonly HeldValue[], pending: PendingResult | undefined) {
    const newest = heldInputsOf(program, held);
    const waiting = pending?.waiting?.filter(({ metric }) => program.metrics.includes(metric)) ?? [];
    this.#inputCount = program.metrics.length;
    this.#newest = newest;
    this.#waiting = waiting;
    this.inputs = [];
    for (const each of newest) {
      const input = readingOf(waiting, each.metric) ? readingOf(pending?.inputs ?? [], each.metric) : each;
      if (input !== undefined) this.inputs.push(input);
    }
    this.timeUs = newestOf(this.inputs)?.timeUs ?? -Infinity;
    // A result that is pending without readings, as release 0.6.0 leaves it, is that of the held values.
    const last = pending !== undefined && waiting.length === 0 ? newestOf(newest) : undefined;
    if (last !== undefined) waiting.push(last);
  }

  get size(): number {
    return this.#waiting.length - this.#next;
  }

  /** The reading that begins the next row. */
  get first(): WaitingInput | undefined {
    return this.#waiting[this.#next];
  }

  get waiting(): readonly WaitingInput[] {
    return this.#next === 0 ? this.#waiting : this.#waiting.slice(this.#next);
  }

  /** Whether no reading can arrive any more that belongs to the next row. */
  get isSettled(): boolean {
    const { first } = this;
    if (first === undefined || this.#newest.length < this.#inputCount) return false;
    const fromUs = Math.max(first.timeUs, this.timeUs);
    return this.#newest.every(({ timeUs }) => timeUs >= fromUs);
  }

  /** The inputs after all rows, if that is only one. */
  get onlyRow(): readonly MetricReading[] | undefined {
    const { waiting, first } = this;
    const isOneRow = waiting.every(
      (each) => readingOf(waiting, each.metric) === each && each.timeUs - (first?.timeUs ?? 0) < ROW_SPAN_US,
    );
    return isOneRow ? this.#newest : undefined;
  }

  newestUsOf(metric: string): number {
    return readingOf(this.#newest, metric)?.timeUs ?? -Infinity;
  }

  /** @param reading must not be older than the newest of its metric */
  add(reading: WaitingInput): void {
    setReading(this.#newest, reading);
    const waiting = this.#waiting;
    let at = waiting.length;
    while (at > this.#next && (waiting[at - 1]?.timeUs ?? 0) > reading.timeUs) at -= 1;
    if (at === waiting.length) waiting.push(reading);
    else waiting.splice(at, 0, reading);
  }

  /** Moves the next row into `inputs`, and returns its last reading. Readings from before the previous row join it. */
  take(): WaitingInput | undefined {
    const fromUs = Math.max(this.first?.timeUs ?? -Infinity, this.timeUs);
    let last: WaitingInput | undefined;
    this.timeUs = fromUs;
    for (let reading = this.first; reading !== undefined && this.#joins(reading, fromUs); reading = this.first) {
      setReading(this.inputs, reading);
      this.timeUs = Math.max(this.timeUs, reading.timeUs);
      this.#next += 1;
      last = reading;
    }
    return last;
  }

  #joins({ metric, timeUs, isLate }: WaitingInput, fromUs: number): boolean {
    if (timeUs <= this.timeUs) return true;
    const previousUs = readingOf(this.inputs, metric)?.timeUs ?? -Infinity;
    // In a backlog, half the reporting interval keeps a reading from being combined with those of the previous report.
    const spanUs = isLate === true ? Math.min(ROW_SPAN_US, (timeUs - previousUs) / 2) : ROW_SPAN_US;
    return previousUs < fromUs && timeUs - fromUs < spanUs;
  }
}

function setReading(readings: MetricReading[], reading: MetricReading): void {
  const before = readingOf(readings, reading.metric);
  readings[before === undefined ? readings.length : readings.indexOf(before)] = reading;
}
