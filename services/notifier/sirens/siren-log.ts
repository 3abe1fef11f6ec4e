import { decideSirenState, type SirenAlert } from '../../../core/notifications/siren-state.ts';
import type { TallyWriter } from '../../../platform/redis/tallies.ts';

export type SirenTallies = Pick<TallyWriter, 'set' | 'setOnce'>;

/** Records, for the reports of earthquakes, when a siren confirmed its start and its stop. */
export class SirenLog {
  readonly #tallies: SirenTallies | undefined;
  readonly #channel: string;
  /** The earthquakes since the siren was last off, and whether it confirmed a start for each. */
  readonly #started = new Map<string, boolean>();

  constructor(channel: string, tallies: SirenTallies | undefined) {
    this.#channel = channel;
    this.#tallies = tallies;
  }

  /** @param atMs when the state was decided */
  note(alerts: readonly SirenAlert[], atMs: number, isConfirmed: boolean): void {
    const sounding = alerts.filter((alert) => decideSirenState([alert], atMs));
    for (const { id, rank } of sounding) {
      // Only a real warning has a rank: a test of the siren has no report.
      if (rank === undefined || this.#started.get(id) === true) continue;
      if (!this.#started.has(id)) this.#tallies?.setOnce(id, `siren-due|${this.#channel}`, atMs);
      if (isConfirmed) this.#tallies?.setOnce(id, `siren-on|${this.#channel}`, Date.now());
      this.#started.set(id, isConfirmed);
    }
    if (sounding.length > 0 || !isConfirmed) return;
    for (const [id, wasOn] of this.#started)
      if (wasOn) this.#tallies?.set(id, `siren-off|${this.#channel}`, Date.now());
    this.#started.clear();
  }
}
