import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Pool } from 'pg';
import { SERVICES } from '../../contracts/services.ts';
import { runProcess, startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { eventually } from '../../testbed/eventually.ts';
import { RELEASES, type Release } from '../../testbed/releases/releases.ts';
import { ApiClient } from '../../testbed/stack/api-client.ts';
import { Child } from '../../testbed/stack/child.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { programSpec } from '../../testbed/stack/program.ts';
import type { Settings } from '../../testbed/stack/service.ts';
import { loadAlerts, type Facts, type Logins, type StoredAlert } from '../../testbed/stored/facts.ts';
import type { OutsideWorld } from '../../testbed/stored/outside-world.ts';
import { Sensor, type Series, type Timing } from '../../testbed/stored/sensor.ts';
import { partsOf } from '../../testbed/stored/stored-set.ts';

const DEADLINE_MS = 180_000;

interface InstallationOptions {
  readonly release: Release;
  /** The release's compiled programs. */
  readonly tree: string;
  /** Becomes the set. */
  readonly folder: string;
  /** For files that are no part of the set. */
  readonly scratch: string;
  readonly ports: Settings;
  /** Without it, the release uses its embedded database. */
  readonly databaseUrl: string | undefined;
  readonly outside: OutsideWorld;
}

interface SensorDetails {
  /** By default, its id. */
  readonly tag?: string;
  readonly position?: { readonly lat: number; readonly lon: number };
  readonly site?: string;
  readonly isMobile?: boolean;
}

/** A release under its own `npm start`, and an admin who notes in `facts` what it is given. */
export class Installation implements AsyncDisposable {
  readonly options: InstallationOptions;
  readonly facts: Facts = {
    stoppedMs: 0,
    sensors: {},
    readings: [],
    rows: {},
    alerts: [],
    answers: {},
    recoveries: [],
    dueRules: [],
    deadLetters: 0,
    channelSecrets: {},
  };
  /** The API paths whose answers are recorded at the end. */
  readonly paths = new Set<string>();
  readonly apiUrl: string;
  readonly ingestPort: number;
  admin: ApiClient;
  session: Logins['admin'] = { access_token: '', refresh_token: '' };
  #running: Child | undefined;
  #database: (Pool & AsyncDisposable) | undefined;
  #redisUrl = '';

  constructor(options: InstallationOptions) {
    this.options = options;
    this.apiUrl = `http://127.0.0.1:${options.ports['TELLTALE_API_PORT']}`;
    this.ingestPort = Number(options.ports['TELLTALE_INGEST_PORT']);
    this.admin = new ApiClient(this.apiUrl);
  }

  get database(): Pool {
    return this.#database ?? assert.fail('the release is not running');
  }

  get redisUrl(): string {
    return this.#redisUrl;
  }

  isSince(first: Release): boolean {
    return RELEASES.indexOf(this.options.release) >= RELEASES.indexOf(first);
  }

  async start(): Promise<void> {
    const args = ['--no-sim', ...(this.isSince('0.6.0') ? ['--small'] : [])];
    const spec = programSpec('scripts/start.js', args, { tree: this.options.tree, settings: this.#settings() });
    // Release 0.1.0 reads its files from the working directory.
    const cwd = dirname(this.options.tree);
    const untilReady = (running: RunningProcess): Promise<void> => {
      const isReady = () => Promise.resolve(running.lastLines(Infinity).includes('Telltale is ready.'));
      return waitUntilReady(running, isReady, DEADLINE_MS);
    };
    const child = {
      name: 'npm start',
      spawn: () => startProcess({ ...spec, cwd }),
      untilReady,
      stopDeadlineMs: DEADLINE_MS,
    };
    this.#running = await new Child(child, {}).start();
    const run = await readFile(join(partsOf(this.options.folder).data, 'run.json'), 'utf8');
    const urls = JSON.parse(run) as { readonly database_url: string; readonly redis_url: string };
    this.#database = openDatabase(urls.database_url);
    this.#redisUrl = urls.redis_url;
    if (!this.isSince('0.2.0')) return;
    const code = /#welcome=(\S+)/.exec(await this.run(['accounts', 'link']))?.[1];
    const credentials = { method: 'link', code, client: 'script' };
    this.session = await new ApiClient(this.apiUrl).call<Logins['admin']>('POST', '/sessions', credentials);
    this.admin = this.admin.withToken(this.session.access_token);
  }

  async stop(): Promise<void> {
    const running = this.#running?.running ?? assert.fail('the release was never started');
    await this[Symbol.asyncDispose]();
    if ((await running.exited).code !== 0) throw running.failure('did not stop cleanly');
  }

  /** Runs the release's command line, and returns its output. */
  async run(args: readonly string[], more: Settings = {}): Promise<string> {
    const { tree, folder } = this.options;
    const settings = { TELLTALE_DEV_DIR: partsOf(folder).data, ...more };
    return (await runProcess(programSpec('cli/main.js', args, { tree, settings }))).lastLines(Infinity).join('\n');
  }

  /** Returns its path. */
  async writeFile(name: string, content: string): Promise<string> {
    const path = join(this.options.scratch, name);
    await writeFile(path, content);
    return path;
  }

  async addRule(definition: Readonly<Record<string, unknown>> & { readonly id: string }): Promise<void> {
    if (this.isSince('0.2.0')) await this.admin.call('POST', '/rules', definition);
    else
      await this.run(['rules', 'apply', await this.writeFile(`${definition.id}.json`, JSON.stringify([definition]))]);
    this.facts.answers[`/rules/${definition.id}`] = { definition, enabled: true };
  }

  async addSensor(id: string, { tag = id, position, site, isMobile = false }: SensorDetails = {}): Promise<Sensor> {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
    const device = {
      id,
      tags: [tag],
      class: isMobile ? 'mobile' : 'fixed',
      ...(site !== undefined && { site }),
      ...(position && { position: { type: 'Point', coordinates: [position.lon, position.lat] } }),
    };
    let added: { readonly api_key: string };
    if (this.isSince('0.2.0')) {
      // The key's DER ends with the uncompressed point.
      const point = publicKey.export({ type: 'spki', format: 'der' }).subarray(-65).toString('base64url');
      added = await this.admin.call('POST', '/devices', { ...device, public_key: point });
      this.paths.add(`/devices/${id}`);
    } else {
      const file = await this.writeFile(`${id}.pem`, publicKey.export({ type: 'spki', format: 'pem' }));
      const output = await this.run([
        ...['devices', 'add', id, '--public-key', file, '--key-id', '1', '--tag', tag],
        ...(position === undefined ? [] : [`--lat=${position.lat}`, `--lon=${position.lon}`]),
        ...(site === undefined ? [] : ['--site', site]),
        ...(isMobile ? ['--mobile'] : []),
      ]);
      added = { api_key: /\btt_\S+/.exec(output)?.[0] ?? assert.fail(output) };
      this.facts.answers[`/devices/${id}`] = device;
    }
    const credentials = {
      apiKey: added.api_key,
      privateKey: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    };
    this.facts.sensors[id] = credentials;
    return new Sensor(id, credentials, Date.now);
  }

  async send(sensor: Sensor, series: readonly Series[], timing?: Timing): Promise<void> {
    this.facts.readings.push(...(await sensor.send(this.ingestPort, series, timing)));
  }

  /** Returns the rule's alert once the database has it in this state. */
  untilAlert(rule: string, state = 'active'): Promise<StoredAlert> {
    return eventually(async () => {
      const alerts = await loadAlerts(this.database);
      const found = alerts.find((alert) => alert.rule === rule && alert.state === state);
      return found ?? assert.fail(`${rule} has no ${state} alert`);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#database?.[Symbol.asyncDispose]();
    this.#database = undefined;
    await this.#running?.stop();
  }

  /** A release rejects the settings that it does not know. */
  #settings(): Settings {
    const { tree, folder, scratch, ports, databaseUrl, outside } = this.options;
    const missing = Object.values(SERVICES).filter(({ program }) => !existsSync(join(tree, program)));
    const isKnown = (name: string): boolean => !missing.some(({ settingsPrefix }) => name.startsWith(settingsPrefix));
    return {
      ...Object.fromEntries(Object.entries(ports).filter(([name]) => isKnown(name))),
      TELLTALE_DEV_DIR: partsOf(folder).data,
      TELLTALE_DEV_BACKUP_DIR: 'off',
      XDG_CACHE_HOME: scratch,
      ...(databaseUrl !== undefined && { DATABASE_URL: databaseUrl }),
      ...(this.isSince('0.2.0') && { TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1' }),
      ...(this.isSince('0.4.0') && { TELLTALE_API_PUSH_SERVICES: outside.url }),
    };
  }
}
