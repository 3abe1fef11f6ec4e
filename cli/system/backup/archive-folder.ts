import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** Each kind is rotated by itself, so that both can share a folder. */
const PREFIXES = { requested: 'telltale-', nightly: 'telltale-nightly-' };
export type ArchiveKind = keyof typeof PREFIXES;

const AFTER_PREFIX = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)([\d.]+)Z\.backup(?:\.partial)?$/;
/** Allows for a small step of the clock, and for machines that share the folder. */
const CLOCK_TOLERANCE_MS = 60_000;

export const archivePathAt = (folder: string, kind: ArchiveKind, createdMs: number): string =>
  join(folder, `${PREFIXES[kind]}${new Date(createdMs).toISOString().replaceAll(/[-:]/g, '')}.backup`);

/** Lists the archives, newest first. Those dated in the future have no known age, and get a warning instead. */
export async function listArchives(folder: string, kind: ArchiveKind = 'requested') {
  const prefix = PREFIXES[kind];
  const isOfKind = (name: string): boolean => name.startsWith(prefix) && AFTER_PREFIX.test(name.slice(prefix.length));
  const all = await Promise.all(
    (await readdir(folder)).filter(isOfKind).map(async (name) => {
      const path = join(folder, name);
      const { mtimeMs: modifiedMs, size: bytes, dev: device } = await stat(path);
      const createdMs = Date.parse(name.slice(prefix.length).replace(AFTER_PREFIX, '$1-$2-$3T$4:$5:$6Z'));
      return { path, isPartial: name.endsWith('.partial'), createdMs, modifiedMs, bytes, device };
    }),
  );
  const latestMs = Date.now() + CLOCK_TOLERANCE_MS;
  const advice = 'is dated in the future, so it is neither counted nor rotated: check the clock, or delete it';
  return {
    archives: all.filter(({ createdMs }) => createdMs <= latestMs).sort((a, b) => b.createdMs - a.createdMs),
    warnings: all.filter(({ createdMs }) => createdMs > latestMs).map(({ path }) => `${path} ${advice}`),
  };
}
