import { existsSync, writeFileSync } from 'node:fs';

/** True the first time that it is asked with this name in the working directory. */
export function isFirstRun(name: string): boolean {
  const isFirst = !existsSync(name);
  writeFileSync(name, '');
  return isFirst;
}
