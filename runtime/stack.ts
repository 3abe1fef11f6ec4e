import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ProjectionFailure } from '../cli/stores/with-stores.ts';
import { ALL_INTERFACES } from '../contracts/api/network-access.ts';
import { hasSealedSecrets } from '../control/security/secrets/reseal.ts';
import { explainTimeout } from '../platform/lifecycle/explain-timeout.ts';
import { signalBrokerReload } from '../services/broker-logins/signal-broker.ts';
import { loadOrCreateSigningKeys } from '../platform/crypto/signing-keys.ts';
import { describeExit } from './process/exit-status.ts';
import { startOrphanProcessGuard, type OrphanProcessGuard } from './process/guard.ts';
import { runProcess, startProcess, type ProcessSpec, type RunningProcess } from './process/running-process.ts';
import { lowerPriority } from './process/lower-priority.ts';
import { stopPatiently } from './process/stop-patiently.ts';
import { prepareBroker } from './servers/broker.ts';
import { listOwnPorts, requireFreePorts } from './servers/check-ports.ts';
import { compiledProgramPath } from './settings/compiled.ts';
import { StartMigration } from './database/start-migration.ts';
import { withoutTelltaleSettings, type IngestBrokerConfig, type StackConnections } from './settings/environment.ts';
import { lockFolder } from '../platform/files/lock-folder.ts';
import { BrokerLoginSync } from '../services/broker-logins/broker-login-sync.ts';
import { loadOrCreateKeyRing, loadOrCreateSecret } from './settings/secrets.ts';
import type { StackSettings } from './settings/settings.ts';
import { createWarningLogForwarder } from './terminal/show-important-lines.ts';
import { embeddedDatabaseUrl, startPglite } from './database/start-pglite.ts';
import { withStartPool } from './database/with-start-pool.ts';
import { requireRedis } from './servers/require-redis.ts';
import { localRedisUrl, startRedis } from './servers/start-redis.ts';
import { shouldStartBroker } from './servers/starts-broker.ts';
import { waitForService } from './services/wait-for-service.ts';
import { planSeparateProcesses, planSharedProcess, type ServiceProcessPlan } from './services/plan-processes.ts';
import { sayWhileWaiting } from './process/while-waiting.ts';
import { withoutCredentials } from './settings/urls.ts';
import { stretchable } from '../platform/lifecycle/deadlines.ts';
import type { PartSpec, SupervisedPart } from './supervisor/supervised-part.ts';
import { Supervisor } from './supervisor/supervisor.ts';
import { dozeBetweenCommits } from '../platform/lifecycle/solo.ts';

const STOP_DEADLINE_MS = 10_000;
const STEP_RETRY_MS = 1000;

interface StackOptions {
  readonly isSmall?: boolean;
  readonly lanOverride?: string | undefined;
}

interface StopOptions {
  readonly stopDeadlineMs?: number;
  readonly mustStopCleanly?: boolean;
}

export class LocalStack {
  readonly settings: StackSettings;
  readonly supervisor: Supervisor;
  readonly #print: (line: string) => void;
  readonly #isSmall: boolean;
  readonly #lanOverride: string | undefined;
  readonly #closers: (() => Promise<void>)[] = [];
  readonly #uncleanStops: string[] = [];
  #guard: OrphanProcessGuard | undefined;
  #mqttUrl: string | undefined;
  #migration: StartMigration | undefined;
  #closing = false;
  #haveServicesStarted = false;
  #hasTriedDatabase = false;
  #isKilling = false;

  constructor(
    settings: StackSettings,
    print: (line: string) => void,
    { isSmall = false, lanOverride }: StackOptions = {},
  ) {
    this.settings = settings;
    this.#isSmall = isSmall;
    this.#lanOverride = lanOverride;
    this.#print = print;
    this.supervisor = new Supervisor(settings.TELLTALE_DEV_DIR, print);
  }

  logPath(name: string): string {
    return join(this.settings.TELLTALE_DEV_DIR, 'logs', `${name}.log`);
  }

  /** Locks the data folder, unless this stack already has. Rejects if another process holds it. */
  async holdFolder(): Promise<void> {
    if (this.#guard !== undefined) return;
    const folder = this.settings.TELLTALE_DEV_DIR;
    await mkdir(join(folder, 'logs'), { recursive: true, mode: 0o700 });
    this.onClose(await lockFolder(folder));
    this.#guard = startOrphanProcessGuard();
    this.onClose(this.#guard);
  }

  /** For the notice of a start that has failed before it came to the embedded database, which has the channels. */
  async openDatabaseIfUntried(): Promise<void> {
    if (this.settings.DATABASE_URL !== undefined || this.#hasTriedDatabase) return;
    await requireFreePorts(this.settings, /_POSTGRES_/);
    await this.#startDatabase();
  }

  /** Locks the data folder and starts the embedded stores, without any service. */
  async startStores(): Promise<{ redisUrl: string; databaseUrl: string }> {
    await this.holdFolder();
    const redisUrl = this.settings.REDIS_URL ?? (await this.#startRedis());
    const databaseUrl = this.settings.DATABASE_URL ?? (await this.#startDatabase());
    return { redisUrl, databaseUrl };
  }

  async start(): Promise<StackConnections> {
    const folder = this.settings.TELLTALE_DEV_DIR;
    await requireFreePorts(this.settings);
    const { redisUrl, databaseUrl } = await this.startStores();
    if (this.settings.REDIS_URL !== undefined) await requireRedis(redisUrl, this.#print);
    this.#migration = new StartMigration({
      settings: this.settings,
      databaseUrl,
      migrate: (onLine) => this.run('migrate', ['scripts/migrate.js'], { redisUrl, databaseUrl }, onLine),
      print: this.#print,
      isClosing: () => this.#closing,
    });
    const isMigrationDeferred = await this.#migration.runOrDefer();
    const tokensFolder = join(folder, 'tokens');
    // Without the database, the signing keys tell: a first start creates them after the key ring.
    const isRingNeeded = async (): Promise<boolean> =>
      isMigrationDeferred ? existsSync(tokensFolder) : await withStartPool(databaseUrl, hasSealedSecrets);
    const people = {
      keyRing: await loadOrCreateKeyRing(folder, process.env, isRingNeeded),
      tokensFolder,
      hasOwnDatabase: this.settings.DATABASE_URL !== undefined,
    };
    // Create the signing keys first: the broadcaster reads the public keys at startup.
    await loadOrCreateSigningKeys(people.tokensFolder, false);
    const broker = await this.#findBroker(redisUrl, databaseUrl, isMigrationDeferred);
    const databaseFolder = people.hasOwnDatabase ? undefined : join(folder, 'pglite');
    const ownsRedis = this.settings.REDIS_URL === undefined;
    const supervisor = {
      pid: process.pid,
      dataFolder: folder,
      lanHost: this.settings.TELLTALE_DEV_LAN_HOST,
      lanOverride: this.#lanOverride,
      ...listOwnPorts(this.settings, broker?.url),
    };
    const stores = { redisUrl, ownsRedis, databaseUrl, databaseFolder, people, broker, supervisor };
    await this.#startServices(stores, isMigrationDeferred);
    if (ownsRedis) dozeBetweenCommits(databaseFolder);
    return stores;
  }

  /** The broker URL for devices; undefined before `start` or without a broker. */
  get mqttUrl(): string | undefined {
    return this.#mqttUrl;
  }

  /** Runs one of Telltale's programs to completion. */
  async run(
    name: string,
    [program = '', ...args]: readonly string[],
    stores: StackConnections,
    onLine: (line: string) => void = () => undefined,
  ): Promise<RunningProcess> {
    return runProcess(
      {
        name,
        command: process.execPath,
        args: ['--enable-source-maps', compiledProgramPath(program), ...args],
        env: { ...withoutTelltaleSettings(process.env), DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.redisUrl },
        logPath: this.logPath(name),
        onLine,
      },
      this.#openGuard(),
    );
  }

  /** Starts a part that is restarted whenever it exits, and stopped with the stack. */
  async startSupervised(
    spec: PartSpec,
    { stopDeadlineMs = STOP_DEADLINE_MS, mustStopCleanly = true }: StopOptions = {},
  ): Promise<SupervisedPart> {
    const part = await this.supervisor.start(spec);
    this.onClose({
      [Symbol.asyncDispose]: async () => {
        const running = part.release();
        const deadlineMs = this.#isKilling ? 0 : stretchable(stopDeadlineMs);
        const isPatient = mustStopCleanly && !this.#isKilling;
        const onBusy = () => this.#print(`${running.name} is still busy. To stop at once, press Ctrl-C again.`);
        const status = await (isPatient ? stopPatiently(running, deadlineMs, onBusy) : running.stop(deadlineMs));
        if (mustStopCleanly && status.code !== 0)
          this.#uncleanStops.push(`${running.name} exited with ${describeExit(status)}`);
      },
    });
    return part;
  }

  /** Starts a process that is not restarted. The caller stops it. */
  async startUnsupervised(spec: ProcessSpec): Promise<RunningProcess> {
    return await startProcess({ ...spec, logPath: this.logPath(spec.name) }, this.#openGuard());
  }

  /** Repeats a step of the start while it times out. Giving up on a slow machine would stop the alerts too. */
  async patiently<T>(what: string, step: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        const isSlow = error instanceof ProjectionFailure || explainTimeout(error) !== undefined;
        if (this.#closing || !isSlow) throw error;
        this.#print(`Still waiting for ${what}.`);
        await delay(STEP_RETRY_MS);
      }
    }
  }

  onClose(resource: AsyncDisposable): void {
    this.#closers.push(async () => resource[Symbol.asyncDispose]());
  }

  /** Stops everything in reverse start order. Returns a message for each process that exited uncleanly. */
  async close(): Promise<readonly string[]> {
    this.#closing = true;
    this.supervisor.endRestarts();
    for (const close of this.#closers.splice(0).reverse()) await close();
    return this.#uncleanStops;
  }

  /** Like `close`, without waiting for services whose store has died. No acknowledged data depends on a clean stop. */
  async kill(): Promise<void> {
    this.#isKilling = true;
    await this.close();
  }

  /** Every loop of every service fails without a store, which would bury the one message that explains it. */
  #repeatsOutage(warning: string): boolean {
    if (this.supervisor.hasOutage) return true;
    // The embedded database is busy while the services start. Their logs have these lines.
    if (!this.#haveServicesStarted && warning.startsWith('failed, trying again')) return true;
    const outage = this.#migration?.outage;
    return outage !== undefined && (warning.includes(outage) || warning.startsWith('failed, trying again'));
  }

  async #startRedis(): Promise<string> {
    const { TELLTALE_DEV_DIR: folder, TELLTALE_DEV_REDIS_PORT: port } = this.settings;
    const logPath = this.logPath('redis');
    const password = await loadOrCreateSecret(folder, 'redis-password');
    const options = { port, password, folder: join(folder, 'redis'), logPath };
    const start = async (): Promise<RunningProcess> => {
      const starting = startRedis(options, this.#openGuard());
      return (await sayWhileWaiting(starting, () => `Redis to load; see ${logPath}`, this.#print)).process;
    };
    await this.startSupervised({ name: 'redis', logPath, start });
    return localRedisUrl(options);
  }

  async #startDatabase(): Promise<string> {
    this.#hasTriedDatabase = true;
    this.#print('Opening the embedded database...');
    const { TELLTALE_DEV_DIR: folder, TELLTALE_DEV_POSTGRES_PORT: port } = this.settings;
    const logPath = this.logPath('pglite');
    const options = { port, folder: join(folder, 'pglite'), logPath, isSmall: this.#isSmall };
    const start = async (): Promise<RunningProcess> => {
      const starting = startPglite(options, this.#openGuard());
      return (await sayWhileWaiting(starting, () => `the embedded database to open; see ${logPath}`, this.#print))
        .process;
    };
    await this.startSupervised({ name: 'database', logPath, start });
    return embeddedDatabaseUrl(port);
  }

  /** Uses MQTT_URL if set, or else starts a local broker. Undefined if Mosquitto is not installed. */
  async #findBroker(
    redisUrl: string,
    databaseUrl: string,
    useSavedLogins: boolean,
  ): Promise<IngestBrokerConfig | undefined> {
    const { MQTT_URL: url } = this.settings;
    if (url !== undefined) {
      this.#mqttUrl = withoutCredentials(url);
      return { url };
    }
    if (!shouldStartBroker(this.settings)) return undefined;
    const { TELLTALE_DEV_MQTT_PORT: port, TELLTALE_DEV_DIR: devDir } = this.settings;
    const logPath = this.logPath('mosquitto');
    const host = this.settings.TELLTALE_DEV_LAN_HOST === undefined ? undefined : ALL_INTERFACES;
    const options = { host, port, devDir, databaseUrl, logPath, useSavedLogins };
    const broker = await this.patiently('the database', () => prepareBroker(options));
    const part = await this.startSupervised({
      name: 'broker',
      logPath,
      start: () => broker.start(this.#openGuard(), this.#print),
    });
    // Before 2.0.23, a reload crashes Mosquitto unless ingest has resumed its restored sessions.
    const reload = (): boolean =>
      this.#haveServicesStarted &&
      !this.supervisor.hasJustRestarted &&
      !part.running.hasExited &&
      signalBrokerReload(part.running.pid);
    const logError = (line: string): void => {
      if (!this.#repeatsOutage(line)) this.#print(line);
    };
    this.onClose(new BrokerLoginSync({ target: broker.logins, reload, isBrokerCurrent: true, redisUrl, logError }));
    this.#mqttUrl = broker.url;
    return broker.ingest;
  }

  async #startServices(stores: StackConnections, isMigrationDeferred: boolean): Promise<void> {
    this.#print('Starting the services...');
    const plans = this.#isSmall ? [planSharedProcess(process.env, stores)] : planSeparateProcesses(process.env, stores);
    const started = [];
    for (const plan of plans) started.push({ plan, part: await this.#startServicePart(plan) });
    if (isMigrationDeferred) {
      // Alerts already depend on the services, and the wait for the database can be long.
      this.supervisor.beginRestarts(stores.redisUrl);
      await this.#migration?.runWhenReachable();
    }
    for (const { plan, part } of started) await this.#waitForServices(plan, part.running);
    this.#haveServicesStarted = true;
    this.supervisor.beginRestarts(stores.redisUrl);
    for (const { plan, part } of started) if (plan.hasLowPriority) await lowerPriority(part.running.pid);
  }

  async #startServicePart(plan: ServiceProcessPlan): Promise<SupervisedPart> {
    const { name, services, program, env, memory, hasLowPriority } = plan;
    const start = (): Promise<RunningProcess> =>
      this.startUnsupervised({
        name,
        command: process.execPath,
        args: [...memory.nodeOptions, compiledProgramPath(program)],
        env: { ...memory.env, ...env },
        onLine: createWarningLogForwarder(name, (warning) => this.#repeatsOutage(warning)),
      });
    const untilReady = async (running: RunningProcess): Promise<void> => {
      await this.#waitForServices(plan, running);
      if (hasLowPriority) await lowerPriority(running.pid);
    };
    // The services of a process stop one after another.
    const stopDeadlineMs = services.length * STOP_DEADLINE_MS;
    return await this.startSupervised({ name, logPath: this.logPath(name), start, untilReady }, { stopDeadlineMs });
  }

  async #waitForServices({ name, services }: ServiceProcessPlan, running: RunningProcess): Promise<void> {
    for (const service of services) {
      const { adminPort } = this.settings.services[service];
      await waitForService({ name: service, running, adminPort }, this.logPath(name), this.#print);
    }
  }

  #openGuard(): OrphanProcessGuard {
    if (this.#guard === undefined || this.#closing) throw new Error('the stack is not running');
    return this.#guard;
  }
}
