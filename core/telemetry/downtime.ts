/** A period in which no ingest process accepted readings. Unix microseconds, by the clock of the log. */
export type IngestOutage = readonly [fromUs: number, toUs: number];

/** Ingest is down when its heartbeat, written once a second, is older than this. */
export const OUTAGE_THRESHOLD_US = 5_000_000;

/** How long after an outage the readings that it delayed may still arrive. Gateways retry within 60 s. */
const BACKLOG_WAIT_US = 75_000_000;

/** Platform downtime, which does not count as device silence. */
export class IngestDowntime {
  static readonly NONE = new IngestDowntime([]);
  readonly #outages: readonly IngestOutage[];

  /** @param outages oldest first; an ongoing one ends in the future */
  constructor(outages: readonly IngestOutage[]) {
    this.#outages = outages;
  }

  /** Downtime between a device's last message and a later time. */
  between(seenUs: number, untilUs: number): number {
    let downUs = 0;
    for (let index = this.#outages.length - 1; index >= 0; index -= 1) {
      const [fromUs, toUs] = this.#outages[index] ?? [0, 0];
      // A message from well inside an outage disproves it: only the heartbeat was missing.
      if (seenUs > fromUs + OUTAGE_THRESHOLD_US) break;
      downUs += Math.max(0, Math.min(toUs, untilUs) - Math.max(fromUs, seenUs));
    }
    return downUs;
  }

  /**
   * The start of the first outage whose backlog may still arrive at `nowUs`.
   *
   * @param promptUs arrival of a message that had no backlog behind it
   */
  backlogSinceUs(nowUs: number, promptUs = -Infinity): number | undefined {
    let sinceUs: number | undefined;
    for (let index = this.#outages.length - 1; index >= 0; index -= 1) {
      const [fromUs, toUs] = this.#outages[index] ?? [0, 0];
      if (nowUs >= toUs + BACKLOG_WAIT_US || promptUs > fromUs + OUTAGE_THRESHOLD_US) break;
      if (fromUs <= nowUs) sinceUs = fromUs;
    }
    return sinceUs;
  }

  /** Moves a deadline for the next message by the downtime since the last one. An ongoing outage counts until `nowUs`. */
  extend(seenUs: number, deadlineUs: number, nowUs: number): number {
    let extendedUs = deadlineUs;
    for (const [fromUs, toUs] of this.#outages) {
      if (fromUs >= extendedUs) break;
      if (seenUs > fromUs + OUTAGE_THRESHOLD_US) continue;
      extendedUs += Math.max(0, Math.min(toUs, nowUs) - Math.max(fromUs, seenUs));
    }
    return extendedUs;
  }
}
