import { execFileSync } from 'node:child_process';
import { readFileSync, readlinkSync } from 'node:fs';
import { findDescendants } from '../../testbed/stack/process-tree.ts';

/** Clock tick of /proc CPU accounting (USER_HZ is 100 on Linux). */
const MS_PER_TICK = 10;
const SECTOR_BYTES = 512;

function readAccounting(path: string) {
  const stat = readFileSync(path, 'utf8');
  // The name, in parentheses, may have spaces; utime, stime, cutime and cstime are fields 14 to 17.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const sumMs = (...at: readonly number[]) => at.reduce((sum, index) => sum + Number(fields[index]), 0) * MS_PER_TICK;
  return {
    ownMs: sumMs(11, 12),
    /** The system-time part of `ownMs`. */
    kernelMs: sumMs(12),
    /** CPU time of terminated children. */
    childrenMs: sumMs(13, 14),
  };
}

/** Cumulative user and system CPU time of a process, in milliseconds. */
export function readCpuMs(pid: number): number {
  return readAccounting(`/proc/${pid}/stat`).ownMs;
}

/** Cumulative system CPU time of a process, in milliseconds. */
export function readKernelCpuMs(pid: number): number {
  return readAccounting(`/proc/${pid}/stat`).kernelMs;
}

/** Cumulative CPU time of a process's main (event loop) thread, in milliseconds. */
export function readMainThreadCpuMs(pid: number): number {
  return readAccounting(`/proc/${pid}/task/${pid}/stat`).ownMs;
}

/** Cumulative CPU time of the calling thread, in milliseconds. */
export function readThreadCpuMs(): number {
  return readAccounting('/proc/thread-self/stat').ownMs;
}

/** Cumulative CPU time of this process, in microseconds. Finer than the clock ticks of `readCpuMs`. */
export function readOwnCpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** Reads each of these processes and their descendants, except those that exit meanwhile. */
function readFamily<T>(pids: readonly number[], read: (pid: number) => T): T[] {
  return [...pids, ...pids.flatMap(findDescendants)].flatMap((pid) => {
    try {
      return [read(pid)];
    } catch {
      return [];
    }
  });
}

/** Cumulative CPU time of these processes and all their descendants, running or terminated, in milliseconds. */
export function readFamilyCpuMs(pids: readonly number[]): number {
  const all = readFamily(pids, (pid) => readAccounting(`/proc/${pid}/stat`));
  return all.reduce((sum, { ownMs, childrenMs }) => sum + ownMs + childrenMs, 0);
}

/**
 * Resident memory of these processes and their descendants, with shared pages counted once. Unlike the sum of their
 * proportional set sizes, it does not shrink when unrelated processes run the same executable.
 */
export function readFamilyMemoryBytes(pids: readonly number[]): number {
  const fileBytes = new Map<string, number>();
  const ownBytes = readFamily(pids, (pid) => {
    const program = readlinkSync(`/proc/${pid}/exe`);
    fileBytes.set(program, Math.max(fileBytes.get(program) ?? 0, readMemoryBytes(pid, /^RssFile:\s+(\d+) kB$/m)));
    const shares = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8').matchAll(/^Pss_(?:Anon|Shmem):\s+(\d+) kB$/gm);
    return [...shares].map(([, kilobytes]) => Number(kilobytes) * 1024);
  });
  return [...ownBytes.flat(), ...fileBytes.values()].reduce((sum, bytes) => sum + bytes, 0);
}

function readMemoryBytes(pid: number, field: RegExp): number {
  return Number(field.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024;
}

export const readResidentBytes = (pid: number): number => readMemoryBytes(pid, /^VmRSS:\s+(\d+) kB$/m);

export const readPeakResidentBytes = (pid: number): number => readMemoryBytes(pid, /^VmHWM:\s+(\d+) kB$/m);

/** Flushes the file system at this mount point, and returns the bytes that its block device has been given so far. */
export function readWrittenBytes(mountPoint: string): number {
  execFileSync('sync', ['--file-system', mountPoint]);
  const device = execFileSync('mountpoint', ['--fs-devno', mountPoint], { encoding: 'utf8' }).trim();
  // Written sectors are field 7.
  return Number(readFileSync(`/sys/dev/block/${device}/stat`, 'utf8').trim().split(/ +/)[6]) * SECTOR_BYTES;
}

/** Cumulative busy time of all CPUs, in milliseconds. */
export function readMachineCpuMs(): number {
  // Sum all fields except idle (field 4) and iowait (field 5).
  const fields = readFileSync('/proc/stat', 'utf8').split('\n', 1)[0]?.split(/ +/).slice(1, 9).map(Number) ?? [];
  return fields.reduce((sum, ticks, index) => (index === 3 || index === 4 ? sum : sum + ticks), 0) * MS_PER_TICK;
}
