import { isInSample, type Sample } from './sample.ts';

/** The first run counts which changes each test comes by; the others try one. */
export type Purpose = 'counting' | 'trying';

/** By which the changed code knows them. */
export const PROBES = 'mutationProbes';
const MOST_CHANGES = 65_536;
const NOBODY = -1;

/** How Stryker asks whether it is a change's turn, and counts that its place was reached. */
const ASKED = /\b(stryMutAct_\w+)\("(\d+)"\)/g;
const COUNTED = /\b(stryCov_\w+)\(("\d+"(?:,\s*"\d+")*)\)/g;

/** Plain numbers in place of Stryker's calls, several in each line, which make what computes much many times slower. */
export class Probes {
  /** Id of the change that is tried. */
  turn = NOBODY;
  /** By the id of a change. */
  readonly hits = new Uint32Array(MOST_CHANGES);

  activate(id: string | undefined): void {
    this.turn = id === undefined ? NOBODY : Number(id);
  }

  /** Since the last call, by the ids of the changes whose places were reached. */
  takeHits(): Record<string, number> {
    const taken: Record<string, number> = {};
    for (let id = 0; id < MOST_CHANGES; id += 1) {
      const hits = this.hits[id] ?? 0;
      if (hits > 0) taken[id] = hits;
    }
    this.hits.fill(0);
    return taken;
  }
}

/** A source as Stryker has changed it, with nothing left but what this purpose needs for the changes of the sample. */
export function withProbes(source: string, purpose: Purpose, sample: Sample): string {
  const isNeeded = (id: string, by: Purpose): boolean => {
    if (Number(id) >= MOST_CHANGES) throw new Error(`more than ${MOST_CHANGES} changes: name a part of the sources`);
    return purpose === by && isInSample(sample, { id });
  };
  return source
    .replace(ASKED, (call, _, id: string) =>
      isNeeded(id, 'trying') ? `(${PROBES}.turn === ${id} && ${call})` : 'false',
    )
    .replace(COUNTED, (_, _count, ids: string) => {
      const counted = (ids.match(/\d+/g) ?? []).filter((id) => isNeeded(id, 'counting'));
      return counted.length === 0 ? '0' : `(${counted.map((id) => `${PROBES}.hits[${id}]++`).join()})`;
    });
}
