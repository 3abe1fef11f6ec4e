/**
 * Starts this build on what a release has stored. Every program and server gets a clock that shows the moment of the
 * recording, so that sessions, retention periods, expiring keys and pending messages are as they were then.
 */
import assert from 'node:assert/strict';
import { execFileSync, fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { mapServices } from '../../../contracts/services.ts';
import { loadLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { serviceSettings, withoutTelltaleSettings } from '../../../runtime/settings/environment.ts';
import { loadOrCreateKeyRing } from '../../../runtime/settings/secrets.ts';
import type { Release } from '../../../testbed/releases/releases.ts';
import { ApiClient } from '../../../testbed/stack/api-client.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { findPlatformPorts, startLocalRun } from '../../../testbed/stack/local-run.ts';
import { buildOtherTime, type OtherTime } from '../../../testbed/stack/other-time.ts';
import { startPostgresServer, type PostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { startRedisServer } from '../../../testbed/stack/redis-server.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import type { Settings } from '../../../testbed/stack/service.ts';
import { DOWNTIME_S, type Facts } from '../../../testbed/stored/facts.ts';
import { OutsideWorld } from '../../../testbed/stored/outside-world.ts';
import { BACKUP_PASSPHRASE, partsOf, unpackSet } from '../../../testbed/stored/stored-set.ts';
import { NO_DISK_CHECK } from '../process.ts';
import { requireVariable } from '../require-variable.ts';
import type { HostRequest } from './service-host.ts';

/** It stays down, because an empty catalogue would withdraw the earthquakes that the release has copied from it. */
export const CATALOGUE = /^\/fdsnws\//;

/** Where the data comes from: a dump of PostgreSQL beside the data folder, the data folder alone, or only an archive. */
type Source = 'postgres' | 'embedded' | 'backup';

export interface Upgraded extends AsyncDisposable {
  readonly release: Release;
  readonly facts: Facts;
  /** The unpacked set. */
  readonly folder: string;
  /** What the command line needs. */
  readonly settings: Started['settings'];
  readonly admin: ApiClient;
  readonly apiUrl: string;
  readonly alertsUrl: string;
  readonly ingestPort: number;
  readonly database: Pool;
  readonly outside: OutsideWorld;
  /** Gives a program the platform's clock. */
  readonly clock: Settings;
  readonly nowMs: () => number;
}

interface Opening {
  readonly source: Source;
  readonly folder: string;
  readonly facts: Facts;
  readonly clock: Settings;
  /** Of the services. */
  readonly env: Settings;
  readonly resources: AsyncDisposableStack;
}

interface Started {
  readonly settings: { readonly TELLTALE_DEV_DIR: string; readonly DATABASE_URL: string; readonly REDIS_URL: string };
  readonly ports: Settings;
  /** Signs in the first admin of release 0.1.0, which has no accounts. */
  readonly link: string;
}

/** Opens one set at a time. */
export class Upgrader implements AsyncDisposable {
  #time: OtherTime | undefined;
  #postgres: PostgresServer | undefined;
  #host: ChildProcess | undefined;

  async open(release: Release, source: Source): Promise<Upgraded> {
    await using resources = new AsyncDisposableStack();
    const { path: folder } = resources.use(await openScratchFolder(requireVariable('TELLTALE_TEST_DATA'), 'stored-'));
    const facts = await unpackSet(folder, release, source === 'embedded' ? 'embedded' : 'postgres');
    const aheadS = Math.ceil((facts.stoppedMs - Date.now()) / 1000) + DOWNTIME_S;
    const clock = (this.#time ??= await buildOtherTime(0)).environment;
    clock.OTHER_TIME_AHEAD_S = String(aheadS);
    const outside = resources.use(await new OutsideWorld().start());
    // The siren is still down, so that its messages wait until a test has looked at them.
    outside.down = new RegExp(`^/siren|${CATALOGUE.source}`);
    const outbound = { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1', TELLTALE_NOTIFIER_HTTP_PROXY: outside.url };
    const opening = { source, folder, facts, clock, env: { ...NO_DISK_CHECK, ...outbound }, resources };
    const { settings, ports, link } = await (source === 'embedded' ? runStart(opening) : this.#runServices(opening));

    const database = resources.use(openDatabase(settings.DATABASE_URL));
    const apiUrl = `http://127.0.0.1:${ports['TELLTALE_API_PORT']}`;
    const alertsUrl = `ws://127.0.0.1:${ports['TELLTALE_BROADCASTER_PORT']}/ws/alerts`;
    const api = new ApiClient(apiUrl, facts.logins?.admin.access_token);
    const admin = facts.logins === undefined ? await api.signInByLink(link) : api;
    const ingestPort = Number(ports['TELLTALE_INGEST_PORT']);
    const nowMs = (): number => Date.now() + aheadS * 1000;
    const owned = resources.move();
    return {
      release,
      facts,
      folder,
      settings,
      admin,
      apiUrl,
      alertsUrl,
      ingestPort,
      database,
      outside,
      clock,
      nowMs,
      [Symbol.asyncDispose]: () => owned.disposeAsync(),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#host?.connected === true) {
      this.#host.disconnect();
      await once(this.#host, 'exit');
    }
    await this.#postgres?.[Symbol.asyncDispose]();
    await this.#time?.[Symbol.asyncDispose]();
  }

  /** As with separate services: `telltale migrate` or `telltale restore`, and then the services. */
  async #runServices({ source, folder, facts, clock, env, resources }: Opening): Promise<Started> {
    const parts = partsOf(folder);
    const data = source === 'backup' ? join(folder, 'restored') : parts.data;
    const postgres = await this.#startPostgres(clock);
    const databaseUrl = postgres.url('telltale');
    const { url: redisUrl } = resources.use(await startRedisServer(join(data, 'redis'), { environment: clock }));
    const settings = { TELLTALE_DEV_DIR: data, DATABASE_URL: databaseUrl, REDIS_URL: redisUrl };
    const run = (args: readonly string[], more?: Settings) =>
      this.#ask({ kind: 'run', args, settings: { ...settings, ...more }, clock });
    if (source === 'backup') await run(['restore', parts.backup], { TELLTALE_BACKUP_PASSPHRASE: BACKUP_PASSPHRASE });
    else {
      const psql = join(postgres.installation.bin, 'psql');
      execFileSync(psql, ['-q', '-1', '-v', 'ON_ERROR_STOP=1', '-f', parts.dump, databaseUrl]);
      await run(['migrate']);
    }

    const keyRing = await loadOrCreateKeyRing(data, {}, () => Promise.resolve(facts.logins !== undefined));
    const people = { keyRing, tokensFolder: join(data, 'tokens'), hasOwnDatabase: true };
    await loadOrCreateSigningKeys(people.tokensFolder, false);
    const ports = await findPlatformPorts();
    const all = { ...env, ...ports, TELLTALE_LOG_LEVEL: 'fatal' };
    const stores = { databaseUrl, redisUrl, people };
    await this.#ask({ kind: 'start', settings: mapServices(({ name }) => serviceSettings(name, all, stores)) });
    resources.defer(async () => {
      await this.#ask({ kind: 'stop' });
    });
    return { settings, ports, link: facts.logins === undefined ? await run(['accounts', 'link']) : '' };
  }

  /** Leaves an empty database `telltale`. A restart sets the server's clock, and costs less than a new server. */
  async #startPostgres(environment: Settings): Promise<PostgresServer> {
    await this.#postgres?.restart();
    const settings = { autovacuum: 'off', shared_preload_libraries: 'postgis-3' };
    const parent = requireVariable('TELLTALE_TEST_DATA');
    this.#postgres ??= await startPostgresServer({ environment, settings, parent });
    await this.#postgres.administer('DROP DATABASE IF EXISTS telltale');
    await this.#postgres.administer('CREATE DATABASE telltale STRATEGY FILE_COPY');
    return this.#postgres;
  }

  #ask(request: HostRequest): Promise<string> {
    if (this.#host?.connected !== true) {
      const env = { ...withoutTelltaleSettings(process.env), ...this.#time?.environment };
      const execArgv = ['--min-semi-space-size=32', '--single-threaded-gc'];
      this.#host = fork(new URL('service-host.js', import.meta.url), { env, execArgv, stdio: ['ignore', 2, 2, 'ipc'] });
    }
    const host = this.#host;
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`the services' process has failed at ${request.kind}: see its output`));
      host.once('exit', fail).once('message', (text: string) => {
        host.off('exit', fail);
        resolve(text);
      });
      host.send(request);
    });
  }
}

/** The real `telltale start`, which opens the stores and migrates by itself. */
async function runStart({ folder, clock, env, resources }: Opening): Promise<Started> {
  const { data } = partsOf(folder);
  const settings = { ...clock, ...env, TELLTALE_DEV_BACKUP_DIR: 'off' };
  const { ports, link } = resources.use(await startLocalRun(data, { args: ['--no-sim', '--small'], settings }));
  const info = (await loadLocalRuntimeInfo(data)) ?? assert.fail('the start has not written its addresses');
  return {
    settings: { TELLTALE_DEV_DIR: data, DATABASE_URL: info.database_url, REDIS_URL: info.redis_url },
    ports,
    link,
  };
}
