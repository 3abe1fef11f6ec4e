import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readRules } from '../../cli/rules-file.ts';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import {
  DATA_PLANE_SERVICES,
  mapServices,
  SERVICE_NAMES,
  SERVICES,
  type ServiceName,
} from '../../contracts/services.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { serviceSettings, type StackAuthConfig, type StackConnections } from '../../runtime/settings/environment.ts';
import { sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { createFirstAdminSignInUrl } from '../../runtime/terminal/welcome-link.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { ExitStatus } from '../../runtime/process/exit-status.ts';
import { eventually } from './eventually.ts';
import { readRequestLog } from './kept-requests.ts';
import { createEmptyDatabase, createTestDatabase, type TestDatabase } from './postgres.ts';
import { startService, THIS_BUILD, type ServiceSettings, type TestService } from './process.ts';
import { startRedis, type TestRedis } from './redis.ts';
import { Registry } from './registry.ts';
import { runProgram } from './run-program.ts';
import { assertNoSecrets } from './secrets.ts';

const STOP_DEADLINE_MS = 10_000;

export interface Stopped {
  readonly status: ExitStatus;
  readonly tookMs: number;
  /** What it wrote. */
  readonly lines: readonly string[];
}

/** As on a server: pages of elsewhere may not listen. */
const ENVIRONMENT = { TELLTALE_BROADCASTER_ORIGINS: 'https://alerts.example.org' };

/** The whole platform on private stores: each service is a process of its own, started as in production. */
export class TestPlatform {
  /** For what a test writes: fleets, ledgers. */
  readonly folder: string;
  readonly stores: StackConnections;
  readonly redis: TestRedis;
  readonly ingestUrl: string;
  readonly alertsUrl: string;
  /** Where the API and the console are, once `api` is started. */
  readonly consoleUrl: string;
  /** The build that runs, unless `start` is told another one. */
  readonly tree: string;
  readonly #database: TestDatabase;
  readonly #people: StackAuthConfig;
  readonly #settings: Readonly<Record<ServiceName, ServiceSettings>>;
  readonly #running = new Map<ServiceName, TestService>();

  constructor(
    folder: string,
    database: TestDatabase,
    redis: TestRedis,
    ports: Readonly<Record<ServiceName, number>>,
    common: ServiceSettings,
    tree: string,
  ) {
    this.tree = tree;
    this.folder = folder;
    this.#database = database;
    this.redis = redis;
    const people = { keyRing: KeyRing.createKey('test'), tokensFolder: join(folder, 'tokens'), hasOwnDatabase: true };
    const others = {
      ...ENVIRONMENT,
      TELLTALE_BROADCASTER_PORT: String(ports.broadcaster),
      TELLTALE_INGEST_PORT: String(ports.ingest),
    };
    this.stores = { databaseUrl: database.url, redisUrl: redis.url };
    this.#people = people;
    this.consoleUrl = `http://127.0.0.1:${ports.api}`;
    this.ingestUrl = `http://127.0.0.1:${ports.ingest}`;
    this.alertsUrl = `ws://127.0.0.1:${ports.broadcaster}/ws/alerts`;
    this.#settings = mapServices(({ name, port, settingsPrefix }) => ({
      ...common,
      ...serviceSettings(name, others, SERVICES[name].plane === 'people' ? { ...this.stores, people } : this.stores),
      ...(port !== undefined && { [`${settingsPrefix}PORT`]: String(ports[name]) }),
    }));
  }

  /** Ready when it returns. After stop or kill9: on the same port. */
  async start(service: ServiceName, tree = this.tree): Promise<void> {
    this.#running.set(service, await startService(service, this.#settings[service], tree));
  }

  /** Asks with SIGTERM, as an orchestrator does. */
  async stop(service: ServiceName): Promise<Stopped> {
    const { running } = this.service(service);
    const askedMs = performance.now();
    const status = await running.stop(STOP_DEADLINE_MS);
    return { status, tookMs: performance.now() - askedMs, lines: running.lastLines(Infinity) };
  }

  async kill9(service: ServiceName): Promise<void> {
    const { running } = this.service(service);
    running.kill('SIGKILL');
    await running.exited;
  }

  service(service: ServiceName): TestService {
    const started = this.#running.get(service);
    if (started === undefined) throw new Error(`${service} was never started`);
    return started;
  }

  /** With the settings of the one that runs, if one does, for another instance. */
  settingsOf(service: ServiceName): ServiceSettings {
    const running = this.#running.get(service);
    if (running === undefined) return this.#settings[service];
    const { port } = new URL(running.adminUrl);
    return { ...this.#settings[service], [`${SERVICES[service].settingsPrefix}ADMIN_PORT`]: port };
  }

  /** Of a machine that is lost: nothing of either store is left but the configuration of Redis, which is not running then. */
  async wipeStores(): Promise<void> {
    await this.redis.wipe();
    await this.#database.wipe();
  }

  /** With which the services of people seal what they store. */
  get keyRing(): KeyRing {
    return KeyRing.parse(this.#people.keyRing);
  }

  /** Signs the first admin in to the console, once. */
  async createWelcomeLink(): Promise<string> {
    return await createFirstAdminSignInUrl({ ...this.stores, people: this.#people }, this.consoleUrl);
  }

  /** Sum over all labels. */
  async metric(service: ServiceName, name: string): Promise<number> {
    const response = await fetch(`${this.service(service).adminUrl}/metrics`);
    return sumMetric(await response.text(), name);
  }

  /** Resolves when so many readings more than now are acknowledged. */
  async accepts(readings: number, deadlineMs?: number): Promise<void> {
    const count = () => this.metric('ingest', 'ingest_readings_total');
    const enough = (await count()) + readings;
    const areAccepted = async (): Promise<void> =>
      assert.ok((await count()) >= enough, `${readings} readings more are not accepted`);
    await eventually(areAccepted, deadlineMs);
  }

  /** Answers when the services know what was written, whose version is the answer. */
  async register(write: (registry: Registry) => Promise<string>): Promise<void> {
    const { databaseUrl: url, redisUrl } = this.stores;
    const database = openPostgresPool({ url, name: 'test', maxConnections: 1 }, createLogger('test', 'silent'));
    try {
      await waitForProjection(redisUrl, await write(new Registry(database)));
    } finally {
      await closePostgresPool(database);
    }
  }

  /** Of a file. */
  async applyRules(path: string): Promise<void> {
    await this.register((registry) => registry.applyRules(readRules(path)));
  }

  async #assertRequestsHaveNoSecrets(): Promise<void> {
    const database = openPostgresPool(
      { url: this.stores.databaseUrl, name: 'test', maxConnections: 1 },
      createLogger('test', 'silent'),
    );
    try {
      assertNoSecrets('requests', await readRequestLog(database));
    } finally {
      await closePostgresPool(database);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.values()].map((service) => service[Symbol.asyncDispose]()));
    if (this.#running.has('api')) await this.#assertRequestsHaveNoSecrets();
    await this.redis[Symbol.asyncDispose]();
    await this.#database[Symbol.asyncDispose]();
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Servers of the test's own, which end with the platform. The database is migrated. */
export interface OwnServers {
  readonly database?: TestDatabase | undefined;
  readonly redis?: TestRedis | undefined;
}

/**
 * @param common settings of every service
 * @param tree the build that runs, and that has migrated the database
 */
export async function startPlatform(
  common: ServiceSettings = {},
  tree = THIS_BUILD,
  own: OwnServers = {},
): Promise<TestPlatform> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-platform-'));
  const [database, redis] = await Promise.all([
    own.database ?? (tree === THIS_BUILD ? createTestDatabase() : createEmptyDatabase()),
    own.redis ?? startRedis(),
  ]);
  const ports = await findServicePorts();
  const platform = new TestPlatform(folder, database, redis, ports, common, tree);
  try {
    if (tree !== THIS_BUILD) await runProgram('scripts/migrate.js', [], { DATABASE_URL: database.url }, tree);
    await Promise.all(DATA_PLANE_SERVICES.map((service) => platform.start(service)));
    return platform;
  } catch (error) {
    await platform[Symbol.asyncDispose]();
    throw error;
  }
}

async function findServicePorts(): Promise<Readonly<Record<ServiceName, number>>> {
  const entries = await Promise.all(SERVICE_NAMES.map(async (name) => [name, await findFreePort()] as const));
  return Object.fromEntries(entries) as Record<ServiceName, number>;
}
