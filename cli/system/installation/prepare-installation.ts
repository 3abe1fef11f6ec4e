import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command } from 'commander';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { writeFileAtomically } from '../../../platform/files/durable-files.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { PASSWORD_FILE, writeBrokerLoginFiles } from '../../../services/broker-logins/write-logins.ts';
import { requireReadableMounts } from './mounted-files.ts';
import { chownIfRoot, createMissingSecretFiles, CONTAINER_UIDS } from './secret-files.ts';

const STANDALONE = 'redis';
const CLUSTER = 'redis-cluster';
const CLUSTER_PROFILE = 'cluster';
/** Name of the file that records the Redis mode this installation was first started with. */
const MODE_FILE = 'redis-mode';
/** Marks a cluster URL that points at the nodes in docker-compose.yml rather than at an external cluster. */
const COMPOSE_NODE = '@redis-1:';
/** Caddy has a volume, but no secrets. */
const VOLUME_OWNERS = { ...CONTAINER_UIDS, caddy: 10443 };
const HOST_NAME = /^([a-z\d]([a-z\d-]*[a-z\d])?\.)+[a-z][a-z\d-]*$/;

interface RedisModeSettings {
  /** Value of REDIS_MODE. */
  readonly mode: string;
  /** Value of COMPOSE_PROFILES. */
  readonly profiles: string;
}

/**
 * Records the Redis mode on first start, and rejects settings that would point the services at a different or missing
 * Redis. Compose does not check this, and silently uses the default for an unset variable.
 */
async function enforceRedisMode(secrets: string, { mode, profiles }: RedisModeSettings): Promise<void> {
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
  await writeFileAtomically(record, `${mode}\n`, { mode: 0o644 });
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

interface InitOptions {
  readonly secrets: string;
  readonly logins: string;
  readonly own: readonly string[];
  readonly redisMode: string;
  readonly profiles: string;
  readonly httpsDomain: string;
  readonly mounted?: string;
}

async function createPrivateFolder(path: string, reader: keyof typeof VOLUME_OWNERS): Promise<void> {
  await mkdir(path, { recursive: true });
  await chownIfRoot(VOLUME_OWNERS[reader], path);
  await chmod(path, 0o700);
}

/**
 * Creates missing secrets and directories for Docker Compose, and returns a summary. Idempotent, and safe while the
 * services run.
 */
export async function initComposeInstallation(args: readonly string[]): Promise<string> {
  const { secrets, logins, own, redisMode, profiles, httpsDomain, mounted } = new Command('init')
    .description('Creates the missing secrets of a Docker Compose installation; existing ones are not changed.')
    .requiredOption('--secrets <folder>', 'root folder of the per-service secrets')
    .requiredOption('--logins <folder>', 'folder where Mosquitto reads its files "passwords" and "acl"')
    .option('--own <user:folder...>', 'folders to create, each owned by a service user', [])
    .option('--redis-mode <mode>', 'REDIS_MODE: redis or redis-cluster', 'redis')
    .option('--profiles <profiles>', 'COMPOSE_PROFILES: the enabled Compose profiles', '')
    .option('--https-domain <name>', 'HTTPS_DOMAIN: the public host name', '')
    .option(
      '--mounted <folder>',
      'the files of deploy that the containers mount, which every user must be able to read',
    )
    .parse(args, { from: 'user' })
    .opts<InitOptions>();
  if (httpsDomain !== '' && !HOST_NAME.test(httpsDomain)) {
    throw new CommandFailure(
      `HTTPS_DOMAIN is "${httpsDomain}". Write one lowercase DNS name into .env, without https:// or a port, such as telltale.example.org.`,
    );
  }
  if (mounted !== undefined) await requireReadableMounts(mounted);
  const created = await createMissingSecretFiles(secrets);
  await enforceRedisMode(secrets, { mode: redisMode, profiles });
  for (const each of own) {
    const [reader = '', path = ''] = each.split(/:(.*)/s);
    if (!Object.hasOwn(VOLUME_OWNERS, reader) || path === '') throw new CommandFailure(`"${each}" is not user:folder`);
    await createPrivateFolder(path, reader as keyof typeof VOLUME_OWNERS);
  }
  await createPrivateFolder(logins, 'broker-logins');
  if (!existsSync(join(logins, PASSWORD_FILE))) {
    const password = await readFile(join(secrets, 'broker-logins', 'mqtt-password'), 'utf8');
    await writeBrokerLoginFiles(logins, { ingestHash: hashForMosquitto(password), devices: [] });
  }
  return created.length === 0 ? 'All secrets exist.' : `Created ${created.join(', ')}.`;
}
