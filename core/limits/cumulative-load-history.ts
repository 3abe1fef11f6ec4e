/** Cumulative admitted load over time. Its value at `now - lag` is the load that has been processed. */
export class CumulativeLoadHistory {
  /** Samples in ascending order of time. */
  readonly #points: [atMs: number, sum: number][] = [];
  readonly #retentionMs: number;
  #sum = 0;

  constructor(retentionMs: number) {
    this.#retentionMs = retentionMs;
  }

  get total(): number {
    return this.#sum;
  }

  add(weight: number): void {
    this.#sum += weight;
  }

  mark(nowMs: number): void {
    this.#points.push([nowMs, this.#sum]);
    while ((this.#points[1]?.[0] ?? Infinity) < nowMs - this.#retentionMs) this.#points.shift();
  }

  /** Cumulative load at a time, linearly interpolated and clamped to the retained samples. */
  at(timeMs: number): number {
    const next = this.#points.findIndex(([atMs]) => atMs >= timeMs);
    const after = this.#points[next];
    const before = this.#points[next - 1];
    if (after === undefined) return this.#sum;
    if (before === undefined) return after[1];
    return before[1] + ((after[1] - before[1]) * (timeMs - before[0])) / (after[0] - before[0]);
  }
}
