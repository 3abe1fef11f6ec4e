import { createHash } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { publicPageSchema, type PublicPage } from '../../../contracts/api/public.ts';
import type { DeviceStores } from '../../../control/devices/contacts.ts';
import { Recent } from '../../../control/recent.ts';
import { PublicHistory } from '../../../control/subscribers/public-history.ts';
import { PublicPages } from '../../../control/subscribers/public-page.ts';

/** Adds to the delay of a warning, on top of the page's polling interval. */
const TTL_MS = 500;

interface CachedPage {
  readonly page: PublicPage;
  readonly json: Buffer;
  readonly gzip: Buffer;
  readonly etag: string;
}

/** `GET /v1/public`, loaded, serialised and compressed once for all viewers. */
export class PageCache {
  readonly #pages: PublicPages;
  readonly #recent = new Recent<CachedPage>(TTL_MS);

  constructor(stores: DeviceStores) {
    this.#pages = new PublicPages(stores, new PublicHistory(stores, () => undefined));
  }

  /** Rejects while the current state is unknown. */
  async read(): Promise<CachedPage> {
    return await this.#recent.find('', async () => {
      const page = publicPageSchema.parse(await this.#pages.load());
      const json = Buffer.from(JSON.stringify(page));
      return { page, json, gzip: gzipSync(json), etag: `W/"${createHash('sha256').update(json).digest('base64url')}"` };
    });
  }
}
