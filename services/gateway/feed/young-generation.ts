import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';

/** Both semi-spaces together. A larger size trades memory for fewer collections. */
const TARGET_BYTES = 8e6;

/**
 * Lets V8's young generation grow to a size that suits a feed. `main.ts` stops its growth, but V8 still shrinks it to
 * 1 MB when the feed is silent, and would then collect dozens of times a second for good. The flags that set its
 * size have no effect once the process runs.
 */
export class YoungGeneration {
  #mayGrow = false;

  /** Call several times a second. */
  tick(): void {
    const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
    const mayGrow = space !== undefined && space.space_size < TARGET_BYTES;
    if (mayGrow === this.#mayGrow) return;
    this.#mayGrow = mayGrow;
    setFlagsFromString(`--semi-space-growth-factor=${mayGrow ? 2 : 1}`);
  }
}
