import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../testbed/eventually.ts';

/** The image is sparse. */
const IMAGE_SIZE = '4G';

const run = (command: string, ...args: string[]): string =>
  execFileSync(command, args, { encoding: 'utf8', stdio: 'pipe' }).trim();

/** Why this process cannot mount an image, if it cannot. */
export function explainNoLoopDisk(): string | undefined {
  if (process.getuid?.() !== 0) return 'mounting a disk image needs root';
  return spawnSync('losetup', ['--find']).status === 0 ? undefined : 'there is no free loop device';
}

/** Mounts a new ext4 image in `folder`. */
export function openLoopDisk(folder: string) {
  const image = join(folder, 'image');
  const path = join(folder, 'disk');
  const findDevice = (): string => run('losetup', '--noheadings', '--output', 'NAME', '--associated', image);
  const mount = (): void => {
    mkdirSync(path);
    run('mount', '-o', 'loop', image, path);
  };
  const unmount = async (): Promise<void> => {
    // Killed processes take a moment to close their files.
    await eventually(() => run('umount', path));
    // This also detaches the copies in other mount namespaces, which would keep the dead file system in use.
    rmdirSync(path);
  };
  /** Discards all that has not reached the image, and mounts it again. */
  const cutPower = async (): Promise<void> => {
    const mounted = run('findmnt', '--noheadings', '--output', 'SOURCE', '--mountpoint', path);
    if (mounted !== findDevice()) throw new Error(`${path} is not this run's image, and must not be shut down`);
    run('xfs_io', '-x', '-c', 'shutdown', path);
    await unmount();
    mount();
  };
  run('mkfs.ext4', '-q', image, IMAGE_SIZE);
  mount();
  return { path, cutPower, [Symbol.asyncDispose]: unmount };
}
