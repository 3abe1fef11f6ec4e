import { Downtime, OUTAGE_AFTER_US } from '../../../core/telemetry/downtime.ts';
import { readIngestUptime, type IngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const REFRESH_EVERY_MS = 1000;

/** Knows when ingest was down. It refreshes in the background, so that no alert waits for it. */
export class DowntimeWatch {
  readonly #redis: Redis;
  #uptime: IngestUptime = { outages: [], lastBeatUs: undefined };
  #askedMs = -Infinity;
  #isKnown = false;
  /** The first message that was admitted long after the last known heartbeat. */
  #resumedUs = Infinity;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Only the first call waits. Old knowledge is safe: it looks like an ongoing outage, which postpones absence alerts. */
  async refresh(): Promise<void> {
    if (this.#isKnown && performance.now() - this.#askedMs < REFRESH_EVERY_MS) return;
    this.#askedMs = performance.now();
    const reading = this.#read();
    if (this.#isKnown) reading.catch(() => undefined);
    else await reading;
  }

  /** A message was admitted at this time of the log. */
  noteArrival(atUs: number): void {
    const { lastBeatUs = Infinity } = this.#uptime;
    // Ingest has just come back, or is of release 38b2dba, which writes no heartbeat.
    if (atUs > lastBeatUs + OUTAGE_AFTER_US && atUs < this.#resumedUs) this.#resumedUs = atUs;
  }

  /** @param nowUs by the clock of the log */
  at(nowUs: number): Downtime {
    const { outages, lastBeatUs = Infinity } = this.#uptime;
    return new Downtime(nowUs <= lastBeatUs + OUTAGE_AFTER_US ? outages : [...outages, [lastBeatUs, this.#resumedUs]]);
  }

  async #read(): Promise<void> {
    const uptime = await readIngestUptime(this.#redis);
    if (uptime.lastBeatUs !== this.#uptime.lastBeatUs) this.#resumedUs = Infinity;
    this.#uptime = uptime;
    this.#isKnown = true;
  }
}
