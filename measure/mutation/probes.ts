import { isInSample, type MutantSamplingOptions } from './sample.ts';

/** `counting` is the dry run, which records each test's mutant coverage; `trying` activates one mutant. */
export type MutationRunMode = 'counting' | 'trying';

/** Variable name through which instrumented code accesses the probes. */
export const PROBES_VARIABLE = 'mutationProbes';
const MAX_MUTANTS = 65_536;
const NO_MUTANT = -1;

/** Stryker's instrumentation calls: one checks whether a mutant is active, the other records coverage. */
const ACTIVE_CHECK = /\b(stryMutAct_\w+)\("(\d+)"\)/g;
const COVERAGE_CALL = /\b(stryCov_\w+)\(("\d+"(?:,\s*"\d+")*)\)/g;

/**
 * Replaces Stryker's instrumentation calls with plain number operations. With several calls per line, numeric code
 * would run many times slower.
 */
export class MutationProbes {
  /** Id of the active mutant. */
  turn = NO_MUTANT;
  /** Hit counts by mutant id. */
  readonly hits = new Uint32Array(MAX_MUTANTS);

  activate(id: string | undefined): void {
    this.turn = id === undefined ? NO_MUTANT : Number(id);
  }

  /** Returns and resets the non-zero hit counts, by mutant id. */
  takeHits(): Record<string, number> {
    const taken: Record<string, number> = {};
    for (let id = 0; id < MAX_MUTANTS; id += 1) {
      const hits = this.hits[id] ?? 0;
      if (hits > 0) taken[id] = hits;
    }
    this.hits.fill(0);
    return taken;
  }
}

/** Strips Stryker-instrumented source down to the probes that this run needs for the sampled mutants. */
export function withProbes(source: string, purpose: MutationRunMode, sample: MutantSamplingOptions): string {
  const isNeeded = (id: string, by: MutationRunMode): boolean => {
    if (Number(id) >= MAX_MUTANTS) throw new Error(`more than ${MAX_MUTANTS} changes: name a part of the sources`);
    return purpose === by && isInSample(sample, { id });
  };
  return source
    .replace(ACTIVE_CHECK, (call, _, id: string) =>
      isNeeded(id, 'trying') ? `(${PROBES_VARIABLE}.turn === ${id} && ${call})` : 'false',
    )
    .replace(COVERAGE_CALL, (_, _count, ids: string) => {
      const counted = (ids.match(/\d+/g) ?? []).filter((id) => isNeeded(id, 'counting'));
      return counted.length === 0 ? '0' : `(${counted.map((id) => `${PROBES_VARIABLE}.hits[${id}]++`).join()})`;
    });
}
