import { open, readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/** Syncs that run together share a flush of the disk. */
const PARALLEL_SYNCS = 32;

interface FileOptions {
  /** By default, only the owner may read and write. */
  readonly mode?: number;
  /** Applied only when running as root, since everything otherwise runs as one user. */
  readonly owner?: { readonly uid: number; readonly gid: number };
}

/** Waits until a file's content, or the names in a folder, are on disk. */
export async function syncPath(path: string): Promise<void> {
  await using file = await open(path, 'r');
  await file.sync();
}

/** Syncs a folder with all that it holds. */
export async function syncTree(folder: string): Promise<void> {
  const paths = ['', ...(await readdir(folder, { recursive: true }))].map((name) => join(folder, name));
  while (paths.length > 0) await Promise.all(paths.splice(0, PARALLEL_SYNCS).map(syncPath));
}

/** After a crash or power cut the file has its old or its new content. */
export async function writeFileAtomically(
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, owner }: FileOptions = {},
): Promise<void> {
  const temporary = `${path}.tmp`;
  // Creating it anew keeps another user of the folder from planting a link there.
  await rm(temporary, { force: true });
  try {
    await using file = await open(temporary, 'wx', mode);
    await file.writeFile(content);
    if (owner !== undefined && process.getuid?.() === 0) await file.chown(owner.uid, owner.gid);
    await file.sync();
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
  await syncPath(dirname(path));
}
