import { IngestDowntime, OUTAGE_THRESHOLD_US } from '../../../core/telemetry/downtime.ts';
import { readIngestUptime, type IngestUptime } from '../../../platform/redis/ingest-heartbeat.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const REFRESH_INTERVAL_MS = 1000;

/** Tracks ingest outages. It refreshes in the background, so that no alert waits for it. */
export class IngestOutageMonitor {
  readonly #redis: Redis;
  #uptime: IngestUptime = { outages: [], lastBeatUs: undefined };
  #refreshedAtMs = -Infinity;
  #isLoaded = false;
  /** Log time of the first message that was admitted long after the last known heartbeat. */
  #resumedUs = Infinity;

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  get isDue(): boolean {
    return !this.#isLoaded || performance.now() - this.#refreshedAtMs >= REFRESH_INTERVAL_MS;
  }

  /** Only the first call waits. Stale data is safe: it looks like an ongoing outage, which postpones absence alerts. */
  async refresh(): Promise<void> {
    this.#refreshedAtMs = performance.now();
    const reading = this.#read();
    if (this.#isLoaded) reading.catch(() => undefined);
    else await reading;
  }

  /** Records that a message was admitted at this log time. */
  recordArrival(atUs: number): void {
    const { lastBeatUs = Infinity } = this.#uptime;
    // Ingest has just restarted, and its next heartbeat has not been read yet.
    if (atUs > lastBeatUs + OUTAGE_THRESHOLD_US && atUs < this.#resumedUs) this.#resumedUs = atUs;
  }

  /** The outages known at `nowUs`, by the log's clock. */
  at(nowUs: number): IngestDowntime {
    const { outages, lastBeatUs = Infinity } = this.#uptime;
    return new IngestDowntime(
      nowUs <= lastBeatUs + OUTAGE_THRESHOLD_US ? outages : [...outages, [lastBeatUs, this.#resumedUs]],
    );
  }

  async #read(): Promise<void> {
    const uptime = await readIngestUptime(this.#redis);
    if (uptime.lastBeatUs !== this.#uptime.lastBeatUs) this.#resumedUs = Infinity;
    this.#uptime = uptime;
    this.#isLoaded = true;
  }
}
