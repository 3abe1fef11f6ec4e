import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { programIn } from '../../scripts/bootstrap/sources.mjs';

/** Root of the compiled tree that this module runs from. */
const COMPILED = fileURLToPath(new URL('../..', import.meta.url));

export function compiledProgramPath(path: string): string {
  return programIn(COMPILED, path);
}

/** Resolves a path relative to the project root, for uncompiled files such as configuration. */
export function projectFilePath(path: string): string {
  return join(COMPILED, '..', path);
}
