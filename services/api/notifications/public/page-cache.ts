import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { publicStatusPageSchema, type PublicStatusPage } from '../../../../contracts/api/public.ts';
import type { DeviceStores } from '../../../../control/fleet/devices/presence.ts';
import { TtlCache } from '../../../../control/ttl-cache.ts';
import { PublicPageService } from '../../../../control/notifications/subscribers/public-page.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import type { PublicPageSwitch } from './page-switch.ts';

/** This TTL adds to the delay of a warning, on top of the page's polling interval. */
const TTL_MS = 500;
/** Refresh even without viewers, so that there is a history to show when an outage and an earthquake coincide. */
const WARM_INTERVAL_MS = 60_000;

interface CachedPage {
  readonly page: PublicStatusPage;
  readonly json: Buffer;
  readonly gzip: Buffer;
  readonly etag: string;
  /** When an answer can first show that stations have fallen silent. Infinite if there are none to lose. */
  readonly recheckAtMs: number;
}

/** `GET /v1/public`, loaded, serialised and compressed once for all viewers. */
export class PublicPageCache {
  readonly #stores: DeviceStores;
  readonly #switch: Pick<PublicPageSwitch, 'mode' | 'settings'>;
  readonly #log: Logger;
  readonly #cache = new TtlCache<CachedPage | undefined>(TTL_MS);
  #pages: PublicPageService | undefined;
  #timer: NodeJS.Timeout | undefined;
  #isFailing = false;

  constructor(stores: DeviceStores, pageSwitch: Pick<PublicPageSwitch, 'mode' | 'settings'>, log: Logger) {
    this.#stores = stores;
    this.#switch = pageSwitch;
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
    return await this.#cache.get(this.#switch.mode, async () => await this.#load());
  }

  async #load(): Promise<CachedPage | undefined> {
    const site = this.#switch.settings;
    if (site.mode === 'off') return undefined;
    // A service remembers earthquakes and places, which must not carry over into another mode.
    if (this.#pages?.mode !== site.mode) {
      this.#pages = new PublicPageService(this.#stores, site.mode, (err) =>
        this.#log.warn({ err }, 'cannot refresh the history of the public page'),
      );
    }
    try {
      const { areasHoldUntilMs, ...loaded } = await this.#pages.load();
      const page = publicStatusPageSchema.parse({ ...loaded, site });
      const json = Buffer.from(JSON.stringify(page));
      this.#isFailing = false;
      const etag = `W/"${createHash('sha256').update(json).digest('base64url')}"`;
      return { page, json, gzip: gzipSync(json), etag, recheckAtMs: areasHoldUntilMs + TTL_MS };
    } catch (error) {
      if (!this.#isFailing) this.#log.warn({ err: error }, 'cannot load the public page');
      this.#isFailing = true;
      return undefined;
    }
  }
}
