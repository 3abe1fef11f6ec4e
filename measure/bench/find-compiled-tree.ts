import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { SERVICES } from '../../contracts/services.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { buildCheckout, findCommit, buildRelease } from '../../testbed/releases/build-release.ts';

/**
 * Resolves `--release` to a built checkout. A release's name or a commit is built from the Git history.
 * @param isWhole whether `telltale start` must run there, and not only single services
 */
export async function resolveReleaseOption(release: string, isWhole = false): Promise<string> {
  if (existsSync(release)) return release;
  const commit = await findCommit(release);
  if (commit !== undefined) return isWhole ? await buildCheckout(commit) : dirname(await buildRelease(release));
  throw new CommandFailure(`--release ${release} is not a folder, nor a release or commit in this clone's history.`);
}

/** Finds the compiled services in a built checkout of any release. */
export function findCompiledTree(checkout: string): string {
  const { program } = SERVICES.worker;
  const tree = [resolve(checkout, 'dist/bundles'), resolve(checkout, 'dist')].find((each) =>
    existsSync(join(each, program)),
  );
  if (tree === undefined) throw new CommandFailure(`${checkout} has no dist/${program}. Run "npm run build" there.`);
  return tree;
}
