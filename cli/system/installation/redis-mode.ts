import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';

const STANDALONE = 'redis';
const CLUSTER = 'redis-cluster';
const CLUSTER_PROFILE = 'cluster';
/** Name of the file that records the Redis mode this installation was first started with. */
const MODE_FILE = 'redis-mode';
/** Marks a cluster URL that points at the nodes in docker-compose.yml rather than at an external cluster. */
const COMPOSE_NODE = '@redis-1:';

export interface RedisModeSettings {
  /** Value of REDIS_MODE. */
  readonly mode: string;
  /** Value of COMPOSE_PROFILES. */
  readonly profiles: string;
}

/**
 * Records the Redis mode on first start, and rejects settings that would point the services at a different or missing
 * Redis. Compose does not check this, and silently uses the default for an unset variable.
 */
export async function enforceRedisMode(secrets: string, { mode, profiles }: RedisModeSettings): Promise<void> {
  if (mode !== STANDALONE && mode !== CLUSTER) {
    throw new CommandFailure(`REDIS_MODE is "${mode}". Write ${STANDALONE} or ${CLUSTER} into .env.`);
  }
  const record = join(secrets, MODE_FILE);
  const recorded = (await readFile(record, 'utf8').catch(() => undefined))?.trim();
  if (recorded !== undefined && recorded !== mode) {
    throw new CommandFailure(
      `This installation has its data in "${recorded}", and REDIS_MODE is "${mode}": data is not migrated between them. ` +
        `Write ${variablesOf(recorded)} into .env. To start with an empty Redis, first remove the file ${MODE_FILE} from the volume "secrets".`,
    );
  }
  await requireProfile(secrets, mode, profiles);
  if (recorded !== undefined) return;
  await writeFile(`${record}.new`, `${mode}\n`, { mode: 0o644 });
  await rename(`${record}.new`, record);
}

async function requireProfile(secrets: string, mode: string, profiles: string): Promise<void> {
  const hasNodes = profiles.split(',').some((profile) => profile.trim() === CLUSTER_PROFILE);
  if (hasNodes && mode !== CLUSTER) {
    throw new CommandFailure(
      `COMPOSE_PROFILES has "${CLUSTER_PROFILE}", and REDIS_MODE is "${mode}": the cluster nodes would be unused. ` +
        `Write ${variablesOf(CLUSTER)} into .env, or take ${CLUSTER_PROFILE} out.`,
    );
  }
  if (hasNodes || mode !== CLUSTER) return;
  const url = await readFile(join(secrets, 'worker', 'redis-cluster-url'), 'utf8');
  if (!url.includes(COMPOSE_NODE)) return;
  throw new CommandFailure(
    `REDIS_MODE is "${mode}", and COMPOSE_PROFILES, which is "${profiles}", does not start its nodes. ` +
      `Write ${variablesOf(CLUSTER)} into .env: --profile applies to a single command only.`,
  );
}

function variablesOf(mode: string): string {
  return mode === CLUSTER
    ? `REDIS_MODE=${CLUSTER} and COMPOSE_PROFILES=${CLUSTER_PROFILE}`
    : `REDIS_MODE=${STANDALONE}`;
}
