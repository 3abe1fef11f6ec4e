import { execFileSync } from 'node:child_process';
import { rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const CHUNK = Buffer.alloc(1 << 20);

/** A mounted tmpfs that can be filled. */
export interface SmallDisk {
  fill(): Promise<void>;
  free(): Promise<void>;
  unmount(): void;
}

/** Returns undefined if mounting fails: it needs root, and not every container allows it. */
export function mountSmallDisk(folder: string, sizeMb: number): SmallDisk | undefined {
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${sizeMb}m,mode=755`, 'tmpfs', folder], { stdio: 'ignore' });
  } catch {
    return undefined;
  }
  const filler = join(folder, 'filler');
  return {
    fill: async () => {
      for (;;) {
        const { bavail, bsize } = await statfs(folder);
        if (bavail === 0) return;
        await writeFile(filler, CHUNK.subarray(0, Math.min(CHUNK.length, bavail * bsize)), { flag: 'a' }).catch(
          (error: unknown) => {
            // The server on this disk may have taken the last blocks first.
            if (!(error instanceof Error && 'code' in error && error.code === 'ENOSPC')) throw error;
          },
        );
      }
    },
    free: () => rm(filler, { force: true }),
    unmount: () => void execFileSync('umount', ['--lazy', folder]),
  };
}
