import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Folders whose programs are compiled into dist/, or whose other files are copied there. */
export const SOURCES = [
  'core',
  'contracts',
  'platform',
  'control',
  'services',
  'cli',
  'runtime',
  'clients',
  'console',
  'firmware-sim',
  'generate',
  'measure',
  'scripts',
  'sql',
  'tests',
];

const IS_COMPILED = /(?<!\.d)\.ts$/;

/** Folder in dist/ of the programs that are one file each. */
export const BUNDLES = 'bundles';

/** Path of a program in a compiled tree: where the build has made one file of it, that one, which starts in half the time. */
export function programIn(tree, path) {
  const bundle = join(tree, BUNDLES, path);
  return existsSync(bundle) ? bundle : join(tree, path);
}

/** Where the compiled file of a source lies in dist/; undefined for what is not compiled. */
export function outputOf(source) {
  return IS_COMPILED.test(source) ? source.replace(/ts$/, 'js') : undefined;
}
