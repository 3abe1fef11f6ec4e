import { nonceAt, signPack, type PackSigningKey } from '../../../platform/crypto/sign-pack.ts';
import type { GatewayClock } from '../clock.ts';
import { problemOf, type HttpReply, type Problem } from '../http-client.ts';
import { countReadings, seriesEndUs, seriesLength, type QueueEntry, type Series } from '../queue/entry.ts';
import { encodePack } from './series.ts';
import { explainForeignReply, type Uplink } from './uplink.ts';

/** Ingest's default limits on a reading's timestamp, with a second of margin for the future. */
const MAX_AGE_US = 7 * 86_400e6;
const MAX_AHEAD_US = 29e6;
const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 60_000;
/** Time for the uplink to find another address. One machine's `Retry-After` says nothing about the others. */
const SWITCH_RETRY_MS = 500;
/** How long a metric that ingest rejects is left out before it is tried again. */
const REJECTED_METRIC_TTL_MS = 60_000;
const NONCE_JUMP_US = 60e6;
/** A pointer to a record, or to its time or value: the metric's other records may be fine. */
const RECORD_POINTER = /^\/(\d+)(?:\/(?:t|v|vb|vs|dt_|e_|vi_.*))?$/;

export interface DeviceCredential extends PackSigningKey {
  readonly apiKey: string;
}

export type DiscardReason = 'rejected' | 'expired' | 'not_adopted';

export interface SenderContext {
  readonly uplink: Uplink;
  readonly clock: GatewayClock;
  /** Undefined until the device's key is registered. */
  readonly credentialOf: (device: string) => DeviceCredential | undefined;
  readonly onSent: (readings: number) => void;
  readonly onDiscard: (reason: DiscardReason, readings: number, message: string) => void;
}

/** The metric's rules expect the sensor's own numbers. */
const withoutUnit = (series: Series): Series =>
  'v' in series ? { ...series, u: null, v: series.r ?? series.v } : series;

/** Signs and posts the packs of one device, and handles every reply of docs/protocol.md. */
export class DeviceSender {
  /** Monotonic times before which nothing, and no backlog, may be sent. */
  notBeforeMs = 0;
  backlogNotBeforeMs = 0;
  /** Why ingest keeps refusing this device. */
  error: string | undefined;
  /** Why ingest rejected the latest readings of a metric. */
  readonly rejections = new Map<string, string>();
  readonly #device: string;
  readonly #context: SenderContext;
  readonly #rejectedMetrics = new Map<string, { readonly untilMs: number; readonly detail: string }>();
  /** The unit of each metric that was first stored without it. */
  readonly #unitless = new Map<string, Series['u'] | undefined>();
  #nonce = 0;
  #failures = 0;

  constructor(device: string, context: SenderContext) {
    this.#device = device;
    this.#context = context;
  }

  /** Resolves to true if every reading was accepted or discarded, or to false if all must be sent again later. */
  async send(entries: readonly QueueEntry[]): Promise<boolean> {
    return await this.#deliver(this.#acceptableSeries(entries));
  }

  #acceptableSeries(entries: readonly QueueEntry[]): Series[] {
    const { clock } = this.#context;
    const nowUs = clock.nowUs();
    const acceptable = new Map<string, Series>();
    for (const entry of entries) {
      const correctionUs = clock.correctionUs(entry.run);
      for (const stored of entry.series) {
        const series = correctionUs === 0 ? stored : { ...stored, t: stored.t + correctionUs };
        const rejection = this.#rejectedMetrics.get(`${series.n} ${series.u}`);
        const key = `${series.n} ${series.t}`;
        if (series.t < nowUs - MAX_AGE_US || seriesEndUs(series) > nowUs + MAX_AHEAD_US) {
          this.#discard('expired', seriesLength(series), 'a reading is over 7 days old or in the future');
        } else if (rejection !== undefined && rejection.untilMs > performance.now()) {
          this.#discard('rejected', seriesLength(series), rejection.detail);
        } else if (!acceptable.has(key)) acceptable.set(key, series);
      }
    }
    return [...acceptable.values()];
  }

  async #deliver(series: readonly Series[]): Promise<boolean> {
    if (series.length === 0) return true;
    const { uplink, onSent } = this.#context;
    const startedMs = performance.now();
    const reply = await this.#post(series);
    if (reply === undefined) return false;
    if (reply.status === 202) {
      this.#failures = 0;
      this.error = undefined;
      for (const { n } of series) this.rejections.delete(n);
      this.#reserveQuota(reply);
      onSent(countReadings(series));
      return true;
    }
    const problem = problemOf(reply);
    // A proxy may have a lower size limit than ingest.
    if (reply.status === 413) return await this.#bisect(series, 'the pack is too large for a proxy');
    if (problem === undefined) {
      uplink.markDown(explainForeignReply(uplink.url, reply.status));
      return this.#retryIn(1000);
    }
    switch (problem.code) {
      case 'schema-invalid':
      case 'malformed-body':
        return await this.#isolate(series, problem);
      case 'device-disabled':
        this.#discard('rejected', countReadings(series), 'the device is disabled: enable it in the console');
        return true;
      case 'timestamp-skew':
        if (problem.server_time !== undefined) {
          await uplink.synchronise(problem.server_time, performance.now() - startedMs);
        }
        return this.#backOff(problem);
      // No nonce is sent twice, so a replay is a collision with an earlier run and this pack was not stored.
      case 'replay-detected':
      case 'nonce-too-old':
        this.#nonce = Math.max(this.#nonce, nonceAt(this.#context.clock.nowUs())) + NONCE_JUMP_US * 2 ** this.#failures;
        return this.#backOff(problem);
      case 'quota-exceeded':
      case 'temporary-reduced-capacity':
      case 'blocked': {
        const delayMs = Math.min(MAX_RETRY_MS, (Number(reply.headers['retry-after']) || 1) * 1000);
        this.backlogNotBeforeMs = performance.now() + 2 * delayMs;
        this.error = this.#describe(problem);
        return this.#retryIn(reply.status === 503 && uplink.hasSeveral ? SWITCH_RETRY_MS : delayMs);
      }
      default:
        return this.#backOff(problem);
    }
  }

  async #post(series: readonly Series[]): Promise<HttpReply | undefined> {
    const { uplink, clock, credentialOf } = this.#context;
    const credential = credentialOf(this.#device);
    if (credential === undefined) {
      this.#retryIn(FIRST_RETRY_MS);
      this.backlogNotBeforeMs = performance.now() + 5000;
      return undefined;
    }
    const body = encodePack(series.map((each) => (this.#unitless.get(each.n) === each.u ? withoutUnit(each) : each)));
    const nowUs = clock.nowUs();
    // A counter keeps concurrent live and backlog requests within the replay window.
    this.#nonce = this.#nonce === 0 ? nonceAt(nowUs) : this.#nonce + 1;
    const headers = { ...signPack(body, credential, nowUs, this.#nonce).headers, 'X-API-Key': credential.apiKey };
    return await uplink.post(headers, body);
  }

  /** Ingest rejects a whole pack for one bad record, often without a pointer. Discards only what it must. */
  async #isolate(series: readonly Series[], problem: Problem): Promise<boolean> {
    const errors = problem.errors ?? [];
    const detail = errors[0]?.detail ?? problem.detail ?? problem.code;
    const indexes = new Set(errors.map(({ pointer }) => Number(RECORD_POINTER.exec(pointer)?.[1])));
    const rest = series.filter((_, index) => !indexes.has(index));
    if (rest.length < series.length) {
      for (const [index, { n }] of series.entries()) if (indexes.has(index)) this.rejections.set(n, detail);
      this.#discard('rejected', countReadings(series) - countReadings(rest), detail);
      return await this.#deliver(rest);
    }
    const metrics = [...new Set(series.map(({ n }) => n))];
    if (metrics.length > 1) {
      const firstHalf = new Set(metrics.slice(0, metrics.length >> 1));
      return (
        (await this.#deliver(series.filter(({ n }) => firstHalf.has(n)))) &&
        (await this.#deliver(series.filter(({ n }) => !firstHalf.has(n))))
      );
    }
    if (new Set(series.map(({ u }) => u)).size > 1) return await this.#bisect(series, detail);
    const { n: metric = '', u: unit } = series[0] ?? {};
    // Every release of ingest words these errors alike. The second follows "devices correct-unit".
    if (/stored in no unit|another unit than/.test(detail) && !this.#unitless.has(metric)) {
      this.#unitless.set(metric, unit);
      return await this.#deliver(series);
    }
    if (detail.includes('sent in no unit') && this.#unitless.delete(metric)) return await this.#deliver(series);
    this.#rejectedMetrics.set(`${metric} ${unit}`, { untilMs: performance.now() + REJECTED_METRIC_TTL_MS, detail });
    this.rejections.set(metric, detail);
    this.#discard('rejected', countReadings(series), detail);
    return true;
  }

  async #bisect(series: readonly Series[], detail: string): Promise<boolean> {
    const half = series.length >> 1;
    if (half > 0) return (await this.#deliver(series.slice(0, half))) && (await this.#deliver(series.slice(half)));
    this.#discard('rejected', countReadings(series), detail);
    return true;
  }

  /** Live readings and the backlog share one quota: the backlog pauses once half of it is used. */
  #reserveQuota({ headers }: HttpReply): void {
    const quota = Number(/;q=(\d+)/.exec(String(headers['ratelimit-policy']))?.[1]);
    const [, remaining, resetS] = /;r=(\d+);t=(\d+)/.exec(String(headers['ratelimit'])) ?? [];
    if (!(Number(remaining) < quota / 2)) return;
    this.backlogNotBeforeMs = performance.now() + Math.min(MAX_RETRY_MS, Number(resetS) * 1000);
  }

  #backOff(problem: Problem): false {
    const delayMs = Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** this.#failures);
    this.#failures = Math.min(this.#failures + 1, 10);
    // A new key is refused for a moment, until the registry projection has it.
    if (this.#failures > 4) this.error = this.#describe(problem);
    return this.#retryIn(delayMs);
  }

  #retryIn(delayMs: number): false {
    this.notBeforeMs = performance.now() + delayMs;
    return false;
  }

  #describe({ code, detail }: Problem): string {
    return `ingest refuses ${this.#device} (${code}${detail === undefined ? '' : `: ${detail}`}); its readings are queued`;
  }

  #discard(reason: DiscardReason, readings: number, detail: string): void {
    this.#context.onDiscard(reason, readings, `${this.#device}: ${detail}`);
  }
}
