import { createLogger } from '../../../platform/log/logger.ts';
import { loadBrokerLogins } from '../../../platform/postgres/broker-logins.ts';
import { openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { writeLogins } from './write-logins.ts';

export interface LoginsTarget {
  readonly databaseUrl: string;
  /** Directory from which Mosquitto reads the password and ACL files. */
  readonly folder: string;
  /** Hash of the ingest service's MQTT password, in Mosquitto's format. */
  readonly ingestHash: string;
}

export interface RefreshedLogins {
  readonly devices: number;
  /** Whether either file changed, so that Mosquitto must reload. */
  readonly changed: boolean;
}

/** Regenerates the broker's password and ACL files from the registry. */
export async function refreshLogins({ databaseUrl, folder, ingestHash }: LoginsTarget): Promise<RefreshedLogins> {
  const log = createLogger('broker-logins', 'silent');
  const database = openPostgres({ url: databaseUrl, name: 'telltale-broker-logins', maxConnections: 1 }, log);
  try {
    const devices = await loadBrokerLogins(database);
    return { devices: devices.length, changed: await writeLogins(folder, { ingestHash, devices }) };
  } finally {
    await database.end();
  }
}
