import { once } from 'node:events';
import { Command, InvalidArgumentError } from 'commander';
import type { Registry } from 'prom-client';
import { readPidFile, signalBrokerReload } from './signal-broker.ts';
import { readTextFile } from '../../platform/files/read-text-file.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { StartupError } from '../../platform/lifecycle/startup-error.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import { BrokerLoginSync } from './broker-login-sync.ts';
import { BrokerLoginMetrics } from './logins-metrics.ts';
import { hashIngestPassword } from './write-logins.ts';
import { CommandFailure } from '../../platform/lifecycle/command-failure.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';

const MAX_PORT = 65_535;

interface BrokerLoginsOptions {
  readonly folder: string;
  readonly ingestPasswordFile: string;
  readonly pid?: number;
  readonly pidFile?: string;
  readonly adminHost: string;
  readonly adminPort?: number;
}

function parsePid(text: string): number {
  if (!/^[1-9][0-9]{0,9}$/.test(text)) throw new InvalidArgumentError('It must be a positive integer.');
  return Number(text);
}

function parsePort(text: string): number {
  if (!/^[1-9][0-9]{0,4}$/.test(text) || Number(text) > MAX_PORT)
    throw new InvalidArgumentError('It must be a port number.');
  return Number(text);
}

/**
 * Returns a function that signals Mosquitto to reload. Without a PID option it does nothing: reloading is then
 * external.
 */
function createReloader({ pid, pidFile }: BrokerLoginsOptions): () => boolean {
  if (pid === undefined && pidFile === undefined) return () => true;
  return () => {
    const current = pid ?? readPidFile(pidFile ?? '');
    return current !== undefined && signalBrokerReload(current);
  };
}

async function openAdmin(
  { adminHost: host, adminPort: port }: BrokerLoginsOptions,
  registry: Registry,
  metrics: BrokerLoginMetrics,
) {
  if (port === undefined) return undefined;
  const server = new AdminServer({ host, port, setting: '--admin-port', registry, unready: metrics.unready });
  await server.listen().catch((error: unknown) => {
    throw error instanceof StartupError ? new CommandFailure(error.message) : error;
  });
  return { [Symbol.asyncDispose]: () => server.close() };
}

/** Sidecar for Mosquitto: applies registry changes to the broker's logins within about half a second. */
export async function runSidecar(
  findStores: () => Promise<{ databaseUrl: string; redisUrl: string | undefined }>,
): Promise<number> {
  const options = new Command('broker-logins')
    .description('Keeps the MQTT broker logins in sync with the registry until stopped.')
    .requiredOption('--folder <folder>', 'folder where Mosquitto reads its files "passwords" and "acl"')
    .requiredOption('--ingest-password-file <file>', 'file with the MQTT password of the ingest service')
    .option('--pid-file <file>', 'Mosquitto PID file; the broker is sent SIGHUP to reload')
    .option('--pid <number>', 'Mosquitto process id, if it is fixed', parsePid)
    .option('--admin-host <address>', 'bind address of the metrics and health endpoints', '127.0.0.1')
    .option('--admin-port <port>', 'port of the metrics and health endpoints (default: disabled)', parsePort)
    .parse()
    .opts<BrokerLoginsOptions>();
  const { folder, ingestPasswordFile } = options;
  const { databaseUrl, redisUrl } = await findStores();
  if (redisUrl === undefined)
    throw new CommandFailure('REDIS_URL is not set: Redis is needed to detect registry changes.');
  const password = readTextFile(ingestPasswordFile).trim();
  const registry = createMetricsRegistry('broker-logins');
  const metrics = { logins: new BrokerLoginMetrics(registry), redis: new RedisMetrics(registry) };
  const stop = createShutdownSignal();
  await using _admin = await openAdmin(options, registry, metrics.logins);
  await using _follower = new BrokerLoginSync({
    target: { databaseUrl, folder, ingestHash: await hashIngestPassword(folder, password) },
    redisUrl,
    reload: createReloader(options),
    metrics,
    logError: (line) => process.stderr.write(`${line}\n`),
  });
  if (!stop.aborted) await once(stop, 'abort');
  return 0;
}
