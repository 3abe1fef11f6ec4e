import { z } from 'zod';
import { TELEMETRY_PATH } from '../../../contracts/protocol/http-signature.ts';
import { parseJsonWithSchema } from '../../../core/text/parse-json-with.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { GatewayClock } from '../clock.ts';
import { explainHttpError, HttpClient, joinUrl, type HttpReply } from '../http-client.ts';

const PROBE_INTERVAL_MS = 500;
const PROBE_TIMEOUT_MS = 5000;
const REQUEST_TIMEOUT_MS = 15_000;
/** A small request that takes longer than this may be on a dead connection. */
const STALL_MS = 1500;
/** After a stall or a 503, the other addresses get this long to respond before the same one is chosen again. */
const OTHERS_FIRST_MS = 2000;
const SMALL_BODY_LENGTH = 16_384;
const CLOCK_SYNC_INTERVAL_MS = 60_000;
const NOT_CONNECTED_YET = 'not connected yet';

const timeSchema = z.object({ server_time: z.number() });

export interface UplinkOptions {
  readonly ingestUrl: () => string;
  /** Addresses of the same installation, to use when the first fails. */
  readonly otherUrls?: readonly string[] | undefined;
  readonly clock: GatewayClock;
  readonly saveClock: () => Promise<void>;
  readonly log: Logger;
}

/**
 * Tracks whether ingest is reachable, and synchronises the clock with it. During an outage only time requests are sent.
 * They overlap, so that one that hangs does not delay the recovery.
 *
 * With several addresses, an outage, a stall or a 503 makes the time requests go round them, starting after the current
 * one. The first to respond is used from then on.
 */
export class Uplink {
  /** Why ingest is unreachable; undefined while it is reachable. */
  error: string | undefined = NOT_CONNECTED_YET;
  onUp: () => void = () => undefined;
  readonly #options: UplinkOptions;
  readonly #http = new HttpClient();
  readonly #probes = new HttpClient();
  /** Increases with each reconnection, so that the failure of an earlier request is not taken for a new outage. */
  #connection = 0;
  /** Start times of the small requests in flight, oldest first. */
  readonly #pending = new Set<{ readonly sinceMs: number }>();
  /** With one address, only one reconnection without a reply in between: ingest may just be slow. */
  #mayReconnect = true;
  #url: string | undefined;
  #nextProbe = 0;
  /** Whether the last reply was a 503, as from a machine that is cut off from the others. */
  #isRefused = false;
  /** With several addresses this grows on a slow link, where switching would not help. */
  #stallMs = STALL_MS;
  #acceptingUrl: string | undefined;
  #probedMs = -Infinity;
  #repliedMs = 0;
  #workedMs = 0;
  #clockSaved: Promise<void> = Promise.resolve();
  #isClosed = false;

  constructor(options: UplinkOptions) {
    this.#options = options;
  }

  get isUp(): boolean {
    return this.error === undefined;
  }

  /** Whether the first attempt to reach ingest is still under way. */
  get isConnecting(): boolean {
    return this.error === NOT_CONNECTED_YET;
  }

  get url(): string {
    return this.#url ?? this.#options.ingestUrl();
  }

  get hasSeveral(): boolean {
    return (this.#options.otherUrls?.length ?? 0) > 0;
  }

  /** Call several times a second. */
  tick(): void {
    if (this.#isWorking) this.#workedMs = performance.now();
    const intervalMs = this.#isWorking ? CLOCK_SYNC_INTERVAL_MS : PROBE_INTERVAL_MS / (this.hasSeveral ? 2 : 1);
    if (performance.now() - this.#probedMs >= intervalMs) void this.probe();
  }

  /** Resolves to undefined if no reply came. */
  async post(headers: Readonly<Record<string, string>>, body: string): Promise<HttpReply | undefined> {
    const connection = this.#connection;
    const request = { sinceMs: performance.now() };
    if (body.length <= SMALL_BODY_LENGTH) this.#pending.add(request);
    try {
      const url = joinUrl(this.url, TELEMETRY_PATH);
      const reply = await this.#http.request({ url, headers, body, timeoutMs: REQUEST_TIMEOUT_MS });
      this.#mayReconnect = true;
      this.#repliedMs = performance.now();
      if (this.hasSeveral && connection === this.#connection)
        this.#observe(reply.status, this.#pending.has(request) ? this.#repliedMs - request.sinceMs : 0);
      return reply;
    } catch (error) {
      if (connection === this.#connection) this.markDown(explainHttpError(this.url, error));
      return undefined;
    } finally {
      this.#pending.delete(request);
    }
  }

  #observe(status: number, durationMs: number): void {
    this.#isRefused = status === 503;
    if (status !== 202) return;
    if (durationMs > 0) this.#stallMs = Math.max(STALL_MS, 2 * durationMs);
    if ((this.#acceptingUrl ?? this.url) !== this.url) this.#options.log.warn(`switched to ingest at ${this.url}`);
    this.#acceptingUrl = this.url;
  }

  get #isWorking(): boolean {
    return this.isUp && !this.#isStalled && !this.#isRefused;
  }

  get #isStalled(): boolean {
    const [oldest] = this.#pending;
    return (
      this.#mayReconnect && performance.now() - Math.max(oldest?.sinceMs ?? Infinity, this.#repliedMs) > this.#stallMs
    );
  }

  /**
   * Makes the next stall harder to declare, because the link may only be slow. With several addresses, the wait doubles,
   * so that a second address that hangs is still left soon. With one, requests run until they time out.
   */
  #allowMoreTime(): void {
    if (this.hasSeveral) this.#stallMs = Math.min(REQUEST_TIMEOUT_MS, 2 * this.#stallMs);
    else this.#mayReconnect = false;
  }

  markDown(error: string): void {
    if (this.#isClosed) return;
    if (error !== this.error) this.#options.log.warn(`${error}. Readings are queued.`);
    this.error = error;
  }

  async probe(): Promise<void> {
    const startedMs = performance.now();
    this.#probedMs = startedMs;
    const urls = [this.#options.ingestUrl(), ...(this.#options.otherUrls ?? [])];
    const url = this.#isWorking ? this.url : (urls[this.#nextProbe++ % urls.length] ?? this.url);
    let reply: HttpReply;
    try {
      reply = await this.#probes.request({ url: joinUrl(url, '/v1/time'), timeoutMs: PROBE_TIMEOUT_MS });
    } catch (error) {
      if (!this.isUp && url === this.url) this.markDown(explainHttpError(url, error));
      return;
    }
    const timeS = parseJsonWithSchema(timeSchema, reply.text)?.server_time;
    if (timeS === undefined) {
      if (!this.isUp && url === this.url) this.markDown(explainForeignReply(url, reply.status));
      return;
    }
    await this.synchronise(timeS, performance.now() - startedMs);
    if (this.#isClosed || this.#isWorking) return;
    // A machine that is cut off from the others is idle, so it can tell the time sooner than those that do its work.
    if (this.hasSeveral && this.isUp && url === this.url && performance.now() - this.#workedMs < OTHERS_FIRST_MS)
      return;
    if (this.hasSeveral) this.#url = url;
    this.#nextProbe = urls.indexOf(url) + 1;
    if (!this.isUp) this.#options.log.info(`connected to ingest at ${this.url}`);
    else if (this.#isStalled) this.#allowMoreTime();
    this.#isRefused = false;
    // The aborted requests are still pending, and must not count as a stall of the new address.
    this.#pending.clear();
    this.error = undefined;
    // Requests from before the outage may hang until their timeout, each blocking its device.
    this.#connection += 1;
    this.#http.closeConnections();
    this.onUp();
  }

  async synchronise(serverTimeS: number, roundTripMs: number): Promise<void> {
    const { clock, saveClock, log } = this.#options;
    if (clock.synchronise(serverTimeS * 1e6 + roundTripMs * 500, roundTripMs / 2)) {
      log.warn(`the system clock is off by ${(-clock.offsetS).toFixed(1)} s; using the platform's time. Enable NTP.`);
      this.#clockSaved = saveClock().catch((error: unknown) =>
        log.error({ err: error }, 'cannot save the clock offset'),
      );
    }
    await this.#clockSaved;
  }

  close(): void {
    this.#isClosed = true;
    this.error = 'stopping';
    this.#http.closeConnections();
    this.#probes.closeConnections();
  }
}

export const explainForeignReply = (url: string, status: number): string =>
  status >= 500
    ? `${url} responds with status ${status}: check that ingest is running`
    : `${url} is not Telltale's ingest (status ${status}): set its address with --ingest-url`;
