import { join, resolve } from 'node:path';
import { z } from 'zod';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { KeyRing, KeyRingError } from '../../../platform/crypto/key-ring.ts';
import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { commandEnvironment } from '../../terminal.ts';

const settings = {
  TELLTALE_API_KEY_RING: z.string().optional(),
  TELLTALE_DEV_DIR: z.string().min(1).default('.telltale'),
};

/** Opens the database together with the API's key ring, which encrypts contact data. */
export async function withAccountStores<T>(
  use: (stores: AccountStores, redisUrl: string | undefined) => Promise<T>,
): Promise<T> {
  return await withCommandStores(
    async ({ database, redisUrl }) => await use({ database, keyRing: readKeyRing() }, redisUrl),
  );
}

function readKeyRing(): KeyRing {
  const { TELLTALE_API_KEY_RING: text, TELLTALE_DEV_DIR: folder } = loadConfig(
    { shape: settings, foreignPrefixes: ['TELLTALE_'] },
    commandEnvironment(),
  );
  const path = join(resolve(folder), 'key-ring');
  try {
    return KeyRing.parse(text ?? readTextFile(path));
  } catch (error) {
    const reason = error instanceof KeyRingError ? error.message : `${path} cannot be read`;
    throw new CommandFailure(`${reason}: set TELLTALE_API_KEY_RING (or _FILE) to the same value as the API service`);
  }
}
