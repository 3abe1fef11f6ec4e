import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { readRules } from '../../cli/rules-file.ts';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { SERVICES, type ServiceName } from '../../contracts/services.ts';
import type { KeyRing } from '../../platform/crypto/key-ring.ts';
import type { ExitStatus } from '../../runtime/process/exit-status.ts';
import type { StackConnections } from '../../runtime/settings/environment.ts';
import { sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { openStack, settleAll, type Stack } from '../../testbed/stack/stack.ts';
import { eventually } from './eventually.ts';
import { readRequestLog } from './kept-requests.ts';
import { createTestDatabase, type TestDatabase } from './postgres.ts';
import { startService, THIS_BUILD, type ServiceSettings, type TestService } from './process.ts';
import { startRedis, type TestRedis } from './redis.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { assertNoSecrets } from './secrets.ts';
import { DATA_PLANE_SERVICES } from '../../testbed/stack/data-plane.ts';

export interface Stopped {
  readonly status: ExitStatus;
  readonly lines: readonly string[];
}

/** As in production, pages of other origins may not subscribe. */
const ENVIRONMENT = { TELLTALE_BROADCASTER_ORIGINS: 'https://alerts.example.org' };

/** A stack on the tests' pooled stores. Disposing of it fails the test if a service has logged a secret. */
export class TestPlatform {
  /** For the test's own files, such as fleets and ledgers. */
  readonly folder: string;
  readonly stores: StackConnections;
  readonly redis: TestRedis;
  readonly ingestUrl: string;
  readonly alertsUrl: string;
  readonly createAlertToken: () => Promise<string>;
  /** Serves the API and the console once `api` is started. */
  readonly consoleUrl: string;
  readonly keyRing: KeyRing;
  readonly #stack: Stack;
  readonly #database: TestDatabase;
  readonly #common: ServiceSettings;
  readonly #running = new Map<ServiceName, TestService>();

  constructor(stack: Stack, database: TestDatabase, redis: TestRedis, common: ServiceSettings) {
    this.#stack = stack;
    this.#database = database;
    this.#common = common;
    this.redis = redis;
    this.folder = stack.parts.folder;
    this.keyRing = stack.keyRing;
    this.stores = { databaseUrl: database.url, redisUrl: redis.url };
    this.consoleUrl = `http://127.0.0.1:${stack.ports.api}`;
    this.ingestUrl = `http://127.0.0.1:${stack.ports.ingest}`;
    this.alertsUrl = `ws://127.0.0.1:${stack.ports.broadcaster}/ws/alerts`;
    this.createAlertToken = stack.createAlertToken;
  }

  /** Starts a new instance on the service's port and waits until it is ready. An earlier instance keeps running. */
  async start(service: ServiceName): Promise<void> {
    this.#running.set(
      service,
      await startService(service, this.#common, THIS_BUILD, this.#stack.start.bind(this.#stack)),
    );
  }

  /** Sends SIGTERM, as an orchestrator does. */
  async stop(service: ServiceName): Promise<Stopped> {
    const child = this.#stack.service(service);
    await child.stop();
    const { running } = child;
    return { status: await running.exited, lines: running.lastLines(Infinity) };
  }

  async kill9(service: ServiceName): Promise<void> {
    await this.#stack.service(service).kill9();
  }

  service(service: ServiceName): TestService {
    return this.#running.get(service) ?? assert.fail(`${service} was never started`);
  }

  /** Settings for another instance. They include the admin port of the running one, if any. */
  settingsOf(service: ServiceName): ServiceSettings {
    const settings = { ...this.#stack.settingsOf(service), ...this.#common };
    if (!this.#running.has(service)) return settings;
    const { adminPort } = this.#stack.service(service);
    return { ...settings, [`${SERVICES[service].settingsPrefix}ADMIN_PORT`]: String(adminPort) };
  }

  /** Simulates the loss of the machine: both stores are emptied, and Redis stays down. */
  async wipeStores(): Promise<void> {
    await this.redis.wipe();
    await this.#database.wipe();
  }

  /** Returns a one-time link that signs the first admin in to the console. */
  createWelcomeLink(): Promise<string> {
    return this.#stack.createSignInLink();
  }

  /** Sums a metric over all labels. */
  async metric(service: ServiceName, name: string): Promise<number> {
    const response = await fetch(`${this.service(service).adminUrl}/metrics`);
    return sumMetric(await response.text(), name);
  }

  /** Waits until ingest has acknowledged this many more readings. */
  async accepts(readings: number, deadlineMs?: number): Promise<void> {
    const count = () => this.metric('ingest', 'ingest_readings_total');
    const enough = (await count()) + readings;
    const areAccepted = async (): Promise<void> =>
      assert.ok((await count()) >= enough, `${readings} readings more are not accepted`);
    await eventually(areAccepted, deadlineMs);
  }

  /** Changes the registry and waits for the projection. `write` returns the new registry version. */
  async register(write: (registry: Registry) => Promise<string>): Promise<void> {
    await using database = openDatabase(this.stores.databaseUrl);
    await waitForProjection(this.stores.redisUrl, await write(new Registry(database)));
  }

  async applyRules(path: string): Promise<void> {
    await this.register((registry) => registry.applyRules(readRules(path)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await using _database = this.#database;
    await using _redis = this.redis;
    await using stack = this.#stack;
    await settleAll([...this.#running.values()].map(async (service) => await service[Symbol.asyncDispose]()));
    if (this.#running.has('api')) assertNoSecrets('requests', await readRequestLog(stack.database));
  }
}

/** Stores to use instead of pooled ones; the platform disposes of them. The database must be migrated. */
export interface OwnServers {
  readonly database?: TestDatabase | undefined;
  readonly redis?: TestRedis | undefined;
}

/**
 * Starts ingest, a worker and the broadcaster.
 * @param common settings of every service
 */
export async function startPlatform(common: ServiceSettings = {}, own: OwnServers = {}): Promise<TestPlatform> {
  const [database, redis] = await Promise.all([own.database ?? createTestDatabase(), own.redis ?? startRedis()]);
  const stack = await openStack({
    parent: tmpdir(),
    redis: { kind: 'given', url: redis.url },
    database: { kind: 'given', url: database.url },
    env: ENVIRONMENT,
  });
  const platform = new TestPlatform(stack, database, redis, common);
  try {
    await settleAll(DATA_PLANE_SERVICES.map((service) => platform.start(service)));
    return platform;
  } catch (error) {
    await platform[Symbol.asyncDispose]();
    throw error;
  }
}
