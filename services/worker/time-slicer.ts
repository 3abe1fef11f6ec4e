import { setImmediate as nextTurn } from 'node:timers/promises';

const SLICE_MS = 2;

/** Splits long work into time slices, so that incoming packs are evaluated in between. */
export class TimeSlicer {
  #sliceStartMs = performance.now();

  /** Await before each unit of work; yields to the event loop once the current slice is used up. */
  next(): Promise<void> | undefined {
    return performance.now() - this.#sliceStartMs < SLICE_MS ? undefined : this.#yield();
  }

  async #yield(): Promise<void> {
    await nextTurn();
    this.#sliceStartMs = performance.now();
  }
}

/** Shared by all callers, as the event loop is. */
let lastReservedTurn = Promise.resolve();

/** Runs blocking work, at most one call for each event loop iteration, so that timers and I/O can run between calls. */
export async function inOwnTurn<T>(work: () => T): Promise<T> {
  lastReservedTurn = lastReservedTurn.then(() => nextTurn());
  await lastReservedTurn;
  return work();
}
