import { isDeepStrictEqual } from 'node:util';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';
import type { MapRenderRequest } from './map-request.ts';

interface CachedMap {
  png: Buffer | undefined;
  /** Resolves when the map is rendered, has failed or has timed out. */
  readonly waited: Promise<void>;
}

interface Waiting {
  readonly request: MapRenderRequest;
  readonly receivers: readonly ((png: Buffer | undefined) => void)[];
}

const MAX_MAPS = 50;

/** Caches earthquake maps and bounds how long an email waits for one. One rendering runs at a time. */
export class AlertMapCache {
  readonly #render: (request: MapRenderRequest) => Promise<Buffer | undefined>;
  readonly #budgetMs: number;
  readonly #maps = new Map<string, CachedMap>();
  readonly #waiting = new Map<string, Waiting>();
  #isRendering = false;

  /** @param render must not reject */
  constructor(render: (request: MapRenderRequest) => Promise<Buffer | undefined>, budgetMs: number) {
    this.#render = render;
    this.#budgetMs = budgetMs;
  }

  /**
   * Undefined if the map is not ready in time. The budget runs once per map, so a slow renderer does not slow a queue of emails.
   *
   * @param view identifies an alert and who may see it. A newer request replaces a waiting one of the same view,
   * whose emails get its map only if it has the same intensities as their text.
   */
  async find(view: string, request: MapRenderRequest): Promise<Buffer | undefined> {
    const key = JSON.stringify([view, request]);
    const map = this.#maps.get(key) ?? this.#enqueue(view, request);
    if (!this.#maps.has(key)) evictOldest(this.#maps, MAX_MAPS);
    this.#maps.set(key, map);
    await map.waited;
    return map.png;
  }

  #enqueue(view: string, request: MapRenderRequest): CachedMap {
    const map: CachedMap = {
      png: undefined,
      waited: new Promise((resolve) => {
        const timer = setTimeout(resolve, this.#budgetMs);
        const receive = (png: Buffer | undefined): void => {
          map.png = png;
          clearTimeout(timer);
          resolve();
        };
        const { request: replaced, receivers = [] } = this.#waiting.get(view) ?? {};
        const isSame = isDeepStrictEqual(replaced?.footprints, request.footprints);
        if (!isSame) for (const each of receivers) each(undefined);
        this.#waiting.set(view, { request, receivers: isSame ? [...receivers, receive] : [receive] });
      }),
    };
    if (!this.#isRendering) void this.#renderWaiting();
    return map;
  }

  async #renderWaiting(): Promise<void> {
    this.#isRendering = true;
    // The iterator also visits entries that are added meanwhile.
    for (const [view, { request, receivers }] of this.#waiting) {
      this.#waiting.delete(view);
      const png = await this.#render(request);
      for (const receive of receivers) receive(png);
    }
    this.#isRendering = false;
  }
}
