import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import {
  formatContact,
  formatIngestCounts,
  ingestCountsField,
  quarterHourStartS,
  type IngestCounts,
} from '../../../contracts/redis/ingest-counts.ts';
import { updateLastSeen, type LastSeen } from '../../../core/telemetry/last-seen.ts';

/** What waited longer is counted as if it had come then: older quarters are closed. */
const LONGEST_WAIT_MS = 5 * 3_600_000;
/** In which nothing is counted any more. */
const FORGET_AFTER_S = 6 * 3600;

/** Fields to their values. */
export interface ChangedIntake {
  readonly contacts: ReadonlyMap<string, string>;
  readonly figures: ReadonlyMap<string, string>;
}

/**
 * Counts what has come in a shard, and when each device was heard. It is kept together with the place in the log up to which it was
 * counted: what is read again after a crash is not counted twice.
 */
export class ShardIntake {
  readonly #contacts: Map<string, LastSeen>;
  readonly #figures: Map<string, IngestCounts>;
  readonly #heard = new Set<string>();
  readonly #counted = new Set<string>();

  constructor(contacts: Map<string, LastSeen>, figures: Map<string, IngestCounts>) {
    this.#contacts = contacts;
    this.#figures = figures;
  }

  /**
   * @param zones    of the device that sent it
   * @param periodUs its learned reporting interval
   */
  count(pack: AdmittedPack, zones: readonly string[], nowMs: number, periodUs: number | undefined): void {
    const { device, received_us: receivedUs, time_us: times } = pack;
    let newestUs = -Infinity;
    for (const timeUs of times) if (timeUs > newestUs) newestUs = timeUs;
    this.#contacts.set(
      device,
      updateLastSeen(this.#contacts.get(device), { receivedUs, newestUs, readings: times.length, periodUs }),
    );
    this.#heard.add(device);

    const fromS = quarterHourStartS(Math.max(receivedUs / 1000, nowMs - LONGEST_WAIT_MS));
    const field = ingestCountsField(fromS, zones);
    const before = this.#figures.get(field);
    if (before === undefined) this.#forgetClosed(fromS);
    this.#figures.set(field, {
      fromS,
      zones,
      packs: (before?.packs ?? 0) + 1,
      readings: (before?.readings ?? 0) + times.length,
    });
    this.#counted.add(field);
  }

  /** Since the last call. */
  takeChanged(): ChangedIntake {
    const contacts = new Map<string, string>();
    for (const device of this.#heard) {
      const contact = this.#contacts.get(device);
      if (contact !== undefined) contacts.set(device, formatContact(contact));
    }
    const figures = new Map<string, string>();
    for (const field of this.#counted) {
      const intake = this.#figures.get(field);
      if (intake !== undefined) figures.set(field, formatIngestCounts(intake));
    }
    this.#heard.clear();
    this.#counted.clear();
    return { contacts, figures };
  }

  #forgetClosed(nowS: number): void {
    for (const [field, { fromS }] of this.#figures) if (fromS < nowS - FORGET_AFTER_S) this.#figures.delete(field);
  }
}
