import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { refreshBrokerLogins, type BrokerLoginsTarget } from '../../services/broker-logins/broker-login-sync.ts';
import {
  ACL_FILE,
  hashIngestPassword,
  INGEST_LOGIN,
  PASSWORD_FILE,
} from '../../services/broker-logins/write-logins.ts';
import { findFreePort } from '../process/free-port.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import type { RunningProcess } from '../process/running-process.ts';
import type { IngestBrokerConfig } from '../settings/environment.ts';
import { loadOrCreateSecret } from '../settings/secrets.ts';
import { startMosquitto } from './start-mosquitto.ts';

const CRASH_ADVICE = 'Mosquitto crashed. If it is older than 2.0.23, upgrade it: see docs/mqtt.md.';

export interface BrokerOptions {
  /** Bind address for devices; loopback by default. */
  readonly host?: string | undefined;
  readonly port: number;
  readonly devDir: string;
  readonly databaseUrl: string;
  readonly logPath: string;
  /** Start with the login files of the previous run, without querying the database. */
  readonly useSavedLogins?: boolean;
}

export interface LocalBroker {
  /** Starts Mosquitto, each time on the same ports. */
  readonly start: (guard: OrphanProcessGuard, print: (line: string) => void) => Promise<RunningProcess>;
  readonly url: string;
  readonly ingest: IngestBrokerConfig;
  readonly logins: BrokerLoginsTarget;
}

export const hasBrokerLoginFiles = (devDir: string): boolean =>
  [PASSWORD_FILE, ACL_FILE].every((name) => existsSync(join(devDir, 'mosquitto', name)));

/** Writes the broker's logins, and chooses the port for ingest. */
export async function prepareBroker(options: BrokerOptions): Promise<LocalBroker> {
  const { host, port, devDir, databaseUrl, logPath } = options;
  const folder = join(devDir, 'mosquitto');
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const password = await loadOrCreateSecret(devDir, 'mqtt-ingest-password');
  const logins = { databaseUrl, folder, ingestHash: await hashIngestPassword(folder, password) };
  if (options.useSavedLogins !== true) await refreshBrokerLogins(logins);
  const ingestPort = await findFreePort();
  return {
    start: async (guard, print) => {
      const { process: running } = await startMosquitto(
        { host, port, folder, logins: { folder, ingestPort }, logPath },
        guard,
      );
      void running.exited.then(({ signal }) => {
        if (signal === 'SIGSEGV' || signal === 'SIGABRT') print(CRASH_ADVICE);
      });
      return running;
    },
    url: `mqtt://127.0.0.1:${port}`,
    ingest: {
      url: `mqtt://${INGEST_LOGIN}:${password}@127.0.0.1:${ingestPort}`,
      group: await loadOrCreateSecret(devDir, 'mqtt-group'),
    },
    logins,
  };
}
