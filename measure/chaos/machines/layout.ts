import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { chmodSync, chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv, promisify } from 'node:util';
import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERVICES } from '../../../contracts/services.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { compiledProgramPath, projectFilePath } from '../../../runtime/settings/compiled.ts';
import { choosePostgresInstallation } from '../../../scripts/postgres/find-postgres.ts';
import { findUnprivilegedUser } from '../../../scripts/postgres/unprivileged-user.ts';
import { poll } from '../../../testbed/load/timing.ts';
import type { MeasurementContext } from '../../../testbed/report/run-measurement.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { StackParts } from '../../../testbed/stack/stack-parts.ts';
import { addressOf, createRouter, gatewayOf, Machine, PATH, TOWN_ADDRESS, type Program } from './machine.ts';

const NUMBERS = [1, 2, 3];
const CLUSTER_PORTS = [7001, 7002, 7003];
const HEALTHY_WITHIN_MS = 180_000;
const PROBE_TIMEOUT_MS = 3000;
const patroniSchema = z.object({
  members: z.array(z.object({ host: z.string(), role: z.string(), state: z.string() })),
});

const shipped = (name: string): string => projectFilePath(`deploy/three-machines/${name}`);
const get = (url: string): Promise<Response> => fetch(url, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });

/** The installation of docs/three-machines.md, set up from the files in deploy/three-machines. */
export class Layout implements AsyncDisposable {
  readonly machines: Machine[] = [];
  readonly keyRing = KeyRing.createKey('chaos');
  readonly #isCluster: boolean;
  readonly #lingerMs: number;
  readonly #context: MeasurementContext;
  readonly #parts = new StackParts('', {});
  readonly #password = randomBytes(16).toString('hex');
  readonly #postgresBin = choosePostgresInstallation().bin;

  constructor(options: { readonly isCluster: boolean; readonly lingerMs: number }, context: MeasurementContext) {
    this.#isCluster = options.isCluster;
    this.#lingerMs = options.lingerMs;
    this.#context = context;
  }

  get databaseUrl(): string {
    return this.#settingsOf(this.#first)['DATABASE_URL'] ?? '';
  }

  get redisUrl(): string {
    return this.#settingsOf(this.#first)['REDIS_URL'] ?? '';
  }

  async start(): Promise<void> {
    createRouter();
    // PostgreSQL runs as another user, who may not enter the development folder.
    const { path } = this.#parts.use(await openScratchFolder(tmpdir(), 'telltale-machines-'));
    chmodSync(path, 0o755);
    for (const number of NUMBERS) {
      this.machines.push(this.#parts.use(await Machine.open(number, join(path, String(number)), this.#context.guard)));
    }
    for (const machine of this.machines) await machine.install(this.#storesOf(machine));
    await this.#until(() => this.#describePostgres());
    const addresses = this.machines.map(({ address }) => address);
    if (this.#isCluster) await this.#run('sh', [shipped('create-cluster.sh'), ...addresses]);
    const superuser = `postgres://postgres:${this.#password}@${await this.#primary()}/postgres`;
    const script = this.#write(this.#first, 'database.sql');
    await this.#run(join(this.#postgresBin, 'psql'), [superuser, '-v', 'ON_ERROR_STOP=1', '-f', script]);
    await migrate(this.databaseUrl, () => undefined);
    const tokens = join(path, 'tokens');
    await loadOrCreateSigningKeys(tokens, false);
    for (const machine of this.machines) await machine.install(this.#servicesOf(machine, tokens));
    await this.untilHealthy();
  }

  /** Waits until the stores are fully replicated and every service is ready. */
  async untilHealthy(): Promise<void> {
    await this.#until(
      async () => (await this.#describeRedis()) ?? (await this.#describePostgres()) ?? (await this.#describeServices()),
    );
  }

  /** The addresses of the Redis master that holds the alerts, and of the PostgreSQL primary. */
  async leaders(): Promise<{ readonly redis: string | undefined; readonly postgres: string | undefined }> {
    const postgres = await this.#primary();
    if (!this.#isCluster) {
      const named = await this.#redis(this.#first, 26_379, 'sentinel', 'get-master-addr-by-name', 'telltale');
      return { redis: named.split('\n')[0], postgres };
    }
    const reply = await this.#redis(this.#first, 7001, 'type', redisKeys.alerts);
    return { redis: /^MOVED \d+ ([\d.]+)/.exec(reply)?.[1] ?? this.#first.address, postgres };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#parts[Symbol.asyncDispose]();
  }

  get #first(): Machine {
    const [first] = this.machines;
    if (first === undefined) throw new Error('the layout has not started');
    return first;
  }

  /** Returns a file of deploy/three-machines with its variables replaced by this machine's values. */
  #fill(machine: Machine, name: string, port = 0): string {
    const values: Record<string, string> = {
      ...Object.fromEntries(NUMBERS.map((number) => [`MACHINE_${number}`, addressOf(number)])),
      ...Object.fromEntries(['REDIS', 'POSTGRES', 'DATABASE'].map((user) => [`${user}_PASSWORD`, this.#password])),
      THIS: machine.address,
      DATA: machine.folder,
      POSTGRES_BIN: this.#postgresBin,
      PORT: String(port),
    };
    return readFileSync(shipped(name), 'utf8').replace(/\$\{(\w+)\}/g, (text, key: string) => values[key] ?? text);
  }

  #write(machine: Machine, name: string, text = this.#fill(machine, name)): string {
    writeFileSync(join(machine.folder, name), text);
    return join(machine.folder, name);
  }

  #settingsOf(machine: Machine): Record<string, string> {
    const files = ['telltale.env', ...(this.#isCluster ? ['telltale-cluster.env'] : [])];
    return parseEnv(files.map((name) => this.#fill(machine, name)).join('\n')) as Record<string, string>;
  }

  #storesOf(machine: Machine): Program[] {
    const user = findUnprivilegedUser();
    for (const name of ['postgresql', ...CLUSTER_PORTS.map((port) => `redis/${port}`)]) {
      mkdirSync(join(machine.folder, name), { recursive: true });
    }
    if (user !== undefined) chownSync(join(machine.folder, 'postgresql'), user.uid, user.gid);
    // This process reads the database from the router's address.
    const patroni = `${this.#fill(machine, 'patroni.yml')}    - host all all ${gatewayOf(machine.number)}/32 scram-sha-256\n`;
    return [
      { name: 'etcd', command: ['etcd'], env: parseEnv(this.#fill(machine, 'etcd.env')) as Record<string, string> },
      { name: 'patroni', command: ['patroni', this.#write(machine, 'patroni.yml', patroni)], user },
      ...this.#redisOf(machine),
    ];
  }

  #redisOf(machine: Machine): Program[] {
    const server = (name: string, text: string, ...flags: string[]): Program => ({
      name,
      command: ['redis-server', this.#write(machine, `${name}.conf`, text), ...flags],
    });
    const common = this.#fill(machine, 'redis.conf');
    if (!this.#isCluster) {
      const replica = machine === this.#first ? '' : `replicaof ${this.#first.address} 6379\n`;
      return [
        server('redis', common + replica),
        server('sentinel', this.#fill(machine, 'sentinel.conf'), '--sentinel'),
      ];
    }
    const reclaim = ['sh', shipped('reclaim-master.sh'), machine.address];
    return [
      ...CLUSTER_PORTS.map((port) => server(`redis-${port}`, common + this.#fill(machine, 'redis-cluster.conf', port))),
      { name: 'reclaim-master', command: reclaim, env: { REDISCLI_AUTH: this.#password } },
    ];
  }

  #servicesOf(machine: Machine, tokens: string): Program[] {
    return Object.values(SERVICES).map(({ name, program, settingsPrefix, port }) => ({
      name,
      command: [process.execPath, compiledProgramPath(program)],
      env: {
        ...this.#settingsOf(machine),
        [`${settingsPrefix}${port === undefined ? 'HOST' : 'ADMIN_HOST'}`]: machine.address,
        TELLTALE_API_KEY_RING: this.keyRing,
        TELLTALE_API_TOKENS_DIR: tokens,
        TELLTALE_BROADCASTER_PUBLIC: 'true',
        TELLTALE_INGEST_LINGER_MS: String(this.#lingerMs),
        TELLTALE_NOTIFIER_ALLOWED_NETWORKS: TOWN_ADDRESS,
      },
    }));
  }

  async #run(command: string, args: readonly string[], timeout = 60_000): Promise<string> {
    const env = { PATH, REDISCLI_AUTH: this.#password };
    return (await promisify(execFile)(command, args, { env, timeout })).stdout;
  }

  #redis({ address }: Machine, port: number, ...command: string[]): Promise<string> {
    return this.#run('redis-cli', ['-h', address, '-p', String(port), ...command], PROBE_TIMEOUT_MS);
  }

  async #members(): Promise<z.infer<typeof patroniSchema>['members']> {
    return patroniSchema.parse(await (await get(`http://${this.#first.address}:8008/cluster`)).json()).members;
  }

  async #primary(): Promise<string | undefined> {
    return (await this.#members()).find(({ role }) => role === 'leader')?.host;
  }

  async #describePostgres(): Promise<string | undefined> {
    const roles = (await this.#members()).map(({ role, state }) => `${role} ${state}`.replace('streaming', 'running'));
    const found = roles.toSorted().join();
    return found === 'leader running,replica running,sync_standby running' ? undefined : `PostgreSQL: ${found}`;
  }

  async #describeRedis(): Promise<string | undefined> {
    let masters = 0;
    for (const machine of this.machines) {
      const info = await this.#redis(machine, this.#isCluster ? 7001 : 6379, 'info', 'replication');
      if (info.includes('role:master') && info.match(/state=online/g)?.length === 2) masters += 1;
      const view = await (this.#isCluster
        ? this.#redis(machine, 7001, 'cluster', 'nodes')
        : this.#redis(machine, 26_379, 'info', 'sentinel'));
      const isSettled = this.#isCluster
        ? !view.includes('fail')
        : /tilt:0[^]*status=ok.*slaves=2,sentinels=3/.test(view);
      if (!isSettled) return `Redis on machine ${machine.number}: ${view}`;
    }
    return masters === (this.#isCluster ? 3 : 1) ? undefined : `${masters} Redis masters have two replicas`;
  }

  async #describeServices(): Promise<string | undefined> {
    for (const { address } of this.machines) {
      for (const { name, adminPort } of Object.values(SERVICES)) {
        const reply = await get(`http://${address}:${adminPort}/readyz`);
        if (!reply.ok) return `${name} at ${address}: ${await reply.text()}`;
      }
    }
    return undefined;
  }

  async #until(describe: () => Promise<string | undefined>): Promise<void> {
    const read = async (): Promise<string | undefined> => {
      for (const machine of this.machines) await machine.supervise();
      return await describe().catch(String);
    };
    const options = { withinMs: HEALTHY_WITHIN_MS, everyMs: 1000, stop: this.#context.stop };
    const missing = await poll(read, (found) => found === undefined, options);
    if (missing !== undefined) throw new Error(`not healthy after ${HEALTHY_WITHIN_MS / 1000} s: ${missing}`);
  }
}
