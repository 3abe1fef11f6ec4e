import { existsSync } from 'node:fs';

/** The `skip` option of a test that reads data from beside the repository. */
export function skipWithout(path: string): string | false {
  return !existsSync(path) && `${path} is missing: see "Recordings" in tests/README.md`;
}
