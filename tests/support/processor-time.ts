import { readdirSync, readFileSync } from 'node:fs';

/** Linux counts in hundredths of a second. */
const TICK_MS = 10;

interface ProcessTimes {
  readonly parent: number;
  readonly own: number;
  /** Of its children that have ended, and theirs. */
  readonly ended: number;
}

/** See proc(5); the name of the program, in brackets, may hold anything. */
function readTimes(pid: string): ProcessTimes | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const [user = 0, system = 0, endedUser = 0, endedSystem = 0] = fields.slice(11, 15).map(Number);
    return { parent: Number(fields[1]), own: (user + system) * TICK_MS, ended: (endedUser + endedSystem) * TICK_MS };
  } catch {
    return undefined;
  }
}

/** Processor time of all that this process has started, whether it runs or has ended; 0 where there is no /proc. */
export function readStartedCpuMs(): number {
  const itself = readTimes('self');
  if (itself === undefined) return 0;
  const running = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((name) => {
      const times = readTimes(name);
      return times === undefined ? [] : [{ pid: Number(name), ...times }];
    });
  const sumBelow = (pid: number): number =>
    running
      .filter(({ parent }) => parent === pid)
      .reduce((sum, child) => sum + child.own + child.ended + sumBelow(child.pid), 0);
  return itself.ended + sumBelow(process.pid);
}
