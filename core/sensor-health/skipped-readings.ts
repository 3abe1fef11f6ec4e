/** Readings that were accepted and stored, but that a rule did not evaluate. */

export const READING_SKIP_REASONS = [
  'late',
  'out_of_order',
  'same_time',
  'wrong_unit',
  'not_a_number',
  'missing_axis',
] as const;
export type ReadingSkipReason = (typeof READING_SKIP_REASONS)[number];

export interface SkippedReadings {
  readonly rule: string;
  readonly reason: ReadingSkipReason;
  readonly metric: string;
  readonly count: number;
  readonly lastUs: number;
  /** Consecutive messages with that metric in which the rule skipped something; 0 once it no longer does. */
  readonly streak: number;
}

export interface SkippedReadingRecorder {
  skip(rule: string, reason: ReadingSkipReason, metric: string, count?: number): void;
}

/** Maximum entries per device; the least recent are dropped. */
const MAX_ENTRIES = 32;
const RETENTION_US = 30 * 86_400e6;

/** The skipped readings of one device, by rule and reason. */
export class SkippedReadingCounter implements SkippedReadingRecorder {
  #entries: readonly SkippedReadings[];
  #pending: { rule: string; reason: ReadingSkipReason; metric: string; count: number }[] | undefined;

  constructor(entries: readonly SkippedReadings[] = []) {
    this.#entries = entries;
  }

  /** Most recent first. */
  get entries(): readonly SkippedReadings[] {
    return this.#entries;
  }

  skip(rule: string, reason: ReadingSkipReason, metric: string, count = 1): void {
    const known = this.#pending?.find((each) => each.rule === rule && each.reason === reason);
    if (known === undefined) (this.#pending ??= []).push({ rule, reason, metric, count });
    else known.count += count;
  }

  /** Commits the skips of one message. Returns whether the entries changed. */
  commit(readings: { presentMetrics(): readonly string[] }, nowUs: number): boolean {
    const pending = this.#pending;
    if (pending === undefined && this.#entries.length === 0) return false;
    const hasEnded = ({ streak, metric }: SkippedReadings): boolean =>
      streak > 0 && readings.presentMetrics().includes(metric);
    const isExpired = ({ lastUs }: SkippedReadings): boolean => nowUs - lastUs > RETENTION_US;
    if (pending === undefined && !this.#entries.some((entry) => hasEnded(entry) || isExpired(entry))) return false;
    this.#pending = undefined;
    const others = new Set(this.#entries);
    const renewed = (pending ?? []).map((skipped) => {
      const before = this.#entries.find(({ rule, reason }) => rule === skipped.rule && reason === skipped.reason);
      if (before !== undefined) others.delete(before);
      const { count = 0, streak = 0 } = before ?? {};
      return { ...skipped, count: count + skipped.count, lastUs: nowUs, streak: streak + 1 };
    });
    const rest = [...others]
      .filter((entry) => !isExpired(entry))
      .map((entry) => (hasEnded(entry) ? { ...entry, streak: 0 } : entry));
    this.#entries = [...renewed, ...rest].slice(0, MAX_ENTRIES);
    return true;
  }
}
