import { extname } from 'node:path';
import type { Piscina } from 'piscina';
import { lazyPackage } from '../../../platform/lifecycle/lazy-package.ts';
import type { MapRenderRequest } from './map-request.ts';

const loadPiscina = lazyPackage<{ readonly Piscina: typeof Piscina }>('piscina');

/** Renders maps in one worker thread, which starts with the first request. */
export class MapRenderer {
  #pool: Piscina<MapRenderRequest, Uint8Array> | undefined;
  #first: Promise<unknown> | undefined;
  #isClosed = false;

  async render(request: MapRenderRequest): Promise<Buffer> {
    if (this.#isClosed) throw new Error('the map renderer is closed');
    const rendering = (this.#pool ??= startThread()).run(request);
    this.#first ??= rendering.catch(() => undefined);
    return Buffer.from(await rendering);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // Node can abort the process if a thread is terminated while it loads its modules.
    await this.#first;
    await this.#pool?.destroy();
  }
}

function startThread(): Piscina<MapRenderRequest, Uint8Array> {
  const { Piscina } = loadPiscina();
  const pool = new Piscina<MapRenderRequest, Uint8Array>({
    filename: new URL(`./map-thread${extname(import.meta.url)}`, import.meta.url).href,
    minThreads: 1,
    maxThreads: 1,
    idleTimeout: Infinity,
  });
  // A thread that dies while idle is replaced; without a listener it would end the process.
  pool.on('error', () => undefined);
  return pool;
}
