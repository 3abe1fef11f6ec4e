import type { Pool } from 'pg';
import { loadClockSkewSummary } from '../../../control/fleet/devices/device-clock.ts';

/** Counts the devices whose clocks are off by enough to need an operator's attention. */
export class ClockSkewMonitor {
  readonly #database: Pool;
  #off = 0;

  constructor(database: Pool) {
    this.#database = database;
  }

  /** The count at the last refresh. */
  get off(): number {
    return this.#off;
  }

  async refresh(): Promise<void> {
    this.#off = (await loadClockSkewSummary(this.#database, 1)).count;
  }
}
