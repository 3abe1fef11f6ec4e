import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';

const BLOCK = 512;
const NAME = { from: 0, to: 100 };
const SIZE = { from: 124, to: 136 };
const TYPE = 156;
const IS_FILE = '0';

/** Output buffers of this size are mapped on their own, and so return to the system. Small ones fragment the heap. */
export const LARGE_CHUNK_BYTES = 4 * 2 ** 20;

export interface TarEntry {
  readonly name: string;
  readonly content: Uint8Array;
}

function readField(header: Buffer, { from, to }: { readonly from: number; readonly to: number }): string {
  const end = header.indexOf(0, from);
  return header.toString('utf8', from, end === -1 ? to : Math.min(end, to));
}

/** Reads the files of a .tar.gz archive. Names longer than 100 bytes are not supported. */
export async function readTarGzEntries(path: URL): Promise<readonly TarEntry[]> {
  const tar = await promisify(gunzip)(await readFile(path), { chunkSize: LARGE_CHUNK_BYTES });
  const files: TarEntry[] = [];
  // A tar archive ends with zero blocks.
  for (let at = 0; at < tar.length && tar[at] !== 0;) {
    const header = tar.subarray(at, at + BLOCK);
    const size = Number.parseInt(readField(header, SIZE), 8);
    const from = at + BLOCK;
    if (String.fromCharCode(header[TYPE] ?? 0) === IS_FILE)
      files.push({ name: readField(header, NAME), content: tar.subarray(from, from + size) });
    at = from + Math.ceil(size / BLOCK) * BLOCK;
  }
  return files;
}
