import { renameSync, statSync, writeFileSync } from 'node:fs';

/** Writes an owner-only file that has its old or its new content after a power cut. */
export function writePrivateFile(path: string, text: string): void {
  // A pipe or a terminal cannot be replaced.
  if (statSync(path, { throwIfNoEntry: false })?.isFile() === false) return writeFileSync(path, text);
  const temporary = `${path}.${process.pid}.tmp`;
  writeFileSync(temporary, text, { mode: 0o600, flush: true });
  renameSync(temporary, path);
}
