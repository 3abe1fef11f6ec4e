/** The format of the recordings in tests/fixtures/stored. The README there says what they hold. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { brotliDecompressSync, constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { Release } from '../releases/releases.ts';
import { openScratchFolder } from '../stack/scratch-folder.ts';
import type { Facts } from './facts.ts';

export const DATABASE_KINDS = ['postgres', 'embedded'] as const;
export type DatabaseKind = (typeof DATABASE_KINDS)[number];

export const BACKUP_PASSPHRASE = 'protects nothing at all';

const STORED = 'tests/fixtures/stored';
const MAX_BYTES = 2 ** 28;
const COMPRESSION = { params: { [constants.ZSTD_c_compressionLevel]: 19, [constants.ZSTD_c_windowLog]: 26 } };

/** The parts of a set that is unpacked in `folder`. */
export const partsOf = (folder: string) => ({
  facts: join(folder, 'facts.json'),
  /** The data folder of `telltale start`. */
  data: join(folder, 'data'),
  dump: join(folder, 'database.sql'),
  backup: join(folder, 'backup'),
  gateway: join(folder, 'gateway'),
});

export const storedSetPath = (release: Release, name: string): string => resolve(STORED, release, name);

export const listFiles = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));

/** The folder is of no use afterwards. */
export async function packSet(folder: string, release: Release, kind: DatabaseKind): Promise<void> {
  if (kind === 'embedded') await xorWithEmptyDatabase(folder);
  const anonymous = ['--owner=0', '--group=0', '--numeric-owner', '--mtime=@0', '--sort=name'];
  const tar = execFileSync('tar', ['-c', ...anonymous, '-C', folder, '.'], { maxBuffer: MAX_BYTES });
  const path = storedSetPath(release, `${kind}.tar.zst`);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, zstdCompressSync(tar, COMPRESSION));
}

export async function unpackSet(folder: string, release: Release, kind: DatabaseKind): Promise<Facts> {
  extract(zstdDecompressSync(readFileSync(storedSetPath(release, `${kind}.tar.zst`))), folder);
  if (kind === 'embedded') await xorWithEmptyDatabase(folder);
  return JSON.parse(readFileSync(partsOf(folder).facts, 'utf8')) as Facts;
}

function extract(tar: Buffer, folder: string): void {
  execFileSync('tar', ['-x', '--touch', '--no-same-owner', '-C', folder], { input: tar });
}

/**
 * Most of an embedded database's bytes are those of an empty one. This turns them into zeros, which take no space, and a
 * second call turns them back.
 */
async function xorWithEmptyDatabase(folder: string): Promise<void> {
  await using empty = await openScratchFolder(dirname(folder), 'empty-database-');
  extract(brotliDecompressSync(readFileSync(join(STORED, 'empty-database.tar.br'))), empty.path);
  for (const source of listFiles(empty.path)) {
    const path = join(partsOf(folder).data, 'pglite', relative(empty.path, source));
    if (!existsSync(path)) continue;
    const [bytes, mask] = [readFileSync(path), readFileSync(source)];
    for (let at = Math.min(bytes.length, mask.length) - 1; at >= 0; at -= 1)
      bytes[at] = (bytes[at] ?? 0) ^ (mask[at] ?? 0);
    writeFileSync(path, bytes);
  }
}
