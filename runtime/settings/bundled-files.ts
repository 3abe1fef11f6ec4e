import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { brotliDecompress, gunzip } from 'node:zlib';
import { syncPath, syncTree } from '../../platform/files/durable-files.ts';

const BLOCK = 512;
const NAME = { from: 0, to: 100 };
const SIZE = { from: 124, to: 136 };
const TYPE = 156;
const IS_FILE = '0';
const IS_FOLDER = '5';

/** Output buffers of this size are mapped on their own, and so return to the system. Small ones fragment the heap. */
const LARGE_CHUNK_BYTES = 4 * 2 ** 20;

function readField(header: Buffer, { from, to }: { readonly from: number; readonly to: number }): string {
  const end = header.indexOf(0, from);
  return header.toString('utf8', from, end === -1 ? to : Math.min(end, to));
}

/**
 * Unpacks a .tar.gz or .tar.br archive as a new folder, which appears only once all of it is on disk. Names longer than
 * 100 bytes are not supported.
 */
export async function unpackAtomically(archive: URL, folder: string): Promise<void> {
  const decompress = archive.pathname.endsWith('.br') ? promisify(brotliDecompress) : promisify(gunzip);
  const tar = await decompress(await readFile(archive), { chunkSize: LARGE_CHUNK_BYTES });
  const draft = `${folder}.draft`;
  await rm(draft, { recursive: true, force: true });
  // A tar archive ends with zero blocks.
  for (let at = 0; at < tar.length && tar[at] !== 0;) {
    const header = tar.subarray(at, at + BLOCK);
    const path = join(draft, readField(header, NAME));
    const type = String.fromCharCode(header[TYPE] ?? 0);
    const size = Number.parseInt(readField(header, SIZE), 8);
    const from = at + BLOCK;
    await mkdir(type === IS_FOLDER ? path : dirname(path), { recursive: true, mode: 0o700 });
    if (type === IS_FILE) await writeFile(path, tar.subarray(from, from + size), { mode: 0o600 });
    at = from + Math.ceil(size / BLOCK) * BLOCK;
  }
  await syncTree(draft);
  await rename(draft, folder);
  await syncPath(dirname(folder));
}
