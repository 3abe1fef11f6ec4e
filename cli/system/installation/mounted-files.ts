import { constants, readdir, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';

/** Names only the mounted folders, because the rest of `deploy` can hold Kubernetes secrets. */
const FIX = 'chmod -R o+rX deploy/docker deploy/grafana deploy/prometheus';
const OPEN_FILE = constants.S_IROTH;
const OPEN_FOLDER = constants.S_IROTH | constants.S_IXOTH;
/** The users of Grafana and Prometheus, whose folders may hold a password that an operator has given to them alone. */
const MONITORING_IDS = new Set([472, 65534]);

async function findUnreadable(folder: string): Promise<string | undefined> {
  for (const name of (await readdir(folder, { recursive: true })).sort()) {
    const path = join(folder, name);
    // A link can lead out of the mounts, and then has no mode to check.
    const stats = await stat(path).catch(() => undefined);
    if (stats === undefined || MONITORING_IDS.has(stats.uid) || MONITORING_IDS.has(stats.gid)) continue;
    const needed = stats.isDirectory() ? OPEN_FOLDER : OPEN_FILE;
    if ((stats.mode & needed) !== needed) return path;
  }
  return undefined;
}

/**
 * Mounted files keep the modes of the clone, and the containers run as other users. This must fail before PostgreSQL's first
 * start, which is the only one that reads the script that creates the roles.
 *
 * @param folder stands for `deploy`, and holds the files that the containers mount from there
 */
export async function requireReadableMounts(folder: string): Promise<void> {
  const path = await findUnreadable(folder);
  if (path === undefined) return;
  throw new CommandFailure(
    `The containers cannot read ${join('deploy', relative(folder, path))}, because they run as other users. ` +
      `In the clone, run "${FIX}", and start again.`,
  );
}
