import type { DetectionLag } from '../../../contracts/redis/detection-lag.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { LoadShares } from '../../../core/limits/load-shares.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { DetectionLags } from './detection-lags.ts';

/** An alert about what is accepted would come too late. */
const BEHIND_MS = 500;
const LOOK_EVERY_MS = 100;
const STANDSTILL_MS = 400;
const NO_LAG: DetectionLag = { ms: 0, oldest: undefined, busy: 0, packUs: new Map() };
/** A pack costs something beside its readings. */
const BYTES_PER_PACK = 200;
/** Of a usual pack, rules get so many done. */
const BYTES_PER_US = 5;
/** Of the time, that rules work while load is what holds them up. */
const BUSY = 0.5;
/** Of a shard: two packs of an accelerometer. */
const HARMLESS_BYTES_PER_S = 10_000;

/**
 * Refuses what nobody would watch in time: while detection is behind in a shard, each of its devices may send its fair share.
 * Decided before the signature, because to prove what is refused would take the time that is short.
 */
export class Overload {
  readonly #lags: Pick<DetectionLags, 'read'>;
  readonly #log: Logger;
  readonly #shares: readonly LoadShares[];
  /** The last ones, by shard, and since when they are about the same entry. */
  readonly #reports = new Map<number, DetectionLag & { readonly sinceMs: number }>();
  #behind = 0;
  /** Nobody has to wait. */
  #isEnough = true;
  #timer: NodeJS.Timeout | undefined;
  #isLooking = false;

  constructor(lags: Pick<DetectionLags, 'read'>, shardCount: number, log: Logger) {
    this.#lags = lags;
    this.#log = log;
    this.#shares = Array.from({ length: shardCount }, () => new LoadShares(HARMLESS_BYTES_PER_S));
  }

  /** How many shards are so far behind that devices may be refused. */
  get behind(): number {
    return this.#behind;
  }

  start(): void {
    this.#timer = setInterval(() => void this.look(), LOOK_EVERY_MS);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** @param nowMs monotonic */
  admits(deviceId: string, bytes: number, nowMs = performance.now()): boolean {
    const shard = shardOf(deviceId, this.#shares.length);
    const packUs = this.#reports.get(shard)?.packUs.get(deviceId) ?? 0;
    const weight = Math.max(bytes + BYTES_PER_PACK, packUs * BYTES_PER_US);
    return this.#shares[shard]?.ask(deviceId, weight, nowMs) ?? true;
  }

  async look(nowMs = performance.now()): Promise<void> {
    if (this.#isLooking) return;
    this.#isLooking = true;
    try {
      this.#follow(await this.#lags.read(), nowMs);
    } catch (error) {
      // Without Redis nothing is accepted anyway.
      this.#log.debug({ err: error }, 'how far detection is behind cannot be read');
      this.#follow(new Map(), nowMs);
    } finally {
      this.#isLooking = false;
    }
  }

  #follow(lags: ReadonlyMap<number, DetectionLag>, nowMs: number): void {
    const wasEnough = this.#isEnough;
    this.#behind = 0;
    for (const [shard, shares] of this.#shares.entries()) {
      const lag = lags.get(shard) ?? NO_LAG;
      const isBehind = lag.ms > BEHIND_MS;
      if (isBehind) this.#behind += 1;
      const progress = this.#progressOf(shard, lag, nowMs);
      if (progress !== 'unknown') shares.adjust(lag.ms, isBehind && progress !== 'none', nowMs);
    }
    this.#isEnough = this.#shares.every(({ share }) => share === Infinity);
    if (wasEnough && !this.#isEnough)
      this.#log.warn({ shards: this.#behind }, 'detection is behind: devices that send much are told to come back');
  }

  /**
   * What stands still while rules have little to do does so for another reason than load, and would not go on sooner if less came.
   * Unknown until there is another report.
   */
  #progressOf(shard: number, lag: DetectionLag, nowMs: number): 'some' | 'none' | 'unknown' {
    const { ms, oldest, busy } = lag;
    const known = this.#reports.get(shard);
    const isSame = oldest !== undefined && known?.oldest === oldest;
    if (isSame && known.ms === ms) return 'unknown';
    const sinceMs = isSame ? known.sinceMs : nowMs;
    this.#reports.set(shard, { ...lag, sinceMs });
    return busy < BUSY && nowMs - sinceMs >= STANDSTILL_MS ? 'none' : 'some';
  }
}
