import type { Pool } from 'pg';
import { loadClocksOff } from '../../../control/fleet/devices/clocks-off.ts';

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
    this.#off = (await loadClocksOff(this.#database, 1)).count;
  }
}
