import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readSettingValues, type EnvironmentVariables } from '../../platform/config/read-values.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { writeFileAtomically } from '../../platform/files/durable-files.ts';
import { CommandFailure } from '../process/failure.ts';

/** After a power cut, a file that was never synced is empty, or holds zeros. */
const BLANK = /^[\s\0]*$/;

/**
 * Loads the key ring shared by all services: the configured one, or else one generated for this installation.
 * @param isNeededByData whether a key ring has been in use, so that a new one would make stored secrets unreadable
 */
export async function loadOrCreateKeyRing(
  folder: string,
  env: EnvironmentVariables,
  isNeededByData: () => Promise<boolean>,
): Promise<string> {
  const { values, problems } = readSettingValues(['TELLTALE_API_KEY_RING'], env);
  if (problems.length > 0) throw new CommandFailure(problems.join('\n'));
  const path = join(folder, 'key-ring');
  const ring = values['TELLTALE_API_KEY_RING'] ?? (await readSecret(path));
  if (ring !== undefined) return ring;
  if (!(await isNeededByData())) return await loadOrCreateSecret(folder, 'key-ring', () => KeyRing.createKey('first'));
  throw new CommandFailure(
    [
      `The key ring ${path} is missing or empty, but the database has secrets that were encrypted with it.`,
      `Set TELLTALE_API_KEY_RING, or put the file back from a backup: telltale restore <archive> --secrets-only --secrets ${folder}`,
      'If it is lost for good, see "If the key ring is lost" in docs/people.md.',
    ].join('\n'),
  );
}

/** Loads a secret from an owner-only file, creating it on first use. */
export async function loadOrCreateSecret(folder: string, name: string, create = randomSecret): Promise<string> {
  const path = join(folder, name);
  const saved = await readSecret(path);
  if (saved !== undefined) return saved;
  const secret = create();
  await writeFileAtomically(path, secret);
  return secret;
}

/** A file that exists but cannot be read is an error: it must not be replaced. */
async function readSecret(path: string): Promise<string | undefined> {
  const text = existsSync(path) ? await readFile(path, 'utf8') : '';
  return BLANK.test(text) ? undefined : text.trim();
}

function randomSecret(): string {
  return randomBytes(24).toString('base64url');
}
