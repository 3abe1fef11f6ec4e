import { PROBLEM_CODES, type ProblemCode } from '../../../contracts/protocol/problem.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { LONGEST_REFUSAL_DETAIL, MAX_REFUSED_DEVICES } from '../../../contracts/redis/refusal.ts';
import type { ApiKeyRecord } from '../../../contracts/redis/registry.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineScript, type Script } from '../../../platform/redis/script.ts';
import type { Rejected } from '../outcome.ts';
import { RefusalCounts } from './refusal-counts.ts';
import { findSenders, refusedSenderOf, type RefusedSender, type SaidSender } from './refused-sender.ts';

const WRITE_EVERY_MS = 1000;
/** The first of a kind is written at once, and what is like it together after each of these times. */
const REPEAT_EVERY_MS = 10_000;
/** Kinds at a time, about 500 bytes each: a flood is no flood of writes, and what is beyond them is not kept. */
const MAX_KNOWN = 1000;
/** Of those whose API key nobody has looked at: made-up names must not push out the others. */
const MAX_CLAIMED = 200;
const CLAIMED_CODES: ReadonlySet<ProblemCode> = new Set(PROBLEM_CODES.slice(0, PROBLEM_CODES.indexOf('blocked') + 1));

interface Series {
  readonly sender: RefusedSender;
  readonly code: ProblemCode;
  detail: string;
  count: number;
  lastMs: number;
  /** From when it is written. */
  dueMs: number;
}

/** Keeps why devices are refused, for operators. What is refused costs two look-ups in memory. */
export class RefusalLog {
  readonly #redis: Redis;
  readonly #log: Logger;
  readonly #script: Script;
  readonly #counts: RefusalCounts;
  readonly #series = new Map<string, Series>();
  #claimed = 0;
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(redis: Redis, log: Logger) {
    this.#redis = redis;
    this.#log = log;
    this.#counts = new RefusalCounts(redis);
    this.#script = defineScript(redis, 'ttKeepRefusals', 'keep-refusals.lua', import.meta.url);
  }

  start(): void {
    this.#timer = setInterval(() => {
      this.#writing = this.#writing.then(() => this.#write(false));
    }, WRITE_EVERY_MS);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#writing;
    await this.#write(true);
  }

  /** @param said undefined when nothing could be read of the sender */
  note(said: SaidSender | undefined, outcome: Rejected): void {
    const { code } = outcome;
    this.#counts.add(code, '', 1);
    // What is short is the platform's, and no fault of the device.
    if (code === 'temporary-reduced-capacity') return;
    const sender = said && refusedSenderOf(said);
    if (sender === undefined) return;
    const nowMs = Date.now();
    const key = `${code} ${sender.apiKeyId ?? ''} ${sender.deviceId ?? ''}`;
    const known = this.#series.get(key) ?? this.#begin(key, sender, code, nowMs);
    if (known === undefined) return;
    known.count += 1;
    known.lastMs = nowMs;
    known.detail = detailOf(outcome);
  }

  #begin(key: string, sender: RefusedSender, code: ProblemCode, nowMs: number): Series | undefined {
    const isClaimed = CLAIMED_CODES.has(code);
    if (this.#series.size >= MAX_KNOWN || (isClaimed && this.#claimed >= MAX_CLAIMED)) return undefined;
    if (isClaimed) this.#claimed += 1;
    const series = { sender, code, detail: '', count: 0, lastMs: nowMs, dueMs: nowMs };
    this.#series.set(key, series);
    return series;
  }

  #takeDue(nowMs: number, all: boolean): Series[] {
    const due: Series[] = [];
    for (const [key, series] of this.#series) {
      if (!all && nowMs < series.dueMs) continue;
      if (series.count === 0) {
        this.#series.delete(key);
        if (CLAIMED_CODES.has(series.code)) this.#claimed -= 1;
        continue;
      }
      due.push({ ...series });
      series.count = 0;
      series.dueMs = nowMs + REPEAT_EVERY_MS;
    }
    return due;
  }

  /** Never rejects: what Redis does not take is not kept. */
  async #write(all: boolean): Promise<void> {
    const due = this.#takeDue(Date.now(), all);
    try {
      if (due.length > 0) await this.#writeSeries(due);
      await this.#counts.write(Date.now());
    } catch (error) {
      this.#log.debug({ err: error }, 'refusals could not be kept');
    }
  }

  async #writeSeries(due: readonly Series[]): Promise<void> {
    const senders = await findSenders(
      this.#redis,
      due.map(({ sender }) => sender),
    );
    const items = due.flatMap(({ code, detail, lastMs, count }, index) => {
      const found = senders[index];
      if (found === undefined) return [];
      this.#counts.add(code, found.device, count);
      const why = code === 'unauthorized' ? explainApiKey(found.apiKey, lastMs) : detail;
      return [[found.device, code, why, lastMs, count]];
    });
    if (items.length === 0) return;
    await this.#script([redisKeys.refusals, redisKeys.refusedDevices], [MAX_REFUSED_DEVICES, JSON.stringify(items)]);
  }
}

function detailOf({ extras }: Rejected): string {
  const errors: readonly unknown[] = Array.isArray(extras?.['errors']) ? extras['errors'] : [];
  const [first] = errors;
  const isError = typeof first === 'object' && first !== null && 'pointer' in first && 'detail' in first;
  const text = isError ? `${String(first.pointer)} ${String(first.detail)}`.trim() : (extras?.detail ?? '');
  const more = errors.length > 1 ? ` (and ${errors.length - 1} more)` : '';
  return text.slice(0, LONGEST_REFUSAL_DETAIL).replace(/[\ud800-\udbff]$/, '') + more;
}

/** Devices are told nothing of it, so that nobody can find out which API keys there are. */
function explainApiKey(record: ApiKeyRecord | undefined, atMs: number): string {
  if (record === undefined)
    return 'somebody with an API key that is not known signs in its name, or its API key is damaged';
  if (record.revoked_at_ms !== null && record.revoked_at_ms <= atMs) return 'its API key is revoked';
  if (record.not_after_ms !== null && record.not_after_ms < atMs) return 'its API key has expired';
  if (record.not_before_ms !== null && record.not_before_ms > atMs) return 'its API key is not valid yet';
  return 'the id is that of its API key, and the rest is another one';
}
