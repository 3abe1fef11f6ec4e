import type { Extension } from '@electric-sql/pglite';
import { postgis } from '@electric-sql/pglite-postgis';
import { readBundledFiles, type BundledFile } from '../settings/bundled-files.ts';

/** PostgreSQL's installation prefix in PGlite's virtual file system. */
const INSTALLATION = '/pglite';

export interface FileTarget {
  readonly copyToFS: (path: string, content: Uint8Array) => void;
}

/**
 * Loads PostGIS so that its library is compiled on first use. By default PGlite compiles all three of the package's
 * libraries at every start, including raster and topology, which costs 3 s of CPU time.
 */
export class PostgisOnDemand {
  #files: Promise<readonly BundledFile[]> = Promise.resolve([]);

  /** The extension to pass in PGlite's options. */
  readonly extension: Extension = {
    name: postgis.name,
    setup: async (db, settings) => {
      const { bundlePath, ...result } = await postgis.setup(db, settings);
      this.#files = readBundledFiles(bundlePath);
      return result;
    },
  };

  /** Copies the extension's files into the database. Must run before the first query. */
  async installInto(target: FileTarget): Promise<void> {
    for (const { name, content } of await this.#files) target.copyToFS(`${INSTALLATION}/${name}`, content);
  }
}
