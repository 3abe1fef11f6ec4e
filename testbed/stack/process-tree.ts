import { readdirSync, readFileSync } from 'node:fs';

/** Pids of all descendants of a process. A process group would miss some: PostgreSQL gives each child its own. */
export function findDescendants(pid: number): number[] {
  const children: number[] = [];
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry)) continue;
    try {
      const stat = readFileSync(`/proc/${entry}/stat`, 'utf8');
      // The name in parentheses may contain spaces; the state and the parent follow it.
      const parent = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
      if (parent === pid) children.push(Number(entry), ...findDescendants(Number(entry)));
    } catch {
      continue;
    }
  }
  return children;
}
