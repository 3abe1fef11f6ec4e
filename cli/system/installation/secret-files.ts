import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chmod, chown, cp, mkdir, readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapServices, SERVICE_NAMES, SERVICES } from '../../../contracts/services.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { writeFileAtomically } from '../../../platform/files/durable-files.ts';

/** The uid of each container in docker-compose.yml. Each can read only its own secrets. */
export const CONTAINER_UIDS = {
  ...mapServices(({ user }) => user),
  redis: 10004,
  postgres: 999,
  grafana: 472,
  /** Same uid as Mosquitto, so that the sidecar can signal it. */
  'broker-logins': 1883,
} as const;
export type ContainerName = keyof typeof CONTAINER_UIDS;

const NEED_DATABASE = SERVICE_NAMES.filter((name) => SERVICES[name].needs.includes('database'));
const CLUSTER_NODES = [1, 2, 3, 4, 5, 6];
/** Directory of the subscriber token signing key. Operators sign tokens as the worker's user. */
const TOKENS = 'tokens';
const SIGNING_KEY = 'signing-key.json';
const TOKEN_FILES = [SIGNING_KEY, 'jwks.json'];
const SERVICE_KEYS = 'service-keys';
/** The services that need the same service keys as the API. */
const API_PEERS = ['broadcaster', 'notifier'] as const;

/** Creates missing secret files without ever changing existing ones. Returns the paths of the new files. */
export async function createMissingSecretFiles(folder: string): Promise<readonly string[]> {
  const created: string[] = [];
  if (existsSync(join(folder, 'api')) && !existsSync(join(folder, 'redis'))) await adoptRestoredSecrets(folder);

  const ensure = async (
    container: ContainerName,
    name: string,
    create: () => string = randomSecret,
  ): Promise<string> => {
    const path = join(folder, container, name);
    const existing = await readFile(path, 'utf8').catch(() => undefined);
    if (existing !== undefined) return existing;
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    const text = create();
    await writeSecret(container, path, text);
    created.push(`${container}/${name}`);
    return text;
  };

  const redis = await ensure('redis', 'password');
  await ensure('redis', 'auth.conf', () => `requirepass ${redis}\nmasterauth ${redis}\n`);
  for (const container of [...SERVICE_NAMES, 'broker-logins'] as const) {
    const at = (host: string) => `redis://:${redis}@${host}:6379`;
    await ensure(container, 'redis-url', () => at('redis'));
    await ensure(container, 'redis-cluster-url', () => CLUSTER_NODES.map((number) => at(`redis-${number}`)).join(','));
  }

  await ensure('postgres', 'superuser-password');
  const owner = await ensure('postgres', 'owner-password');
  const databaseReader = await ensure('postgres', 'reader-password');
  for (const container of [...NEED_DATABASE, 'broker-logins'] as const) {
    await ensure(container, 'database-url', () => `postgres://telltale:${owner}@postgres:5432/telltale`);
  }
  await ensure('grafana', 'database-password', () => databaseReader);
  await ensure('grafana', 'admin-password');

  const mqtt = await ensure('broker-logins', 'mqtt-password');
  const mqttUrl = await ensure('ingest', 'mqtt-url', () => `mqtt://_ingest:${mqtt}@mosquitto:1885`);
  // "telltale doctor" runs as the worker's user and checks the broker.
  await ensure('worker', 'mqtt-url', () => mqttUrl);
  await ensure('ingest', 'mqtt-group');

  const keyRing = await ensure('api', 'key-ring', () => KeyRing.createKey('first'));
  // "telltale accounts" runs as the worker's user and needs the key ring.
  await ensure('worker', 'key-ring', () => keyRing);
  await ensure('jobs', 'key-ring', () => keyRing);
  await ensure('notifier', 'key-ring', () => keyRing);
  const serviceKey = await ensure('api', `${SERVICE_KEYS}/k1`, () => randomBytes(32).toString('base64'));
  for (const container of API_PEERS) await ensure(container, `${SERVICE_KEYS}/k1`, () => serviceKey);
  created.push(...(await createSigningKeys(join(folder, TOKENS))).map((name) => `${TOKENS}/${name}`));
  created.push(...(await copySigningKeys(join(folder, TOKENS), join(folder, 'api', TOKENS))));
  return created;
}

/**
 * Before the first start, `telltale restore --secrets-only` may have filled the API's folder. The others get its keys.
 * Its files must not change: the restore of the data compares them with the archive, and cannot write them.
 */
async function adoptRestoredSecrets(folder: string): Promise<void> {
  const api = join(folder, 'api');
  const peers = existsSync(join(api, SERVICE_KEYS)) ? API_PEERS : [];
  for (const peer of peers) await cp(join(api, SERVICE_KEYS), join(folder, peer, SERVICE_KEYS), { recursive: true });
  for (const owner of ['api', ...peers] as const) {
    for (const name of ['', ...(await readdir(join(folder, owner), { recursive: true }))])
      await chownIfRoot(CONTAINER_UIDS[owner], join(folder, owner, name));
  }
  if (!existsSync(join(api, TOKENS, 'jwks.json'))) return;
  await cp(join(api, TOKENS), join(folder, TOKENS), { recursive: true });
  await chmod(join(folder, TOKENS, 'jwks.json'), 0o644);
  // A copy that root makes keeps its original's owner.
  await chownIfRoot(0, join(folder, TOKENS, 'jwks.json'));
}

/**
 * Copies the token signing key for the API, which can read only its own secrets. Returns the paths of the new files.
 */
async function copySigningKeys(from: string, to: string): Promise<readonly string[]> {
  const missing = TOKEN_FILES.filter((name) => !existsSync(join(to, name)));
  await mkdir(to, { recursive: true, mode: 0o755 });
  for (const name of missing) await writeSecret('api', join(to, name), await readFile(join(from, name)));
  return missing.map((name) => `api/${TOKENS}/${name}`);
}

/** Creates the token signing keys, and repairs an interrupted init: a missing file, or a key with the wrong owner. */
async function createSigningKeys(folder: string): Promise<readonly string[]> {
  const missing = TOKEN_FILES.filter((name) => !existsSync(join(folder, name)));
  if (missing.length > 0) {
    await mkdir(folder, { recursive: true, mode: 0o755 });
    await loadOrCreateSigningKeys(folder, false);
  }
  await chownIfRoot(CONTAINER_UIDS.worker, join(folder, SIGNING_KEY));
  return missing;
}

async function writeSecret(container: ContainerName, path: string, content: string | Uint8Array): Promise<void> {
  const user = CONTAINER_UIDS[container];
  await writeFileAtomically(path, content, { mode: 0o400, owner: { uid: user, gid: user } });
}

/** Changes a file's owner. Does nothing unless running as root, since everything then runs as one user. */
export async function chownIfRoot(user: number, path: string): Promise<void> {
  if (process.getuid?.() === 0) await chown(path, user, user);
}

function randomSecret(): string {
  return randomBytes(24).toString('base64url');
}
