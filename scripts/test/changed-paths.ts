import { spawnSync } from 'node:child_process';
import { CommandFailure } from '../../runtime/process/failure.ts';

/** The lines that Git prints; undefined if it fails. */
function git(...args: string[]): readonly string[] | undefined {
  const { status, stdout } = spawnSync('git', ['-c', 'core.quotePath=false', ...args], { encoding: 'utf8' });
  return status === 0 ? stdout.split('\n').filter((line) => line !== '') : undefined;
}

/** Where this work left `origin/main`. In a clone without that branch, the commit that it began with. */
function findBase(): string | undefined {
  return git('merge-base', 'origin/main', 'HEAD')?.[0] ?? git('reflog', '--format=%H', 'HEAD')?.at(-1);
}

/** The paths that differ from a commit, committed or not. Undefined if there is no commit to compare with. */
export function findChangedPaths(since = findBase()): { since: string; paths: readonly string[] } | undefined {
  if (since === undefined) return undefined;
  const changed = git('diff', '--name-only', '--no-renames', '--end-of-options', since, '--');
  if (changed === undefined) throw new CommandFailure(`--since needs a commit, but Git does not know "${since}".`);
  return { since, paths: [...changed, ...(git('ls-files', '--others', '--exclude-standard') ?? [])] };
}
