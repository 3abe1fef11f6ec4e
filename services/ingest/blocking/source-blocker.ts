import {
  formatBlockedSource,
  type SourceBlockChange,
  type BlockedSource,
} from '../../../contracts/redis/source-block.ts';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';
import { isBlockAhead, type BlockBackoffPolicy, type BlockPeriod } from '../../../core/limits/block-period.ts';
import type { FailureScorePolicy } from '../../../core/limits/failure-score.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { SourceBlockStore } from '../../../platform/redis/source-blocks.ts';
import { Activity, repeat } from '../../../platform/lifecycle/ticks.ts';
import { UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import { rejectedOutcome, type RejectedOutcome } from '../outcome.ts';
import { SourceBlockCache, type ExpiredBlock } from './source-block-cache.ts';
import type { AuthFailure } from './failure.ts';
import type { BlockingMetrics } from './blocking-metrics.ts';
import type { NetworkBlocklist } from './network-blocks.ts';
import { RecentlyAdmittedSenders, ADMISSION_REPORT_TTL_MS } from './recent-admissions.ts';
import type { SecurityEventReporter } from './security-reporter.ts';
import { AuthFailureTracker } from './failure-tracker.ts';

export interface SourceBlockerDependencies {
  readonly blocks: SourceBlockStore;
  readonly networks: NetworkBlocklist;
  readonly reporter: SecurityEventReporter;
  readonly metrics: BlockingMetrics;
}

export interface SourceBlockerOptions {
  readonly failures: FailureScorePolicy;
  readonly terms: BlockBackoffPolicy;
  readonly log: Logger;
}

/** Maximum delay until a block by another process or an operator takes effect here. */
const SYNC_INTERVAL_MS = 250;
/** The same while no request arrives. */
const IDLE_SYNC_INTERVAL_MS = 1000;
const REPORT_INTERVAL_MS = 1000;
const SWEEP_INTERVAL_MS = 10_000;
/** Grace period after a block; capped at the length of a first block. */
const MAX_GRACE_MS = 10_000;

/**
 * Rejects sources that failed too often or that an operator has blocked. Per-message checks use memory only. New blocks
 * are written to Redis, which shares them between processes and across restarts.
 */
export class SourceBlocker {
  readonly #parts: SourceBlockerDependencies;
  readonly #options: SourceBlockerOptions;
  readonly #admissions = new RecentlyAdmittedSenders();
  readonly #suspects: AuthFailureTracker;
  readonly #active: SourceBlockCache;
  readonly #pendingBlocks = new Set<string>();
  readonly #stops: (() => void)[] = [];
  readonly #requests = new Activity();
  #syncing = false;
  #loaded = false;

  constructor(parts: SourceBlockerDependencies, options: SourceBlockerOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#suspects = new AuthFailureTracker(options.failures, this.#admissions);
    this.#active = new SourceBlockCache(Math.min(MAX_GRACE_MS, options.terms.firstMs));
  }

  get blocks(): number {
    return this.#active.size;
  }

  get suspects(): number {
    return this.#suspects.size;
  }

  /** Resolves after the first attempt to load existing blocks. A failed load is retried in the background. */
  async start(): Promise<void> {
    await this.#trySync();
    this.#stops.push(
      repeat(
        {
          pauseMs: SYNC_INTERVAL_MS,
          idle: { pauseMs: IDLE_SYNC_INTERVAL_MS, until: this.#requests, doze: UNTIL_COMMIT },
        },
        () => void this.#trySync(),
      ),
      repeat({ pauseMs: REPORT_INTERVAL_MS }, () => this.#report()),
      repeat({ pauseMs: SWEEP_INTERVAL_MS }, () => this.#sweep(Date.now())),
    );
  }

  async close(): Promise<void> {
    for (const stop of this.#stops) stop();
    await this.#parts.reporter.flush(Date.now(), true);
  }

  /** Runs before any lookup, so that a blocked address cannot learn which API keys are valid. */
  checkAddress(source: string | undefined, nowMs: number): RejectedOutcome | undefined {
    if (source === undefined) return undefined;
    this.#requests.note();
    const byOperatorUntilMs = this.#parts.networks.blockedUntil(source, nowMs);
    if (byOperatorUntilMs !== undefined)
      return blockedOutcome('an operator has blocked this network', byOperatorUntilMs, nowMs);
    const untilMs = this.#active.addressUntil(source, nowMs);
    return untilMs === undefined
      ? undefined
      : blockedOutcome('too many invalid API keys from this address', untilMs, nowMs);
  }

  checkPair(source: string | undefined, claimant: string, nowMs: number): RejectedOutcome | undefined {
    if (source === undefined) return undefined;
    const untilMs = this.#active.pairUntil(source, claimant, nowMs);
    return untilMs === undefined
      ? undefined
      : blockedOutcome('too many failed requests for this device or API key from this address', untilMs, nowMs);
  }

  recordAdmission(source: string | undefined, deviceId: string, nowMs: number): void {
    if (source !== undefined) this.#admissions.record(source, deviceId, nowMs);
  }

  recordFailure(failure: AuthFailure, nowMs: number): void {
    const { kind, code, source, claimant } = failure;
    const device = claimant === undefined || claimant.startsWith('@') ? null : claimant;
    this.#parts.reporter.count({ kind, code, device, address: source ?? null }, nowMs);
    const suspect = this.#suspects.decide(failure, nowMs);
    if (suspect === undefined || this.#active.has(suspect)) return;
    const name = formatBlockedSource(suspect);
    if (this.#pendingBlocks.has(name)) return;
    this.#pendingBlocks.add(name);
    void this.#block(suspect, nowMs).finally(() => this.#pendingBlocks.delete(name));
  }

  async #block(source: BlockedSource, nowMs: number): Promise<void> {
    const { blocks, metrics } = this.#parts;
    let verdict: BlockPeriod | 'admitted';
    try {
      // Flush recent admissions first: they exempt a source from blocking.
      await this.#flushAdmissions();
      verdict = await blocks.block(source, this.#options.terms, nowMs);
    } catch (error) {
      // Nothing is admitted while Redis is down, so delaying the block does no harm.
      this.#options.log.debug({ err: error }, 'a source could not be blocked');
      return;
    }
    this.#suspects.reset(source);
    if (verdict === 'admitted') {
      this.#admissions.recordRemote(source, nowMs);
      return;
    }
    this.#active.set({ ...source, offence: verdict.offence, until_ms: verdict.untilMs }, nowMs);
    const seconds = Math.round((verdict.untilMs - nowMs) / 1000);
    metrics.blocks.inc({ scope: source.claimant === null ? 'address' : 'pair' });
    this.#options.log.warn({ ...describe(source), offence: verdict.offence, seconds }, 'a source is blocked');
    this.#parts.reporter.report({
      ...this.#eventOf('source-blocked', source, nowMs),
      detail: { offence: verdict.offence, seconds },
    });
  }

  async #trySync(): Promise<void> {
    if (this.#syncing) return;
    this.#syncing = true;
    try {
      await this.#sync(Date.now());
    } catch (error) {
      this.#options.log.debug({ err: error }, 'failed to synchronise blocks');
    } finally {
      this.#syncing = false;
    }
  }

  async #sync(nowMs: number): Promise<void> {
    const { blocks, networks } = this.#parts;
    await this.#flushAdmissions();
    await networks.refresh();
    const changes: readonly SourceBlockChange[] = this.#loaded ? await blocks.readChanges() : await blocks.load();
    this.#loaded = true;
    for (const change of changes) {
      if (change.until_ms > nowMs && this.#admissions.has(change, nowMs)) await this.#liftBlock(change, nowMs);
      else this.#active.set(change, nowMs);
    }
  }

  async #liftBlock({ address, claimant, offence }: SourceBlockChange, nowMs: number): Promise<void> {
    const source = { address, claimant };
    await this.#parts.blocks.end([source]);
    this.#parts.reporter.report({ ...this.#eventOf('source-unblocked', source, nowMs), detail: { offence } });
  }

  async #flushAdmissions(): Promise<void> {
    const unreported = this.#admissions.takeUnreported();
    try {
      await this.#parts.blocks.markAdmitted(unreported, ADMISSION_REPORT_TTL_MS);
    } catch (error) {
      this.#admissions.requeue(unreported);
      throw error;
    }
  }

  #report(): void {
    const nowMs = Date.now();
    for (const expired of this.#active.takeExpired(nowMs)) this.#reportExpiry(expired);
    // A wrong clock can make valid API keys look expired, and its blocks would last as long as the step.
    for (const { term, ...source } of this.#active.takeWhere((each) =>
      isBlockAhead(each, this.#options.terms, nowMs),
    )) {
      this.#liftBlock({ ...source, offence: term.offence, until_ms: term.untilMs }, nowMs).catch((error: unknown) =>
        this.#options.log.debug({ err: error }, 'failed to lift a block'),
      );
    }
    void this.#parts.reporter.flush(nowMs);
  }

  /** Every process reports the expiry, under the same id, because the one that imposed the block may have stopped. */
  #reportExpiry({ term, ...source }: ExpiredBlock): void {
    this.#parts.reporter.report({
      ...this.#eventOf('source-unblocked', source, term.untilMs),
      id: nameBasedUuid(`${formatBlockedSource(source)} ${term.untilMs}`),
      detail: { offence: term.offence },
    });
  }

  #eventOf(
    kind: 'source-blocked' | 'source-unblocked',
    source: BlockedSource,
    atMs: number,
  ): Omit<SecurityEvent, 'id'> {
    const { address, device } = describe(source);
    return { at_ms: Math.round(atMs), kind, device, address, code: 'blocked', actor: 'ingest', detail: {} };
  }

  #sweep(nowMs: number): void {
    this.#admissions.evictExpired(nowMs);
    this.#suspects.evictExpired(nowMs);
  }
}

function describe({ address, claimant }: BlockedSource): { readonly address: string; readonly device: string | null } {
  return { address, device: claimant === null || claimant.startsWith('@') ? null : claimant };
}

/** Upper bound of Retry-After for long blocks. */
const MAX_RETRY_AFTER_S = 86_400;
const PERMANENT_RETRY_AFTER_S = 3600;
/** Jitter spreads retries, but keeps them within the grace period after a block. */
const JITTER_S = 4;

/**
 * Builds the `blocked` rejection.
 * @param untilMs end of the block in Unix milliseconds; Infinity if permanent
 */
function blockedOutcome(detail: string, untilMs: number, nowMs: number): RejectedOutcome {
  const remainingS = untilMs === Infinity ? PERMANENT_RETRY_AFTER_S : Math.ceil((untilMs - nowMs) / 1000);
  const retryAfterS = Math.max(1, Math.min(MAX_RETRY_AFTER_S, remainingS)) + Math.floor(Math.random() * JITTER_S);
  return { ...rejectedOutcome('blocked', { detail }), retryAfterS };
}
