import { addProtocol, type RequestParameters } from 'maplibre-gl';

/**
 * All requests of a street map are made on the main thread through this protocol. MapLibre's worker has the Content
 * Security Policy of its own, immutable file, and MapLibre does not report missing tiles.
 */
const PROTOCOL = 'street';
const TIMEOUT_MS = 10_000;

const loaders = new Map<string, StreetRequests>();
let lastId = 0;

addProtocol(PROTOCOL, async ({ url, type }, { signal }) => {
  const [id = '', target = ''] = url.slice(`${PROTOCOL}://`.length).split('/');
  const loader = loaders.get(id);
  if (loader === undefined) throw new DOMException('the map was removed', 'AbortError');
  return { data: await loader.load(decodeURIComponent(target), type, signal) };
});

export interface StreetFailure {
  /** Set if the style needs an origin that the setting does not list. */
  readonly blockedOrigin?: string;
}

/** Loads the resources of one street map, and reports when most of a batch of them fail. */
export class StreetRequests {
  readonly #id = String((lastId += 1));
  readonly #origins: readonly string[];
  readonly #onFailure: (failure: StreetFailure) => void;
  #pending = 0;
  /** Successes minus failures since no request was pending. */
  #balance = 0;

  constructor(origins: readonly string[], onFailure: (failure: StreetFailure) => void) {
    this.#origins = origins;
    this.#onFailure = onFailure;
    loaders.set(this.#id, this);
  }

  toProtocolUrl(url: string): string {
    return `${PROTOCOL}://${this.#id}/${encodeURIComponent(url)}`;
  }

  async load(url: string, type: RequestParameters['type'], signal?: AbortSignal): Promise<object> {
    this.#pending += 1;
    try {
      const data = await this.#fetch(url, type, signal);
      this.#balance += 1;
      return data;
    } catch (error) {
      if (signal?.aborted !== true) this.#balance -= 1;
      throw error;
    } finally {
      this.#pending -= 1;
      if (this.#pending === 0 && this.#balance < 0) this.#onFailure({});
      if (this.#pending === 0) this.#balance = 0;
    }
  }

  close(): void {
    loaders.delete(this.#id);
  }

  async #fetch(url: string, type: RequestParameters['type'], signal: AbortSignal | undefined): Promise<object> {
    const { origin } = new URL(url);
    if (!this.#origins.includes(origin)) {
      this.#onFailure({ blockedOrigin: origin });
      throw new Error(`${origin} is not an origin of the street map`);
    }
    const response = await fetch(url, {
      credentials: 'omit',
      // Providers identify the site by its origin; the console otherwise sends no referrer.
      referrerPolicy: 'strict-origin',
      signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS), ...(signal === undefined ? [] : [signal])]),
    });
    // Servers of vector tiles return 404 for an empty tile.
    if (response.status === 404 && type === 'arrayBuffer') return new ArrayBuffer(0);
    if (!response.ok || response.headers.get('content-type')?.startsWith('text/html') === true)
      throw new Error(`${origin} returned no map data (status ${response.status})`);
    // Decoded here, so that a broken image counts as a failure.
    if (type === 'image') return await createImageBitmap(await response.blob());
    return await (type === 'json' ? (response.json() as Promise<object>) : response.arrayBuffer());
  }
}
