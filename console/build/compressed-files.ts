import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzip } from 'node:zlib';
import { promisify } from 'node:util';
import type { Plugin } from 'vite';

const MIN_BYTES = 1500;

/** Writes a precompressed `.gz` copy of each file, because the server does not compress responses. */
export function precompressPlugin(): Plugin {
  return {
    name: 'compressed-files',
    // Use `writeBundle`: Vite substitutes asset file names only at the very end of the build.
    async writeBundle({ dir }, bundle) {
      if (dir === undefined) throw new Error('the console build has no output directory');
      const compress = async (name: string): Promise<void> => {
        const path = join(dir, name);
        const content = await readFile(path);
        if (content.length >= MIN_BYTES) await writeFile(`${path}.gz`, await promisify(gzip)(content, { level: 7 }));
      };
      // A PNG is already compressed, so a second copy would only enlarge the package.
      const names = Object.keys(bundle).filter((name) => !name.endsWith('.png'));
      await Promise.all(names.map(compress));
    },
  };
}
