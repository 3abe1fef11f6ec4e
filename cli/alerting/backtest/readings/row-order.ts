/** Checks the order of a series' rows. A logger writes them in order, so disorder means a misread time or a second sensor. */
import { CommandFailure } from '../../../../platform/lifecycle/command-failure.ts';
import type { Decisions } from './decisions.ts';
import { formatTime } from './time-text.ts';

/** A clock that is set back for the winter, or corrected, steps by up to about an hour. */
const TOLERATED_STEP_US = 2 * 3_600_000_000;

export interface TimedRow {
  readonly line: number;
  /** The line of its table's header. */
  readonly tableLine: number;
  readonly timeUs: number;
}

interface Steps {
  count: number;
  /** The first time step that is too large to be a clock correction. */
  large?: { readonly from: TimedRow; readonly to: TimedRow };
}

export class RowOrder {
  readonly #subject: string;
  readonly #forward: Steps = { count: 0 };
  readonly #back: Steps = { count: 0 };
  #previous: TimedRow | undefined;
  #earliestUs = Infinity;
  #latestUs = -Infinity;

  /** @param subject names the series in messages */
  constructor(subject: string) {
    this.#subject = subject;
  }

  /** @param isRepeat whether an earlier row has the same time and value, as in downloads that overlap */
  add(row: TimedRow, isRepeat: () => boolean): void {
    const previous = this.#previous;
    if (previous?.tableLine === row.tableLine) this.#step(previous, row);
    else if (previous !== undefined && this.#covers(row) && !isRepeat()) throw this.#overlap(previous, row);
    this.#previous = row;
    this.#earliestUs = Math.min(this.#earliestUs, row.timeUs);
    this.#latestUs = Math.max(this.#latestUs, row.timeUs);
  }

  report(decisions: Decisions): void {
    const { large } = this.#forward.count >= this.#back.count ? this.#back : this.#forward;
    if (large === undefined) return;
    decisions.warn(
      `the time of ${this.#subject} jumps from ${formatTime(large.from.timeUs)} to ${formatTime(large.to.timeUs)} in line ` +
        `${large.to.line}, against the order of the rows: check for wrong dates, a missing AM or PM, or a second sensor`,
    );
  }

  #step(from: TimedRow, to: TimedRow): void {
    if (to.timeUs === from.timeUs) return;
    const steps = to.timeUs > from.timeUs ? this.#forward : this.#back;
    steps.count += 1;
    if (Math.abs(to.timeUs - from.timeUs) > TOLERATED_STEP_US) steps.large ??= { from, to };
  }

  /** A table that begins where an earlier one began, give or take a few rows, or anywhere inside it. */
  #covers({ timeUs }: TimedRow): boolean {
    const rows = this.#forward.count + this.#back.count;
    const intervalUs = rows === 0 ? 0 : (this.#latestUs - this.#earliestUs) / rows;
    const isNewestFirst = this.#back.count > this.#forward.count;
    if (isNewestFirst) return timeUs >= this.#earliestUs && timeUs <= this.#latestUs + intervalUs;
    return timeUs >= this.#earliestUs - intervalUs && timeUs <= this.#latestUs;
  }

  #overlap(previous: TimedRow, row: TimedRow): CommandFailure {
    return new CommandFailure(
      `the tables in lines ${previous.tableLine} and ${row.tableLine} have different readings of ${this.#subject} for the same ` +
        'period, so they may be of two sensors: put each in a file of its own, or add a column "sensor"',
    );
  }
}
