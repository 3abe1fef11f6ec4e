import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { SERVICES } from '../../contracts/services.ts';
import { CommandFailure } from '../../runtime/process/failure.ts';

/** Finds the compiled services in a built checkout of any release. */
export function findCompiledTree(checkout: string): string {
  const { program } = SERVICES.worker;
  const tree = [resolve(checkout, 'dist/bundles'), resolve(checkout, 'dist')].find((each) =>
    existsSync(join(each, program)),
  );
  if (tree === undefined) throw new CommandFailure(`${checkout} has no dist/${program}. Run "npm run build" there.`);
  return tree;
}
