import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import {
  serialiseLastSeen,
  serialiseIngestCounts,
  ingestCountsField,
  quarterHourStartS,
  type IngestCounts,
} from '../../../contracts/redis/ingest-counts.ts';
import { updateLastSeen, type LastSeen } from '../../../core/telemetry/last-seen.ts';
import { countReadings, newestReadingTimeUs } from '../../../core/telemetry/chunk/pack-columns.ts';
import type { SensorHealthMonitor } from '../../../core/sensor-health/sensor-monitor.ts';

/**
 * A message that waited longer is counted as if it had arrived this long ago, because older quarter-hours are closed.
 */
const MAX_BACKDATING_MS = 5 * 3_600_000;
/** Quarter-hours older than this are dropped from memory. */
const RETENTION_S = 6 * 3600;

/** Changed Redis hash fields with their values. */
export interface ChangedIngestStats {
  readonly contacts: ReadonlyMap<string, string>;
  readonly statistics: ReadonlyMap<string, string>;
}

/**
 * Counts a shard's messages and readings, and records when each device was last seen. It is checkpointed together with
 * the log position, so entries that are replayed after a crash are not counted twice.
 */
export class ShardIngestStats {
  readonly #contacts: Map<string, LastSeen>;
  readonly #statistics: Map<string, IngestCounts>;
  readonly #changedContacts = new Set<string>();
  readonly #changedStatistics = new Set<string>();

  constructor(contacts: Map<string, LastSeen>, statistics: Map<string, IngestCounts>) {
    this.#contacts = contacts;
    this.#statistics = statistics;
  }

  /** A live view, by device. */
  get lastSeen(): ReadonlyMap<string, LastSeen> {
    return this.#contacts;
  }

  /** @param zones the sending device's zones */
  count(pack: AdmittedPack, zones: readonly string[], nowMs: number, sensor: SensorHealthMonitor | undefined): void {
    const { device, received_us: receivedUs } = pack;
    const newestUs = newestReadingTimeUs(pack);
    const readings = countReadings(pack);
    const isLearning = sensor && !sensor.hasShownInterval;
    const received = { receivedUs, newestUs, readings, periodUs: sensor?.intervalUs, isLearning };
    if (pack.restated !== true || !this.#contacts.has(device)) {
      this.#contacts.set(device, updateLastSeen(this.#contacts.get(device), received));
      this.#changedContacts.add(device);
    }

    const fromS = quarterHourStartS(Math.max(receivedUs / 1000, nowMs - MAX_BACKDATING_MS));
    const field = ingestCountsField(fromS, zones);
    const before = this.#statistics.get(field);
    if (before === undefined) this.#dropClosed(fromS);
    this.#statistics.set(field, {
      fromS,
      zones,
      packs: (before?.packs ?? 0) + 1,
      readings: (before?.readings ?? 0) + readings,
    });
    this.#changedStatistics.add(field);
  }

  forget(device: string): void {
    if (this.#contacts.delete(device)) this.#changedContacts.add(device);
  }

  /** Returns the fields that have changed since the last call. The value of a forgotten device is empty. */
  takeChanged(): ChangedIngestStats {
    const contacts = new Map<string, string>();
    for (const device of this.#changedContacts) {
      const contact = this.#contacts.get(device);
      contacts.set(device, contact === undefined ? '' : serialiseLastSeen(contact));
    }
    const statistics = new Map<string, string>();
    for (const field of this.#changedStatistics) {
      const intake = this.#statistics.get(field);
      if (intake !== undefined) statistics.set(field, serialiseIngestCounts(intake));
    }
    this.#changedContacts.clear();
    this.#changedStatistics.clear();
    return { contacts, statistics };
  }

  #dropClosed(nowS: number): void {
    for (const [field, { fromS }] of this.#statistics) if (fromS < nowS - RETENTION_S) this.#statistics.delete(field);
  }
}
