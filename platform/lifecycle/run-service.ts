import { setTimeout as delay } from 'node:timers/promises';
import type { ServiceName } from '../../contracts/services.ts';
import { dozeBetweenCommits } from './solo.ts';
import { logSettings } from '../config/fragments.ts';
import { ConfigError, loadConfig } from '../config/load-config.ts';
import type { EnvironmentVariables } from '../config/read-values.ts';
import { explainIgnoredDotenv } from '../config/dotenv-warning.ts';
import { createLogger, type Logger, type LogLevel } from '../log/logger.ts';
import './allow-slow-handshakes.ts';
import { awaitWithIdleTimeout } from './await-with-timeout.ts';
import { stretchable } from './deadlines.ts';
import { ResourceStack } from './resource-stack.ts';
import { StartupError } from './startup-error.ts';
import { isStoreUnavailable } from './store-unavailable.ts';

/** How long a service's graceful shutdown may wait for others, after which it is abandoned. */
const DRAIN_DEADLINE_MS = 4500;
/** After a power cut, everything on a machine starts at once, and a store's first replies can be slow. */
const MAX_START_ATTEMPTS = 20;
const START_RETRY_PAUSE_MS = 1000;

export interface ServiceDefinition<Config> {
  readonly name: ServiceName;
  readonly configuration: { readonly load: (environment: EnvironmentVariables) => Config };
  /** Opens the service's resources, registers their cleanup, and resolves once the service is running. */
  readonly start: (context: ServiceContext<Config>) => Promise<void>;
}

export interface ServiceContext<Config> {
  readonly config: Config;
  readonly log: Logger;
  readonly resources: ResourceStack;
  /** Shuts down gracefully after a fatal error. */
  readonly fail: (error: unknown) => void;
  /** Overrides of loop pauses by loop name, to speed up tests. */
  readonly pausesMs?: Readonly<Record<string, number>>;
}

/** A service whose settings have been read. */
export interface ConfiguredService {
  readonly log: Logger;
  readonly resources: ResourceStack;
  readonly start: (fail: (error: unknown) => void) => Promise<void>;
}

/**
 * Runs a service until SIGTERM or SIGINT. Exit codes: 0 after a clean shutdown, 1 after an error, 2 for invalid
 * configuration.
 */
export async function runService<Config>(definition: ServiceDefinition<Config>): Promise<void> {
  const service = configureService(definition, process.env);
  await runServices([service], service.log);
}

/** Exits with code 2 if a setting is invalid. */
export function configureService<Config>(
  definition: ServiceDefinition<Config>,
  environment: EnvironmentVariables,
): ConfiguredService {
  let config: Config;
  let level: LogLevel;
  try {
    config = definition.configuration.load(environment);
    ({ TELLTALE_LOG_LEVEL: level } = loadConfig({ shape: logSettings, foreignPrefixes: ['TELLTALE_'] }, environment));
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    process.stderr.write(`${definition.name}: ${error.message}\n`);
    process.exit(2);
  }
  const log = createLogger(definition.name, level);
  const resources = new ResourceStack(log);
  return { log, resources, start: (fail) => definition.start({ config, log, resources, fail }) };
}

/**
 * Runs services in this process. After a signal or the failure of any, all stop in the given order.
 *
 * @param processLog gets what belongs to no single service, such as an uncaught error
 * @param first starts alone, before the others start together
 */
export async function runServices(
  services: readonly ConfiguredService[],
  processLog: Logger,
  first?: ConfiguredService,
): Promise<void> {
  const dotenvNotice = explainIgnoredDotenv();
  if (dotenvNotice !== undefined) processLog.info(dotenvNotice);
  let stopping = false;

  const stop = async (exitCode: number, reason: string): Promise<void> => {
    if (stopping) return;
    stopping = true;
    const inTime: boolean[] = [];
    for (const service of services) inTime.push(await drain(service, reason));
    process.exit(inTime.includes(false) ? 1 : exitCode);
  };
  const fail = (log: Logger, error: unknown): void => {
    log.fatal({ err: error }, 'cannot go on');
    void stop(1, 'fault');
  };
  const run = async (service: ConfiguredService, attempt = 1): Promise<void> => {
    const { log, resources, start } = service;
    try {
      if (stopping) return;
      await start((error) => fail(log, error));
      log.info('ready');
    } catch (error) {
      // The shutdown has closed what this service was using. Its error would hide the cause.
      if (stopping) return;
      const cause = error instanceof StartupError ? error.cause : error;
      const mayRetry = cause instanceof Error && isStoreUnavailable(cause) && attempt < MAX_START_ATTEMPTS;
      if (mayRetry && (await closeInTime(resources))) {
        if (attempt === 1) log.warn({ err: cause }, 'could not start, trying again');
        await delay(START_RETRY_PAUSE_MS);
        await run(service, attempt + 1);
      } else if (error instanceof StartupError) {
        log.fatal(error.message);
        await stop(1, 'refused to start');
      } else {
        fail(log, error);
      }
    }
  };

  process.on('SIGTERM', () => void stop(0, 'SIGTERM'));
  process.on('SIGINT', () => void stop(0, 'SIGINT'));
  process.on('uncaughtException', (error) => fail(processLog, error));
  process.on('unhandledRejection', (error) => fail(processLog, error));
  if (first !== undefined) await run(first);
  await Promise.all(services.filter((service) => service !== first).map((service) => run(service)));
  dozeBetweenCommits();
}

/** Returns whether the service stopped in time. */
async function drain({ log, resources }: ConfiguredService, reason: string): Promise<boolean> {
  log.info({ reason }, 'stopping');
  const isClosed = await closeInTime(resources);
  if (isClosed) log.info('stopped');
  else log.error({ open: resources.names() }, 'did not stop in time');
  return isClosed;
}

async function closeInTime(resources: ResourceStack): Promise<boolean> {
  const closing = resources.close().then(() => true);
  return (await awaitWithIdleTimeout(stretchable(DRAIN_DEADLINE_MS), closing)) ?? false;
}
