import type { Pool } from 'pg';
import { loadClockSkewSummary } from '../../../control/fleet/devices/clock-skew.ts';

/** Looks how many devices have clocks that operators should set. */
export class ClocksWatch {
  readonly #database: Pool;
  #off = 0;

  constructor(database: Pool) {
    this.#database = database;
  }

  /** As last seen. */
  get off(): number {
    return this.#off;
  }

  async look(): Promise<void> {
    this.#off = (await loadClockSkewSummary(this.#database, 1)).count;
  }
}
