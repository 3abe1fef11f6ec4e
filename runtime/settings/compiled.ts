import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { programIn } from '../../scripts/bootstrap/sources.mjs';

/** The compiled tree, which is where this module runs from. */
const COMPILED = fileURLToPath(new URL('../..', import.meta.url));

/** Path of a program in it. */
export function compiledProgram(path: string): string {
  return programIn(COMPILED, path);
}

/** Path of a file that is not compiled, such as a configuration. */
export function projectFile(path: string): string {
  return join(COMPILED, '..', path);
}
