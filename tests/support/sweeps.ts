/** `.ci/release` sets this variable. Set it yourself to repeat a failure of a whole sweep. */
const RUNS_WHOLE_SWEEPS = process.env['TELLTALE_TEST_SWEEPS'] === 'whole';

/**
 * Chooses the seeds, sizes or themes that a test goes through. `.ci/run` takes the sample, which must keep the boundary
 * cases. `.ci/release` takes the whole sweep, for the groups that have `watches` in scripts/test/groups.ts.
 */
export function sweep<T>({ sample, whole }: { readonly sample: T; readonly whole: T }): T {
  return RUNS_WHOLE_SWEEPS ? whole : sample;
}
