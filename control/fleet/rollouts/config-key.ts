import { createPrivateKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import type { Pool } from 'pg';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

const SEAL_CONTEXT = { table: 'device_config_key', column: 'sealed', row: 'config' };

/** The private key that signs device configurations. It is created once and never replaced: devices pin it. */
export async function loadConfigKey(database: Pool, keyRing: KeyRing): Promise<KeyObject> {
  for (;;) {
    const [stored] = (await database.query<{ sealed: string }>('SELECT sealed FROM device_config_key')).rows;
    if (stored !== undefined) return createPrivateKey(keyRing.open(stored.sealed, SEAL_CONTEXT));
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const sealed = keyRing.seal(privateKey.export({ type: 'pkcs8', format: 'pem' }), SEAL_CONTEXT);
    await inTransaction(database, (client) =>
      client.query('INSERT INTO device_config_key VALUES ($1, $2) ON CONFLICT DO NOTHING', [SEAL_CONTEXT.row, sealed]),
    );
  }
}
