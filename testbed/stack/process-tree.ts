import { readdirSync, readFileSync } from 'node:fs';

/** Pids of all descendants of a process. A process group would miss some: PostgreSQL gives each child its own. */
export function findDescendants(pid: number): number[] {
  const processes = listProcesses();
  const below = (parent: number): number[] =>
    processes.filter((each) => each.parent === parent).flatMap((child) => [child.pid, ...below(child.pid)]);
  return below(pid);
}

function listProcesses(): { readonly pid: number; readonly parent: number }[] {
  return readdirSync('/proc').flatMap((entry) => {
    if (!/^\d+$/.test(entry)) return [];
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, 'utf8');
      // The name in parentheses may contain spaces; the state and the parent follow it.
      return { pid: Number(entry), parent: Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]) };
    } catch {
      return [];
    }
  });
}
