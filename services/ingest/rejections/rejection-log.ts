import { PROBLEM_CODES, type ProblemCode } from '../../../contracts/protocol/problem.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  MAX_REJECTED_METRICS,
  MAX_REJECTION_DETAIL_LENGTH,
  MAX_DEVICES_IN_REJECTION_LOG,
} from '../../../contracts/redis/rejection.ts';
import type { ApiKeyRecord } from '../../../contracts/redis/registry.ts';
import { UNKNOWN_METRICS } from '../../../core/health/device-states.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { repeat } from '../../../platform/lifecycle/ticks.ts';
import type { RejectedOutcome } from '../outcome.ts';
import { RejectionCounter } from './rejection-counts.ts';
import { resolveSenderDevices, rejectedSenderOf, type RejectedSender, type SenderHints } from './rejected-sender.ts';

const WRITE_INTERVAL_MS = 1000;
/** The first rejection of a series is written immediately; repeats are aggregated over this interval. */
const REPEAT_INTERVAL_MS = 10_000;
/** Maximum concurrent series, about 500 bytes each. Further ones are dropped, which bounds writes during a flood. */
const MAX_SERIES = 1000;
/** Separate cap for unauthenticated senders, so that forged names cannot crowd out real devices. */
const MAX_UNAUTHENTICATED_SERIES = 200;
const UNAUTHENTICATED_CODES: ReadonlySet<ProblemCode> = new Set(
  PROBLEM_CODES.slice(0, PROBLEM_CODES.indexOf('blocked') + 1),
);

interface Series {
  readonly sender: RejectedSender;
  readonly code: ProblemCode;
  detail: string;
  count: number;
  lastMs: number;
  /** Time of each metric's last rejection since the previous write. */
  metrics: Map<string, number>;
  /** Earliest time of the next write, in Unix milliseconds. */
  dueMs: number;
}

/** Records for operators why each device's messages are rejected. A rejection costs two in-memory lookups. */
export class RejectionLog {
  readonly #redis: Redis;
  readonly #log: Logger;
  readonly #script: RedisScript;
  readonly #counts: RejectionCounter;
  readonly #series = new Map<string, Series>();
  #unauthenticatedSeries = 0;
  #stop: (() => void) | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
    this.#counts = new RejectionCounter(redis);
    this.#script = defineLuaScript(redis, 'ttRecordRejections', 'record-rejections.lua', import.meta.url);
  }

  start(): void {
    this.#stop = repeat({ pauseMs: WRITE_INTERVAL_MS }, () => {
      this.#writing = this.#writing.then(() => this.#write(false));
    });
  }

  async close(): Promise<void> {
    this.#stop?.();
    await this.#writing;
    await this.#write(true);
  }

  /** @param hints undefined if the headers could not be parsed */
  record(hints: SenderHints | undefined, outcome: RejectedOutcome): void {
    const { code } = outcome;
    this.#counts.add(code, '', 1);
    // Reduced capacity is the platform's problem, not the device's.
    if (code === 'temporary-reduced-capacity') return;
    const sender = hints && rejectedSenderOf(hints);
    if (sender === undefined) return;
    const nowMs = Date.now();
    const key = `${code} ${sender.apiKeyId ?? ''} ${sender.deviceId ?? ''}`;
    const known = this.#series.get(key) ?? this.#startSeries(key, sender, code, nowMs);
    if (known === undefined) return;
    known.count += 1;
    known.lastMs = nowMs;
    known.detail = detailOf(outcome);
    if (code !== 'schema-invalid') return;
    for (const metric of outcome.metrics ?? [UNKNOWN_METRICS]) known.metrics.set(metric, nowMs);
    if (known.metrics.size > MAX_REJECTED_METRICS) known.metrics = new Map([[UNKNOWN_METRICS, nowMs]]);
  }

  #startSeries(key: string, sender: RejectedSender, code: ProblemCode, nowMs: number): Series | undefined {
    const isUnauthenticated = UNAUTHENTICATED_CODES.has(code);
    if (
      this.#series.size >= MAX_SERIES ||
      (isUnauthenticated && this.#unauthenticatedSeries >= MAX_UNAUTHENTICATED_SERIES)
    )
      return undefined;
    if (isUnauthenticated) this.#unauthenticatedSeries += 1;
    const series = { sender, code, detail: '', count: 0, lastMs: nowMs, metrics: new Map(), dueMs: nowMs };
    this.#series.set(key, series);
    return series;
  }

  #takeDue(nowMs: number, all: boolean): Series[] {
    const due: Series[] = [];
    for (const [key, series] of this.#series) {
      if (!all && nowMs < series.dueMs && series.dueMs <= nowMs + REPEAT_INTERVAL_MS) continue;
      if (series.count === 0) {
        this.#series.delete(key);
        if (UNAUTHENTICATED_CODES.has(series.code)) this.#unauthenticatedSeries -= 1;
        continue;
      }
      due.push({ ...series });
      series.count = 0;
      series.metrics = new Map();
      series.dueMs = nowMs + REPEAT_INTERVAL_MS;
    }
    return due;
  }

  /** Never rejects: series that cannot be written to Redis are dropped. */
  async #write(all: boolean): Promise<void> {
    const due = this.#takeDue(Date.now(), all);
    try {
      if (due.length > 0) await this.#writeSeries(due);
      await this.#counts.write(Date.now());
    } catch (error) {
      this.#log.debug({ err: error }, 'failed to record rejections');
    }
  }

  async #writeSeries(due: readonly Series[]): Promise<void> {
    const senders = await resolveSenderDevices(
      this.#redis,
      due.map(({ sender }) => sender),
    );
    const items = due.flatMap(({ code, detail, lastMs, count, metrics }, index) => {
      const found = senders[index];
      if (found === undefined) return [];
      this.#counts.add(code, found.device, count);
      const reason = code === 'unauthorized' ? explainApiKey(found.apiKey, lastMs) : detail;
      return [[found.device, code, reason, lastMs, count, Object.fromEntries(metrics)]];
    });
    if (items.length === 0) return;
    await this.#script(
      [redisKeys.rejections, redisKeys.rejectedDevices],
      [MAX_DEVICES_IN_REJECTION_LOG, JSON.stringify(items), MAX_REJECTED_METRICS],
    );
  }
}

function detailOf({ extras }: RejectedOutcome): string {
  const errors: readonly unknown[] = Array.isArray(extras?.['errors']) ? extras['errors'] : [];
  const [first] = errors;
  const isError = typeof first === 'object' && first !== null && 'pointer' in first && 'detail' in first;
  const text = isError ? `${String(first.pointer)} ${String(first.detail)}`.trim() : (extras?.detail ?? '');
  const more = errors.length > 1 ? ` (and ${errors.length - 1} more)` : '';
  return text.slice(0, MAX_REJECTION_DETAIL_LENGTH).replace(/[\ud800-\udbff]$/, '') + more;
}

/** Explains an API key failure to operators. Devices never see this, to prevent key enumeration. */
function explainApiKey(record: ApiKeyRecord | undefined, atMs: number): string {
  if (record === undefined) return 'unknown API key: it is corrupted, or another sender is using this device id';
  if (record.revoked_at_ms !== null && record.revoked_at_ms <= atMs) return 'its API key is revoked';
  if (record.not_after_ms !== null && record.not_after_ms < atMs) return 'its API key has expired';
  if (record.not_before_ms !== null && record.not_before_ms > atMs) return 'its API key is not valid yet';
  return 'the API key id matches, but the secret is wrong';
}
