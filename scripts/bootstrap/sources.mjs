import { existsSync } from 'node:fs';
import { join } from 'node:path';

/** Top-level folders that are compiled or copied into dist/. */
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
  'testbed',
  'tests',
];

const IS_COMPILED = /(?<!\.d)\.ts$/;

/** Subfolder of dist/ for single-file bundles. */
export const BUNDLES = 'bundles';

/** Resolves a program in a compiled tree, preferring its bundle, which starts twice as fast. */
export function programIn(tree, path) {
  const bundle = join(tree, BUNDLES, path);
  return existsSync(bundle) ? bundle : join(tree, path);
}

/** A source file's output path within dist/; undefined if it is not compiled. */
export function outputOf(source) {
  return IS_COMPILED.test(source) ? source.replace(/ts$/, 'js') : undefined;
}
