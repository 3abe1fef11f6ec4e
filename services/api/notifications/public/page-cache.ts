import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { publicStatusPageSchema, type PublicStatusPage } from '../../../../contracts/api/public.ts';
import type { DeviceStores } from '../../../../control/fleet/devices/presence.ts';
import { TtlCache } from '../../../../control/ttl-cache.ts';
import { PublicHistoryCache } from '../../../../control/notifications/subscribers/public-history.ts';
import { PublicPageService } from '../../../../control/notifications/subscribers/public-page.ts';
import type { Logger } from '../../../../platform/log/logger.ts';

/** This TTL adds to the delay of a warning, on top of the page's polling interval. */
const TTL_MS = 500;
/** Refresh even without viewers, so that there is a history to show when an outage and an earthquake coincide. */
const WARM_INTERVAL_MS = 60_000;

interface CachedPage {
  readonly page: PublicStatusPage;
  readonly json: Buffer;
  readonly gzip: Buffer;
  readonly etag: string;
}

/** `GET /v1/public`, loaded, serialised and compressed once for all viewers. */
export class PublicPageCache {
  readonly #pages: PublicPageService;
  readonly #log: Logger;
  readonly #cache = new TtlCache<CachedPage | undefined>(TTL_MS);
  #timer: NodeJS.Timeout | undefined;
  #isFailing = false;

  constructor(stores: DeviceStores, log: Logger) {
    const history = new PublicHistoryCache(stores, (err) =>
      log.warn({ err }, 'cannot refresh the history of the public page'),
    );
    this.#pages = new PublicPageService(stores, history);
    this.#log = log;
  }

  async start(): Promise<void> {
    this.#timer = setInterval(() => void this.#load(), WARM_INTERVAL_MS);
    await this.#load();
  }

  close(): void {
    clearInterval(this.#timer);
  }

  /** Returns undefined while the current state is unknown. Failures are cached too. */
  async read(): Promise<CachedPage | undefined> {
    return await this.#cache.get('', async () => await this.#load());
  }

  async #load(): Promise<CachedPage | undefined> {
    try {
      const page = publicStatusPageSchema.parse(await this.#pages.load());
      const json = Buffer.from(JSON.stringify(page));
      this.#isFailing = false;
      return { page, json, gzip: gzipSync(json), etag: `W/"${createHash('sha256').update(json).digest('base64url')}"` };
    } catch (error) {
      if (!this.#isFailing) this.#log.warn({ err: error }, 'cannot load the public page');
      this.#isFailing = true;
      return undefined;
    }
  }
}
