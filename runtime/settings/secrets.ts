import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readSettingValues, type EnvironmentVariables } from '../../platform/config/read-values.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { CommandFailure } from '../process/failure.ts';

/** Loads the key ring shared by all services: the configured one, or else one generated for this installation. */
export async function loadOrCreateKeyRing(folder: string, env: EnvironmentVariables): Promise<string> {
  const { values, problems } = readSettingValues(['TELLTALE_API_KEY_RING'], env);
  if (problems.length > 0) throw new CommandFailure(problems.join('\n'));
  return (
    values['TELLTALE_API_KEY_RING'] ?? (await loadOrCreateSecret(folder, 'key-ring', () => KeyRing.createKey('first')))
  );
}

/** Loads a secret from an owner-only file, creating it on first use. */
export async function loadOrCreateSecret(folder: string, name: string, create = randomSecret): Promise<string> {
  const path = join(folder, name);
  const saved = await readFile(path, 'utf8').catch(() => undefined);
  if (saved !== undefined && saved.trim() !== '') return saved.trim();
  const secret = create();
  await writeFile(path, secret, { mode: 0o600 });
  return secret;
}

function randomSecret(): string {
  return randomBytes(24).toString('base64url');
}
