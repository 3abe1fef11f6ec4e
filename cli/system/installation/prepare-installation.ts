import { existsSync } from 'node:fs';
import { chmod, mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Command } from 'commander';
import { PASSWORD_FILE, writeLogins } from '../../fleet/broker-logins/write-logins.ts';
import { hashForMosquitto } from '../../../platform/crypto/mosquitto-password.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { enforceRedisMode } from './redis-mode.ts';
import { chownIfRoot, createSecrets, CONTAINER_UIDS, type ContainerName } from './secret-files.ts';

interface InitOptions {
  readonly secrets: string;
  readonly logins: string;
  readonly own: readonly string[];
  readonly redisMode: string;
  readonly profiles: string;
}

async function createPrivateFolder(path: string, reader: ContainerName): Promise<void> {
  await mkdir(path, { recursive: true });
  await chownIfRoot(CONTAINER_UIDS[reader], path);
  await chmod(path, 0o700);
}

/**
 * Creates missing secrets and directories for Docker Compose, and returns a summary. Idempotent, and safe while the
 * services run.
 */
export async function prepareInstallation(args: readonly string[]): Promise<string> {
  const { secrets, logins, own, redisMode, profiles } = new Command('init')
    .description('Creates the missing secrets of a Docker Compose installation; existing ones are not changed.')
    .requiredOption('--secrets <folder>', 'root folder of the per-service secrets')
    .requiredOption('--logins <folder>', 'folder where Mosquitto reads its files "passwords" and "acl"')
    .option('--own <user:folder...>', 'folders to create, each owned by a service user', [])
    .option('--redis-mode <mode>', 'REDIS_MODE: redis or redis-cluster', 'redis')
    .option('--profiles <profiles>', 'COMPOSE_PROFILES: the enabled Compose profiles', '')
    .parse(args, { from: 'user' })
    .opts<InitOptions>();
  const created = await createSecrets(secrets);
  await enforceRedisMode(secrets, { mode: redisMode, profiles });
  for (const each of own) {
    const [reader = '', path = ''] = each.split(/:(.*)/s);
    if (!Object.hasOwn(CONTAINER_UIDS, reader) || path === '') throw new CommandFailure(`"${each}" is not user:folder`);
    await createPrivateFolder(path, reader as ContainerName);
  }
  await createPrivateFolder(logins, 'broker-logins');
  if (!existsSync(join(logins, PASSWORD_FILE))) {
    const password = await readFile(join(secrets, 'broker-logins', 'mqtt-password'), 'utf8');
    await writeLogins(logins, { ingestHash: hashForMosquitto(password), devices: [] });
  }
  return created.length === 0 ? 'All secrets exist.' : `Created ${created.join(', ')}.`;
}
