import type { DetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { FairShareAllocator } from '../../../core/limits/fair-share-allocator.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { Activity, repeat } from '../../../platform/lifecycle/ticks.ts';
import { UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import type { DetectionLagReader } from './detection-lags.ts';

/** Above this detection lag, alerts would arrive too late. */
const MAX_LAG_MS = 500;
const POLL_INTERVAL_MS = 100;
/** While no message arrives and no shard lags. */
const IDLE_POLL_INTERVAL_MS = 2000;
/** Below this lag and load, which is 40 ms of rule time a second, the lag is read only at this interval. */
const CALM = { lagMs: 50, bytesPerMs: 200, pollIntervalMs: 1000 };
const STALL_MS = 400;
const NO_LAG: DetectionLag = { ms: 0, oldest: undefined, busy: 0, packUs: new Map() };
/** Fixed cost of a pack, in equivalent payload bytes. */
const BYTES_PER_PACK = 200;
/** Typical rule throughput; converts a device's measured rule time into equivalent bytes. */
const BYTES_PER_US = 5;
/** Minimum rule utilisation at which a stalled shard is attributed to load. */
const MIN_BUSY_RATIO = 0.5;
/** Per-shard rate that is always admitted: four accelerometer packs, or 4 ms of rule time, a second. */
const UNTHROTTLED_BYTES_PER_S = 20_000;

/**
 * Sheds load while a shard's detection lags, by limiting each of its devices to a fair share. Runs before signature
 * verification, so that rejected messages use no scarce CPU time.
 */
export class LoadShedder {
  readonly #lags: Pick<DetectionLagReader, 'read'>;
  readonly #log: Logger;
  readonly #shares: readonly FairShareAllocator[];
  /** Latest lag report by shard, with the time since which its oldest entry has not changed. */
  readonly #reports = new Map<number, DetectionLag & { readonly sinceMs: number }>();
  readonly #load = new Activity();
  #behind = 0;
  #isShedding = false;
  #stop: (() => void) | undefined;
  #isPolling = false;
  #lastPoll = { atMs: -Infinity, bytesSince: 0 };

  constructor(lags: Pick<DetectionLagReader, 'read'>, shardCount: number, log: Logger) {
    this.#lags = lags;
    this.#log = log;
    this.#shares = Array.from({ length: shardCount }, () => new FairShareAllocator(UNTHROTTLED_BYTES_PER_S));
  }

  /** Number of shards whose detection lag exceeds the limit. */
  get behind(): number {
    return this.#behind;
  }

  start(): void {
    this.#stop = repeat(
      { pauseMs: POLL_INTERVAL_MS, idle: { pauseMs: IDLE_POLL_INTERVAL_MS, until: this.#load, doze: UNTIL_COMMIT } },
      () => void this.poll(),
    );
  }

  close(): void {
    this.#stop?.();
  }

  /**
   * Charges a message to the device's share; returns false if it must be rejected.
   * @param nowMs monotonic time
   */
  admits(deviceId: string, bytes: number, nowMs = performance.now()): boolean {
    const shard = shardOf(deviceId, this.#shares.length);
    const packUs = this.#reports.get(shard)?.packUs.get(deviceId) ?? 0;
    const weight = Math.max(bytes + BYTES_PER_PACK, packUs * BYTES_PER_US);
    const sinceMs = nowMs - this.#lastPoll.atMs;
    this.#lastPoll.bytesSince += weight;
    const isHeavy = this.#lastPoll.bytesSince >= CALM.bytesPerMs * Math.max(POLL_INTERVAL_MS, sinceMs);
    if (isHeavy || this.#isShedding || sinceMs >= CALM.pollIntervalMs) this.#load.note();
    return this.#shares[shard]?.tryAdmit(deviceId, weight, nowMs) ?? true;
  }

  async poll(nowMs = performance.now()): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    this.#lastPoll = { atMs: nowMs, bytesSince: 0 };
    try {
      this.#adjustShares(await this.#lags.read(), nowMs);
    } catch (error) {
      // Stop throttling: nothing is accepted while Redis is down anyway.
      this.#log.debug({ err: error }, 'failed to read the detection lag');
      this.#adjustShares(new Map(), nowMs);
    } finally {
      this.#isPolling = false;
    }
  }

  #adjustShares(lags: ReadonlyMap<number, DetectionLag>, nowMs: number): void {
    const wasShedding = this.#isShedding;
    this.#behind = 0;
    for (const [shard, shares] of this.#shares.entries()) {
      const lag = lags.get(shard) ?? NO_LAG;
      if (lag.ms >= CALM.lagMs) this.#load.note();
      const isBehind = lag.ms > MAX_LAG_MS;
      if (isBehind) this.#behind += 1;
      const progress = this.#progressOf(shard, lag, nowMs);
      if (progress === 'unknown') continue;
      shares.adjust(lag.ms, isBehind && progress === 'some', nowMs);
      if (progress === 'some') shares.boundQueue(lag.ms, nowMs);
    }
    this.#isShedding = this.#shares.some((shares) => shares.isShedding(nowMs));
    if (this.#isShedding && !wasShedding)
      this.#log.warn({ shards: this.#behind }, 'detection is behind: throttling the heaviest senders');
  }

  /**
   * Returns 'none' if the shard is stalled while rules are mostly idle, because shedding load would not help then, and
   * 'unknown' if there is no new report.
   */
  #progressOf(shard: number, lag: DetectionLag, nowMs: number): 'some' | 'none' | 'unknown' {
    const { ms, oldest, busy } = lag;
    const previous = this.#reports.get(shard);
    const isSame = oldest !== undefined && previous?.oldest === oldest;
    if (isSame && previous.ms === ms) return 'unknown';
    const sinceMs = isSame ? previous.sinceMs : nowMs;
    this.#reports.set(shard, { ...lag, sinceMs });
    return busy < MIN_BUSY_RATIO && nowMs - sinceMs >= STALL_MS ? 'none' : 'some';
  }
}
