import type { Extension } from '@electric-sql/pglite';
import { postgis } from '@electric-sql/pglite-postgis';
import { readBundledFiles, type BundledFile } from '../settings/bundled-files.ts';

/** What PGlite calls the folder of PostgreSQL. */
const INSTALLATION = '/pglite';

export interface FileTarget {
  readonly copyToFS: (path: string, content: Uint8Array) => void;
}

/**
 * PostGIS, whose library is compiled when a query first needs it. PGlite compiles all three libraries of the package at each start,
 * of which two are for rasters and topologies: three seconds of a processor.
 */
export class PostgisOnDemand {
  #files: Promise<readonly BundledFile[]> = Promise.resolve([]);

  /** For the options of PGlite. */
  readonly extension: Extension = {
    name: postgis.name,
    setup: async (db, settings) => {
      const { bundlePath, ...result } = await postgis.setup(db, settings);
      this.#files = readBundledFiles(bundlePath);
      return result;
    },
  };

  /** Before the first query. */
  async installInto(target: FileTarget): Promise<void> {
    for (const { name, content } of await this.#files) target.copyToFS(`${INSTALLATION}/${name}`, content);
  }
}
