import { readTextFile } from '../../../platform/files/read-text-file.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import { printConfirmation, type OutputOptions } from '../../output/print.ts';
import { requireStoreUrls } from '../../stores/find-stores.ts';
import { refreshBrokerLogins } from '../../../services/broker-logins/broker-login-sync.ts';
import { readPidFile, signalBrokerReload } from '../../../services/broker-logins/signal-broker.ts';
import { hashIngestPassword } from '../../../services/broker-logins/write-logins.ts';

const MIN_PASSWORD_LENGTH = 16;

interface BrokerLoginsOptions extends OutputOptions {
  readonly ingestPasswordFile: string;
  readonly pidFile?: string;
}

export async function writeBrokerLogins(folder: string, options: BrokerLoginsOptions): Promise<void> {
  const { ingestPasswordFile, pidFile } = options;
  const password = readTextFile(ingestPasswordFile).trim();
  if (password.length < MIN_PASSWORD_LENGTH) {
    throw new CommandFailure(
      `${ingestPasswordFile}: the password must have at least ${MIN_PASSWORD_LENGTH} characters`,
    );
  }
  // Validate the PID file first, so that a wrong path fails before anything is written.
  if (pidFile !== undefined) readPidFile(pidFile);
  const { databaseUrl } = await requireStoreUrls();
  const ingestHash = await hashIngestPassword(folder, password);
  const { devices } = await refreshBrokerLogins({ databaseUrl, folder, ingestHash });
  if (pidFile !== undefined) reloadBroker(pidFile);
  const next = pidFile === undefined ? 'reload Mosquitto: kill -HUP <pid>' : 'Mosquitto is reloading';
  printConfirmation(options, { devices, told: pidFile !== undefined }, `${devices} devices can log in; ${next}`);
}

function reloadBroker(pidFile: string): void {
  const pid = readPidFile(pidFile);
  if (pid !== undefined && signalBrokerReload(pid)) return;
  throw new CommandFailure(
    `the logins were written, but Mosquitto is not running with the process id in ${pidFile}; it will read them when it starts`,
  );
}
