import { existsSync } from 'node:fs';
import { sweep } from './sweeps.ts';

/** The `skip` option of a test that reads data from beside the repository. */
export function skipWithout(path: string): string | false {
  return !existsSync(path) && `${path} is missing: see "Recordings" in tests/README.md`;
}

/** The same for a replay of several minutes, which only a whole sweep runs. Simulated earthquakes must cover its lines. */
export function skipLongReplay(path: string): string | false {
  return skipWithout(path) || sweep<string | false>({ sample: 'a long replay, which .ci/release runs', whole: false });
}
