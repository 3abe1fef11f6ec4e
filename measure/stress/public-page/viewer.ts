import { setTimeout as delay } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import { Client } from 'undici';
import type { PublicPage } from '../../../contracts/api/public.ts';

const POLL_MS = 2000;
const TIMEOUT_MS = 10_000;
/** One address for all viewers, as named by a trusted proxy: loopback is exempt from limits. */
const HEADERS = { 'x-forwarded-for': '203.0.113.7', 'accept-encoding': 'gzip' };

export interface ViewerTally {
  requests: number;
  failed: number;
  readonly pollMs: number[];
}

/** A browser on its own connection: loads the page's files, then polls as the page does. */
export class Viewer {
  /** Monotonic time at which each earthquake was first shown as active. */
  readonly sawAtMs = new Map<string, number>();
  readonly #client: Client;
  readonly #tally: ViewerTally;
  #etag = '';

  constructor(origin: string, tally: ViewerTally) {
    this.#client = new Client(origin, { headersTimeout: TIMEOUT_MS, bodyTimeout: TIMEOUT_MS });
    this.#tally = tally;
  }

  async run(files: readonly string[], signal: AbortSignal): Promise<void> {
    for (const path of files) await this.#get(path);
    while (!signal.aborted) {
      await this.#poll();
      await delay(POLL_MS);
    }
    await this.#client.close();
  }

  async #poll(): Promise<void> {
    const startedMs = performance.now();
    const response = await this.#get('/v1/public', { 'if-none-match': this.#etag });
    this.#tally.pollMs.push(performance.now() - startedMs);
    if (response?.status !== 200) return;
    this.#etag = response.etag;
    const { alerts } = JSON.parse(gunzipSync(response.body).toString()) as PublicPage;
    for (const { id, state } of alerts) {
      if (state === 'active' && !this.sawAtMs.has(id)) this.sawAtMs.set(id, performance.now());
    }
  }

  async #get(path: string, headers: Readonly<Record<string, string>> = {}) {
    const tally = this.#tally;
    tally.requests += 1;
    try {
      const response = await this.#client.request({ method: 'GET', path, headers: { ...HEADERS, ...headers } });
      const body = await response.body.arrayBuffer();
      if (response.statusCode >= 400) tally.failed += 1;
      return { status: response.statusCode, etag: String(response.headers['etag']), body };
    } catch {
      tally.failed += 1;
      return undefined;
    }
  }
}
