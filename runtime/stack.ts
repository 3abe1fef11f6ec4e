import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SERVICE_NAMES, type ServiceName } from '../contracts/services.ts';
import { tellBroker } from '../cli/fleet/broker-logins/tell-broker.ts';
import type { CommandFailure } from './process/failure.ts';
import { openSigningKeys } from '../platform/crypto/signing-keys.ts';
import { describeExit } from './process/exit-status.ts';
import { openGuard, type Guard } from './process/guard.ts';
import { runProcess, type RunningProcess } from './process/running-process.ts';
import { standBack } from './process/stand-back.ts';
import { hasSavedLogins, startBroker } from './servers/broker.ts';
import { requireFreePorts } from './servers/check-ports.ts';
import { compiledProgram } from './settings/compiled.ts';
import { findDatabaseOutage } from './database/database-outage.ts';
import { plainEnvironment, serviceEnvironment, type IngestBroker, type Stores } from './settings/environment.ts';
import { ALL_INTERFACES } from './settings/lan-access.ts';
import { lockFolder } from './settings/lock-folder.ts';
import { LoginsFollower } from '../cli/fleet/broker-logins/logins-follower.ts';
import { loadKeyRing, loadSecret } from './settings/secrets.ts';
import type { StackSettings } from './settings/settings.ts';
import { showImportantLines } from './terminal/show-important-lines.ts';
import { startPglite } from './database/start-pglite.ts';
import { startRedis } from './servers/start-redis.ts';
import { startsBroker } from './servers/starts-broker.ts';
import { startService, type StartedService } from './servers/start-service.ts';
import { withoutLogin } from './settings/urls.ts';

const STOP_DEADLINE_MS = 10_000;
const DATABASE_RETRY_MS = 1000;
/** Alerts do not wait for somebody who looks at pages or has a report made. */
const STAND_BACK: readonly ServiceName[] = ['api', 'jobs'];

/** The whole platform, each service a process of its own, as in production. */
export class Stack {
  readonly settings: StackSettings;
  readonly #tell: (line: string) => void;
  readonly #closers: (() => Promise<void>)[] = [];
  readonly #uncleanStops: string[] = [];
  #guard: Guard | undefined;
  #mqttUrl: string | undefined;
  #closing = false;
  #fail: (failure: CommandFailure) => void = () => undefined;
  /** Fulfilled when a process ends that nobody asked to end. */
  readonly failed: Promise<CommandFailure>;

  constructor(settings: StackSettings, tell: (line: string) => void) {
    this.settings = settings;
    this.#tell = tell;
    this.failed = new Promise((resolve) => (this.#fail = resolve));
  }

  logPath(name: string): string {
    return join(this.settings.TELLTALE_DEV_DIR, 'logs', `${name}.log`);
  }

  async start(): Promise<Stores> {
    const folder = this.settings.TELLTALE_DEV_DIR;
    await mkdir(join(folder, 'logs'), { recursive: true, mode: 0o700 });
    await requireFreePorts(this.settings);
    this.onClose(await lockFolder(folder));
    this.#guard = openGuard();
    this.onClose(this.#guard);
    const redisUrl = this.settings.REDIS_URL ?? (await this.#startRedis());
    const databaseUrl = this.settings.DATABASE_URL ?? (await this.#startDatabase());
    const isMigrationDeferred = await this.#migrateOrDefer({ redisUrl, databaseUrl });
    const people = {
      keyRing: await loadKeyRing(folder, process.env),
      tokensFolder: join(folder, 'tokens'),
      hasOwnDatabase: this.settings.DATABASE_URL !== undefined,
    };
    // The broadcaster reads the public keys when it starts.
    await openSigningKeys(people.tokensFolder, false);
    const broker = await this.#findBroker(redisUrl, databaseUrl, isMigrationDeferred);
    const stores = { redisUrl, databaseUrl, people, broker };
    await this.#startServices(stores, isMigrationDeferred);
    return stores;
  }

  /** Where devices publish, once it is started; undefined without a broker. */
  get mqttUrl(): string | undefined {
    return this.#mqttUrl;
  }

  /** Runs a program of ours to its end. */
  async run(name: string, [program = '', ...args]: readonly string[], stores: Stores): Promise<RunningProcess> {
    return runProcess(
      {
        name,
        command: process.execPath,
        args: ['--enable-source-maps', compiledProgram(program), ...args],
        env: { ...plainEnvironment(process.env), DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.redisUrl },
        logPath: this.logPath(name),
      },
      this.#openGuard(),
    );
  }

  /** A process that has to live as long as the stack. */
  async keep(start: (guard: Guard) => Promise<RunningProcess>): Promise<RunningProcess> {
    const running = await start(this.#openGuard());
    this.#keepRunning(running);
    return running;
  }

  onClose(resource: AsyncDisposable): void {
    this.#closers.push(async () => resource[Symbol.asyncDispose]());
  }

  /** Answers what did not stop as it should have. */
  async close(): Promise<readonly string[]> {
    this.#closing = true;
    for (const close of this.#closers.splice(0).reverse()) await close();
    return this.#uncleanStops;
  }

  /** Returns true if the database is down and the services start first: alerts and notifications do not need it. */
  async #migrateOrDefer(stores: Stores): Promise<boolean> {
    const { DATABASE_URL: url, TELLTALE_DEV_DIR: folder } = this.settings;
    const outage = url === undefined ? undefined : await findDatabaseOutage(url);
    if (outage === undefined) {
      await this.run('migrate', ['scripts/migrate.js'], stores);
      return false;
    }
    const warning = `The database at DATABASE_URL does not answer (${outage}).`;
    // On a first start, the broker has no login files to fall back on.
    if (startsBroker(this.settings) && !hasSavedLogins(folder)) {
      this.#tell(`${warning} Waiting for it, because the first start needs it.`);
      await this.#migrateWhenReachable(stores);
      return false;
    }
    this.#tell(`${warning} Starting without it: alerts and notifications run, the console waits for the database.`);
    return true;
  }

  async #migrateWhenReachable(stores: Stores): Promise<void> {
    const isDown = async (): Promise<boolean> => (await findDatabaseOutage(stores.databaseUrl)) !== undefined;
    for (;;) {
      while (!this.#closing && (await isDown())) await delay(DATABASE_RETRY_MS);
      try {
        await this.run('migrate', ['scripts/migrate.js'], stores);
        this.#tell('The database is available and migrated.');
        return;
      } catch (error) {
        // A second outage during the migration must not stop the running services.
        if (this.#closing || !(await isDown())) throw error;
      }
    }
  }

  async #startRedis(): Promise<string> {
    const folder = this.settings.TELLTALE_DEV_DIR;
    const redis = await startRedis(
      {
        port: this.settings.TELLTALE_DEV_REDIS_PORT,
        password: await loadSecret(folder, 'redis-password'),
        folder: join(folder, 'redis'),
        logPath: this.logPath('redis'),
      },
      this.#openGuard(),
    );
    this.#keepRunning(redis.process);
    return redis.url;
  }

  async #startDatabase(): Promise<string> {
    this.#tell('Opening the embedded database...');
    const pglite = await startPglite(
      {
        port: this.settings.TELLTALE_DEV_POSTGRES_PORT,
        folder: join(this.settings.TELLTALE_DEV_DIR, 'pglite'),
        logPath: this.logPath('pglite'),
      },
      this.#openGuard(),
    );
    this.#keepRunning(pglite.process);
    return pglite.url;
  }

  /** The one that the user named, else one of our own; undefined where Mosquitto is not installed. */
  async #findBroker(redisUrl: string, databaseUrl: string, useSavedLogins: boolean): Promise<IngestBroker | undefined> {
    const { MQTT_URL: url } = this.settings;
    if (url !== undefined) {
      this.#mqttUrl = withoutLogin(url);
      return { url };
    }
    if (!startsBroker(this.settings)) return undefined;
    const { TELLTALE_DEV_MQTT_PORT: port, TELLTALE_DEV_DIR: devDir } = this.settings;
    const logPath = this.logPath('mosquitto');
    const host = this.settings.TELLTALE_DEV_LAN_HOST === undefined ? undefined : ALL_INTERFACES;
    const broker = await startBroker({ host, port, devDir, databaseUrl, logPath, useSavedLogins }, this.#openGuard());
    this.#keepRunning(broker.process);
    const { process: running, logins: target } = broker;
    const reload = () => !running.hasExited && tellBroker(running.pid);
    this.onClose(new LoginsFollower({ target, reload, redisUrl, tell: this.#tell }));
    this.#mqttUrl = broker.url;
    return broker.ingest;
  }

  async #startServices(stores: Stores, isMigrationDeferred: boolean): Promise<void> {
    this.#tell('Starting the services...');
    const guard = this.#openGuard();
    const started: (StartedService & { readonly service: ServiceName })[] = [];
    // Stopped in the reverse order: nothing new comes in while what has come in is dealt with.
    for (const service of [...SERVICE_NAMES].reverse()) {
      const env = serviceEnvironment(service, process.env, stores);
      const logPath = this.logPath(service);
      const each = await startService({ service, env, logPath, onLine: showImportantLines(service) }, guard);
      this.#keepRunning(each.running);
      started.push({ ...each, service });
    }
    if (isMigrationDeferred) await this.#migrateWhenReachable(stores);
    for (const { untilReady } of started) await untilReady();
    for (const { service, running } of started) if (STAND_BACK.includes(service)) await standBack(running.pid);
  }

  #keepRunning(running: RunningProcess): void {
    void running.exited.then((status) => {
      if (!running.isStopping) this.#fail(running.explain(`ended by itself (${describeExit(status)})`));
    });
    this.onClose({
      [Symbol.asyncDispose]: async () => {
        const status = await running.stop(STOP_DEADLINE_MS);
        if (status.code !== 0) this.#uncleanStops.push(`${running.name} ended with ${describeExit(status)}`);
      },
    });
  }

  #openGuard(): Guard {
    if (this.#guard === undefined || this.#closing) throw new Error('the stack is not running');
    return this.#guard;
  }
}
