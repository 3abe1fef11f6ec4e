import { existsSync } from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { join, posix, relative } from 'node:path';
import type { Extension, PGlite } from '@electric-sql/pglite';
import { postgis } from '@electric-sql/pglite-postgis';
import { unpackAtomically } from '../settings/bundled-files.ts';

/** PostgreSQL's installation prefix in PGlite's virtual file system. */
const INSTALLATION = '/pglite';
const MOUNT_POINT = '/postgis';

/** The part of Emscripten's file system API that is needed here; PGlite does not ship its types. */
interface VirtualFileSystem {
  readonly filesystems: { readonly NODEFS: unknown };
  mkdirTree(path: string): void;
  mount(type: unknown, options: { readonly root: string }, path: string): void;
  symlink(target: string, path: string): void;
}

/** Returns the folder of this version's files. */
async function unpack(archive: URL, parent: string): Promise<string> {
  const folder = join(parent, String((await stat(archive)).size));
  if (existsSync(folder)) return folder;
  await rm(parent, { recursive: true, force: true });
  await unpackAtomically(archive, folder);
  return folder;
}

/**
 * Serves PostGIS from files on disk. By default PGlite keeps all 95 MB of them in memory, and compiles all three
 * libraries at every start, including raster and topology, which costs 3 s of CPU time.
 */
export class PostgisFiles {
  readonly #parent: string;
  #folder = '';

  /** @param parent a folder that holds nothing else */
  constructor(parent: string) {
    this.#parent = parent;
  }

  /** The extension to pass in PGlite's options. */
  readonly extension: Extension = {
    name: postgis.name,
    setup: async (db, settings) => {
      const { bundlePath, ...result } = await postgis.setup(db, settings);
      this.#folder = await unpack(bundlePath, this.#parent);
      return result;
    },
  };

  /** Must run before the first query. */
  async linkInto(db: PGlite): Promise<void> {
    const files = db.Module.FS as VirtualFileSystem;
    files.mkdirTree(MOUNT_POINT);
    files.mount(files.filesystems.NODEFS, { root: this.#folder }, MOUNT_POINT);
    for (const entry of await readdir(this.#folder, { recursive: true, withFileTypes: true })) {
      const name = relative(this.#folder, join(entry.parentPath, entry.name));
      if (entry.isDirectory()) files.mkdirTree(posix.join(INSTALLATION, name));
      else files.symlink(posix.join(MOUNT_POINT, name), posix.join(INSTALLATION, name));
    }
  }
}
