import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { chown, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mapServices, SERVICE_NAMES, SERVICES } from '../../../contracts/services.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { openSigningKeys } from '../../../platform/crypto/signing-keys.ts';

/** Users of the containers, as docker-compose.yml has them: each reads its own secrets alone. */
export const READERS = {
  ...mapServices(({ user }) => user),
  redis: 10004,
  postgres: 999,
  grafana: 472,
  /** The user of Mosquitto, which it has to signal. */
  'broker-logins': 1883,
} as const;
export type Reader = keyof typeof READERS;

const NEED_DATABASE = SERVICE_NAMES.filter((name) => SERVICES[name].needs.includes('database'));
const CLUSTER_NODES = [1, 2, 3, 4, 5, 6];
/** Of the private key of tokens, which operators mint as the user of the worker. */
const TOKENS = 'tokens';
const SIGNING_KEY = 'signing-key.json';
const TOKEN_FILES = [SIGNING_KEY, 'jwks.json'];

/** Makes what is missing and never changes the content of what is there. Answers the files that it made. */
export async function makeSecrets(folder: string): Promise<readonly string[]> {
  const made: string[] = [];

  const keep = async (reader: Reader, name: string, create: () => string = randomSecret): Promise<string> => {
    const path = join(folder, reader, name);
    const kept = await readFile(path, 'utf8').catch(() => undefined);
    if (kept !== undefined) return kept;
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
    const text = create();
    await writeFile(`${path}.new`, text, { mode: 0o400 });
    await giveTo(READERS[reader], `${path}.new`);
    await rename(`${path}.new`, path);
    made.push(`${reader}/${name}`);
    return text;
  };

  const redis = await keep('redis', 'password');
  await keep('redis', 'auth.conf', () => `requirepass ${redis}\nmasterauth ${redis}\n`);
  for (const reader of [...SERVICE_NAMES, 'broker-logins'] as const) {
    const at = (host: string) => `redis://:${redis}@${host}:6379`;
    await keep(reader, 'redis-url', () => at('redis'));
    await keep(reader, 'redis-cluster-url', () => CLUSTER_NODES.map((number) => at(`redis-${number}`)).join(','));
  }

  await keep('postgres', 'superuser-password');
  const owner = await keep('postgres', 'owner-password');
  const databaseReader = await keep('postgres', 'reader-password');
  for (const reader of [...NEED_DATABASE, 'broker-logins'] as const) {
    await keep(reader, 'database-url', () => `postgres://telltale:${owner}@postgres:5432/telltale`);
  }
  await keep('grafana', 'database-password', () => databaseReader);
  await keep('grafana', 'admin-password');

  const mqtt = await keep('broker-logins', 'mqtt-password');
  const mqttUrl = await keep('ingest', 'mqtt-url', () => `mqtt://_ingest:${mqtt}@mosquitto:1885`);
  // Operators look at the broker as the user of the worker, with "telltale doctor".
  await keep('worker', 'mqtt-url', () => mqttUrl);
  await keep('ingest', 'mqtt-group');

  const keyRing = await keep('api', 'key-ring', () => KeyRing.createKey('first'));
  // Operators add accounts as the user of the worker, with "telltale accounts".
  await keep('worker', 'key-ring', () => keyRing);
  await keep('jobs', 'key-ring', () => keyRing);
  await keep('notifier', 'key-ring', () => keyRing);
  const serviceKey = await keep('api', 'service-keys/k1', () => randomBytes(32).toString('base64'));
  for (const reader of ['broadcaster', 'notifier'] as const) await keep(reader, 'service-keys/k1', () => serviceKey);
  made.push(...(await makeSigningKeys(join(folder, TOKENS))).map((name) => `${TOKENS}/${name}`));
  made.push(...(await copySigningKeys(join(folder, TOKENS), join(folder, 'api', TOKENS))));
  return made;
}

/** The API signs with the same key as operators, and reads its own secrets alone. Answers the files that it made. */
async function copySigningKeys(from: string, to: string): Promise<readonly string[]> {
  const missing = TOKEN_FILES.filter((name) => !existsSync(join(to, name)));
  await mkdir(to, { recursive: true, mode: 0o755 });
  for (const name of missing) {
    const path = join(to, name);
    await writeFile(`${path}.new`, await readFile(join(from, name)), { mode: 0o400 });
    await giveTo(READERS.api, `${path}.new`);
    await rename(`${path}.new`, path);
  }
  return missing.map((name) => `api/${TOKENS}/${name}`);
}

/** Mends what an init that was ended halfway has left: one file without the other, or a key that its user may not read. */
async function makeSigningKeys(folder: string): Promise<readonly string[]> {
  const missing = TOKEN_FILES.filter((name) => !existsSync(join(folder, name)));
  if (missing.length > 0) {
    await mkdir(folder, { recursive: true, mode: 0o755 });
    await openSigningKeys(folder, false);
  }
  await giveTo(READERS.worker, join(folder, SIGNING_KEY));
  return missing;
}

/** Nothing to do where this process is not root: there is one user then. */
export async function giveTo(user: number, path: string): Promise<void> {
  if (process.getuid?.() === 0) await chown(path, user, user);
}

function randomSecret(): string {
  return randomBytes(24).toString('base64url');
}
