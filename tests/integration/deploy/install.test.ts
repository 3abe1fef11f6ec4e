import assert from 'node:assert/strict';
import { execFile, spawnSync } from 'node:child_process';
import { chown, cp, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import pg from 'pg';
import { Registry } from 'prom-client';
import { AdminServer } from '../../../platform/http/admin-server.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, waitForRedis } from '../../../platform/redis/open-redis.ts';
import { assertSafeRedisConfig } from '../../../platform/redis/check-redis.ts';
import { readSettingValues } from '../../../platform/config/read-values.ts';
import { initComposeInstallation } from '../../../cli/system/installation/prepare-installation.ts';
import { CONTAINER_UIDS } from '../../../cli/system/installation/secret-files.ts';
import { choosePostgresInstallation } from '../../../scripts/postgres/find-postgres.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { startOrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { startProcess, type RunningProcess } from '../../../runtime/process/running-process.ts';
import { configurations } from '../../../services/configurations.ts';
import { loadComposeFile, loadOverriddenComposeFile } from '../../support/compose-file.ts';
import { endWithTests } from '../../support/end-with-tests.ts';
import { eventually } from '../../support/eventually.ts';
import { findProgram } from '../../support/other-programs.ts';

const run = promisify(execFile);
const START_MS = 10_000;
const STOP_MS = 10_000;
const NODES = 6;
/** Volumes that the postgis/postgis image created have these. */
const IMAGE_EXTENSIONS = ['postgis', 'postgis_topology', 'fuzzystrmatch', 'postgis_tiger_geocoder'];

let folder: string;
let secrets: string;
let clone: string;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-install-'));
  secrets = join(folder, 'secrets');
  clone = await mkdtemp(join(tmpdir(), 'telltale-clone-'));
  await cloneDeploy(clone, 'o+rX');
  // Once as the container does it, which is a process; the rest is the same without one.
  const { stdout } = await run(process.execPath, commandOf({}, folder));
  assert.match(stdout, /^Created redis\/password, .*\.\n$/);
});
after(async () => {
  for (const each of [folder, clone]) await rm(each, { recursive: true, force: true });
});

/** Copies what init mounts from deploy, and sets its modes. */
async function cloneDeploy(to: string, modes: string): Promise<void> {
  for (const mount of loadComposeFile().services['init']?.volumes ?? []) {
    const [source = '', target = ''] = mount.split(':');
    if (source.startsWith('./')) await cp(source, join(to, target), { recursive: true });
  }
  await run('chmod', ['-R', modes, join(to, 'deploy')]);
}

/** Of the service, with the folders that it mounts in ours. */
function commandOf(variables: Readonly<Record<string, string>>, at: string): readonly string[] {
  const command = loadComposeFile(variables).services['init']?.command ?? [];
  return command
    .slice(1)
    .map((each) => each.replace(/(^|[=:])\/(secrets|logins|volumes)/, `$1${at}/$2`))
    .map((each) => each.replace('=/deploy', `=${clone}/deploy`));
}

function init(variables: Readonly<Record<string, string>> = {}, at = folder): Promise<string> {
  return initComposeInstallation(commandOf(variables, at).slice(1));
}

/** What lies there: content, owner, rights and when it was changed. */
async function describeFiles(): Promise<Readonly<Record<string, readonly [string, number, number, number]>>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const described = await Promise.all(
    paths.map(async (path) => {
      const { uid, mode, mtimeMs } = await stat(path);
      return [path.slice(folder.length + 1), [await readFile(path, 'utf8'), uid, mode & 0o777, mtimeMs]] as const;
    }),
  );
  return Object.fromEntries(described);
}

const secret = (path: string): Promise<string> => readFile(join(secrets, path), 'utf8');

test('every secret is long, readable for its user alone, and stays what it is when init runs again', async () => {
  const files = await describeFiles();
  const owner = (uid: number) => (process.getuid?.() === 0 ? uid : process.getuid?.());
  for (const [reader, uid] of Object.entries(CONTAINER_UIDS)) {
    const own = Object.entries(files).filter(([path]) => path.startsWith(`secrets/${reader}/`));
    assert.ok(own.length > 0, reader);
    for (const [path, [text, fileOwner, mode]] of own) {
      assert.deepEqual([fileOwner, mode], [owner(uid), 0o400], path);
      assert.ok(text.length >= 32, path);
    }
  }
  assert.equal(files['secrets/tokens/signing-key.json']?.[2], 0o600);
  assert.equal(files['secrets/tokens/jwks.json']?.[2], 0o644);
  assert.match(files['logins/passwords']?.[0] ?? '', /^_ingest:\$7\$/);
  assert.equal((await stat(join(folder, 'volumes/redis'))).uid, owner(CONTAINER_UIDS.redis));

  assert.equal(await init(), 'All secrets exist.');
  assert.deepEqual(await describeFiles(), files);
});

test('a secret that is missing is made of what is there, and no other one changes', async () => {
  const files = await describeFiles();
  await rm(join(secrets, 'worker/database-url'));
  assert.equal(await init(), 'Created worker/database-url.');
  const { 'secrets/worker/database-url': made, ...others } = await describeFiles();
  const { 'secrets/worker/database-url': lost, ...before } = files;
  assert.equal(made?.[0], lost?.[0]);
  assert.deepEqual(others, before);
});

test('what an init that was ended halfway left of the signing keys is mended by the next one', async () => {
  const [key, jwks] = [join(secrets, 'tokens/signing-key.json'), join(secrets, 'tokens/jwks.json')];
  const before = await describeFiles();
  const isRoot = process.getuid?.() === 0;
  if (isRoot) {
    // Written, and not given to the one who reads it.
    await chown(key, 0, 0);
    assert.equal(await init(), 'All secrets exist.');
    assert.equal((await stat(key)).uid, CONTAINER_UIDS.worker);
    assert.equal((await describeFiles())['secrets/tokens/signing-key.json']?.[0], await readFile(key, 'utf8'));
  }
  // The public keys alone are written first.
  await rm(key);
  assert.equal(await init(), 'Created tokens/signing-key.json.');
  const published = JSON.parse(await readFile(jwks, 'utf8')) as { keys: { kid: string }[] };
  const { kid } = JSON.parse(await readFile(key, 'utf8')) as { kid: string };
  assert.ok(published.keys.some((each) => each.kid === kid));
  if (isRoot) assert.equal((await stat(key)).uid, CONTAINER_UIDS.worker);
  await rm(jwks);
  assert.equal(await init(), 'Created tokens/jwks.json.');
  assert.equal((await stat(jwks)).mode & 0o777, 0o644);
  const others = (files: typeof before) =>
    Object.entries(files).filter(([path]) => !path.startsWith('secrets/tokens/'));
  assert.deepEqual(others(await describeFiles()), others(before));
});

test('init refuses an HTTPS_DOMAIN that is not one host name', async () => {
  for (const name of [
    'https://a.example',
    'a.example:8443',
    'a.example b.example',
    'A.example',
    '*.example',
    '192.0.2.1',
  ])
    await assert.rejects(init({ HTTPS_DOMAIN: name }), /HTTPS_DOMAIN is ".+"\. Write one lowercase DNS name/, name);
  await init({ HTTPS_DOMAIN: 'alerts.xn--mxico-bsa.example' });
});

test('init refuses a clone whose files the containers cannot read, and the command that it names repairs that', async () => {
  for (const [modes, path] of [
    ['o-r', 'docker/postgres-roles.sh'],
    ['o-x', 'prometheus/rules'],
    ['-R o=', 'docker'],
  ] as const) {
    await run('sh', ['-c', `chmod ${modes} deploy/${path}`], { cwd: clone });
    const message = await init().catch(String);
    assert.match(message, new RegExp(`cannot read deploy/${path}, `));
    await run('sh', ['-c', /"(chmod .+)"/.exec(message)?.[1] ?? 'false'], { cwd: clone });
    await init();
  }
});

test(
  'init accepts a password that only Prometheus can read',
  { skip: process.getuid?.() !== 0 && 'needs root' },
  async () => {
    const path = join(clone, 'deploy/prometheus/password');
    await writeFile(path, 'secret', { mode: 0o600 });
    await chown(path, 65534, 0);
    await init();
  },
);

test('no start leaves the Redis that has the data, and none is without the nodes that it needs', async () => {
  const at = join(folder, 'other');
  const cluster = { REDIS_MODE: 'redis-cluster' };
  const refuses = (variables: Readonly<Record<string, string>>, why: RegExp) =>
    assert.rejects(init(variables, at), why);
  await refuses({ REDIS_MODE: 'cluster' }, /REDIS_MODE is "cluster". Write redis or redis-cluster/);
  await refuses(
    cluster,
    /COMPOSE_PROFILES, which is "", does not start its nodes.*REDIS_MODE=redis-cluster and COMPOSE/,
  );
  await refuses({ ...cluster, COMPOSE_PROFILES: 'demo' }, /which is "demo", does not start/);
  await refuses({ COMPOSE_PROFILES: 'demo,cluster' }, /the cluster nodes would be unused/);
  await init({ ...cluster, COMPOSE_PROFILES: 'demo, cluster' }, at);
  await refuses({}, /has its data in "redis-cluster", and REDIS_MODE is "redis".*Write REDIS_MODE=redis-cluster/);
  await init({ ...cluster, COMPOSE_PROFILES: 'cluster' }, at);
  // Nodes elsewhere need no profile.
  await rm(join(at, 'secrets/worker/redis-cluster-url'));
  await writeFile(join(at, 'secrets/worker/redis-cluster-url'), 'redis://one.example,redis://other.example');
  await init(cluster, at);
  // As operators are told.
  await rm(join(at, 'secrets/redis-mode'));
  await init({}, at);
  await refuses({ ...cluster, COMPOSE_PROFILES: 'cluster' }, /has its data in "redis".*Write REDIS_MODE=redis into/);
  await rm(at, { recursive: true });
});

for (const [owner, file] of [
  ['the database', 'postgres/owner-password'],
  ['Redis', 'redis/password'],
  ['the broker', 'broker-logins/mqtt-password'],
] as const) {
  test(`the documented password change for ${owner} leaves the old password in no file`, async () => {
    const row = (await readFile('docs/install.md', 'utf8'))
      .split('\n')
      .find((line) => line.startsWith(`| ${owner} | \``));
    const patterns = row?.match(/[\w*-]+\/[\w.-]+/g) ?? assert.fail('the manual names no files');
    const [old, names] = [await secret(file), Object.keys(await describeFiles())];
    await run('sh', ['-c', `rm -f ${patterns.join(' ')}`], { cwd: secrets });
    await init();
    const files = await describeFiles();
    assert.deepEqual(Object.keys(files).sort(), names.sort());
    assert.deepEqual(
      names.filter((name) => files[name]?.[0].includes(old)),
      [],
    );
  });
}

const VARIABLES = [
  {},
  { REDIS_MODE: 'redis-cluster' },
  { HTTPS_DOMAIN: 'telltale.test', TRUSTED_PROXIES: '172.18.0.1' },
  { ALERTS_PUBLIC: 'earthquakes', CONSOLE_URL: 'http://telltale.test:8082' },
  { ALERTS_PUBLIC: 'true', ALERTS_JWKS_PATH: '', TRUSTED_PROXIES: '172.18.0.1', LOG_LEVEL: 'debug' },
];

function environmentOf(service: string, variables = {}): Record<string, string> {
  const { environment } = loadComposeFile(variables).services[service] ?? assert.fail(`there is no ${service}`);
  const here = Object.entries(environment).map(([name, value]) => [name, value.replace(/^\/secrets/, secrets)]);
  return Object.fromEntries(here) as Record<string, string>;
}

for (const { name, settings, load } of configurations) {
  test(`${name} knows every setting that the compose file gives it, and starts with the secrets of init`, () => {
    for (const variables of VARIABLES) {
      const environment = environmentOf(name, variables);
      const unknown = Object.keys(environment).filter((each) => !(each.replace(/_FILE$/, '') in settings));
      assert.deepEqual(unknown, []);
      load(environment);
      const redisUrl = readSettingValues(['REDIS_URL'], environment).values['REDIS_URL'] ?? '';
      assert.match(redisUrl, 'REDIS_MODE' in variables ? /@redis-1:6379,.*@redis-6:6379$/ : /@redis:6379$/);
    }
  });
}

test('the services accept the example override of the manual', () => {
  const { services } = loadOverriddenComposeFile();
  for (const { name, load } of configurations) load({ ...services[name]?.environment, ...environmentOf(name) });
});

test('doctor looks at the broker with the login of ingest', async () => {
  const { values, problems } = readSettingValues(['MQTT_URL'], environmentOf('admin'));
  assert.deepEqual(problems, []);
  assert.match(values['MQTT_URL'] ?? '', /^mqtt:\/\/_ingest:.{32}@mosquitto:1885$/);
  assert.equal(values['MQTT_URL'], await secret('ingest/mqtt-url'));
  const { services } = loadComposeFile();
  assert.ok(services['admin']?.networks.some((network) => services['mosquitto']?.networks.includes(network)));
});

test('tools find the stores by the same files', () => {
  for (const service of ['admin', 'broker-logins', 'demo-register', 'migrate']) {
    const { values, problems } = readSettingValues(['DATABASE_URL', 'REDIS_URL'], environmentOf(service));
    assert.deepEqual(problems, []);
    assert.match(values['DATABASE_URL'] ?? '', /^postgres:\/\/telltale:.{32}@postgres:5432\/telltale$/, service);
  }
});

/** With the configuration that is mounted, in a folder and on a port of its own. */
async function startRedis(name: string, port: number, ...args: readonly string[]): Promise<RunningProcess> {
  const config = await readFile('deploy/docker/redis.conf', 'utf8');
  const own = config.replace('/secrets/', `${secrets}/`).replace('maxmemory 1200mb', 'maxmemory 100mb');
  const data = join(folder, `volumes/${name}`);
  const path = join(folder, `redis-${port}.conf`);
  await writeFile(path, own);
  const options = ['--port', String(port), '--bind', '127.0.0.1', '--dir', data, ...args];
  const running = await startProcess({ name, command: 'redis-server', args: [path, ...options], env: process.env });
  endWithTests(running);
  return running;
}

test('Redis starts with its configuration, asks for the password and is what services insist on', async () => {
  const port = await findFreePort();
  const running = await startRedis('redis', port);
  const url = new URL(await secret('worker/redis-url'));
  const redis = openRedis(
    { url: `redis://:${url.password}@127.0.0.1:${port}`, name: 'test', mode: 'offline-queue' },
    createLogger('test', 'silent'),
  );
  const stranger = new Redis(port);
  stranger.on('error', () => undefined);
  try {
    await waitForRedis(redis, START_MS);
    await assertSafeRedisConfig(redis, 'worker');
    assert.match(JSON.stringify(await redis.config('GET', 'appendfsync')), /always/);
    await assert.rejects(stranger.set('x', 'y'), /NOAUTH/);
  } finally {
    redis.disconnect();
    stranger.disconnect();
    await running.stop(STOP_MS);
  }
});

test('the health check of Redis tells one that loads its file from one that does not answer', async () => {
  const port = await findFreePort();
  const health = async (): Promise<string> => {
    const env = { ...process.env, SECRETS: join(secrets, 'redis'), PORT: String(port) };
    return (await run('sh', ['deploy/docker/redis-health.sh'], { env })).stdout;
  };
  const first = await startRedis('redis', port);
  try {
    await eventually(async () => assert.equal(await health(), 'PONG\n'));
    const redis = new Redis(port, { password: await secret('redis/password') });
    await redis.mset(Object.fromEntries(Array.from({ length: 2000 }, (_, index) => [`key-${index}`, 'x'.repeat(100)])));
    // Of a snapshot it is known how large it is.
    await redis.bgrewriteaof();
    await eventually(async () => assert.match(await redis.info('persistence'), /aof_rewrite_in_progress:0/));
    redis.disconnect();
  } finally {
    await first.stop(STOP_MS);
  }
  await assert.rejects(health(), { stdout: /^no answer: .*refused/ });

  // A millisecond for each key.
  const slowly = ['--key-load-delay', '1000', '--loading-process-events-interval-bytes', '1024'];
  const again = await startRedis('redis', port, ...slowly);
  try {
    await eventually(() => assert.rejects(health(), { stdout: /^loading: \d.*% loaded, \d+ s left/ }));
    await eventually(async () => assert.equal(await health(), 'PONG\n'));
  } finally {
    await again.stop(STOP_MS);
  }
});

test('the health check of a service passes only while it is ready, and says why it fails', async () => {
  const port = await findFreePort();
  const [, program = '', script = ''] = loadComposeFile().services['worker']?.healthcheck?.test ?? [];
  // Without a PATH, the script can start no other program.
  const args = (env = {}) => [[script, String(port)], { env: { PATH: '', ...env } }] as const;
  const path = findProgram(program) ?? assert.fail(`${program} is not installed`);
  let reasons: string[] = [];
  const server = new AdminServer({
    host: '127.0.0.1',
    port,
    setting: 'TELLTALE_WORKER_ADMIN_PORT',
    registry: new Registry(),
    unready: () => reasons,
  });
  await server.listen();
  try {
    assert.equal((await run(path, ...args())).stdout, 'ready\n');
    reasons = ['redis', 'postgres'];
    await assert.rejects(run(path, ...args()), { code: 1, stdout: 'redis\npostgres\n' });
    // The server hangs while this process waits, but the kernel still accepts the connection.
    reasons = [];
    const { status, stdout } = spawnSync(path, ...args({ PATIENCE_S: '0.1' }));
    assert.deepEqual([status, String(stdout)], [1, 'no answer within 0.1 s\n']);
  } finally {
    await server.close();
  }
  await assert.rejects(run(path, ...args()), { code: 1, stderr: /refused/ });
});

test('six nodes become a cluster with a replica for each master, once', async () => {
  const ports = await Promise.all(Array.from({ length: NODES }, () => findFreePort()));
  const buses = await Promise.all(Array.from({ length: NODES }, () => findFreePort()));
  const nodes = await Promise.all(
    ports.map((port, index) => {
      const own = ['--cluster-enabled', 'yes', '--cluster-port', String(buses[index])];
      return startRedis(`redis-cluster/${index + 1}`, port, ...own);
    }),
  );
  const client = new Redis(ports[0] ?? 0, { password: await secret('redis/password') });
  try {
    await client.ping();
    await eventually(() => assert.equal(nodes.filter((node) => node.hasExited).length, 0));
    const addresses = ports.map((port) => `127.0.0.1:${port}`);
    const env = { ...process.env, SECRETS: join(secrets, 'redis') };
    const create = () => run('sh', ['deploy/docker/create-cluster.sh', ...addresses], { env });
    await eventually(create);
    await eventually(async () => assert.match(await client.cluster('INFO'), /cluster_state:ok/));
    // Each node is told by others who follows it.
    await eventually(async () => {
      const nodesKnown = String(await client.cluster('NODES'));
      const count = (role: RegExp) => nodesKnown.match(role)?.length;
      assert.deepEqual([count(/master/g), count(/slave/g)], [NODES / 2, NODES / 2]);
    });
    assert.match((await create()).stdout, /The cluster already exists/);
  } finally {
    client.disconnect();
    await Promise.all(nodes.map((node) => node.stop(STOP_MS)));
  }
});

/** The one that begins like this in docs/backup.md, as it is run there; what is for a container has its programs here. */
async function documentedCommand(
  start: string,
  environment: Readonly<Record<string, string>>,
  name = 'backup',
): Promise<void> {
  const page = await readFile(`docs/${name}.md`, 'utf8');
  const line = page.split(/\n */).find((each) => each.startsWith(start));
  assert.ok(line !== undefined, start);
  const PATH = `${choosePostgresInstallation().bin}:${process.env['PATH'] ?? ''}`;
  const command = line
    .replace(/^docker compose exec -T postgres /, '')
    .replace('< deploy/', `< '${process.cwd()}'/deploy/`);
  await run('bash', ['-c', command], { cwd: folder, env: { ...process.env, ...environment, PATH } });
}

test('a new database belongs to Telltale, who is no superuser, and shows dashboards neither API keys nor tokens', async () => {
  await using guard = startOrphanProcessGuard();
  await using cluster = await startPostgresServer({}, { guard });
  const superuser = new URL(cluster.url('telltale'));
  const as = (role: string, password: string): string => {
    const url = new URL(superuser);
    [url.username, url.password] = [role, password];
    return url.href;
  };
  await withClient(cluster.url('postgres'), (client) => client.query('CREATE DATABASE telltale'));
  const { hostname: PGHOST, port: PGPORT, username: POSTGRES_USER, password: PGPASSWORD } = superuser;
  const login = { PGHOST, PGPORT, PGPASSWORD, POSTGRES_USER, POSTGRES_DB: 'telltale' };
  await run('deploy/docker/postgres-roles.sh', [], {
    env: { ...process.env, ...login, SECRETS: join(secrets, 'postgres') },
  });

  const owner = new URL(await secret('worker/database-url'));
  const url = as(owner.username, owner.password);
  await migrate(url, () => undefined);
  await migrate(url, () => undefined);
  await withClient(url, async (client) => {
    const { rows } = await client.query('SELECT rolsuper FROM pg_roles WHERE rolname = current_user');
    assert.deepEqual(rows, [{ rolsuper: false }]);
  });
  await withClient(as('telltale_reader', await secret('grafana/database-password')), async (client) => {
    for (const table of ['readings', 'alerts', 'devices']) await client.query(`SELECT * FROM ${table}`);
    for (const table of ['api_keys', 'enrolment_tokens', 'device_keys', 'registry_requests']) {
      await assert.rejects(client.query(`SELECT * FROM ${table}`), /permission denied/);
    }
    // For this role, `readings` is the view that includes chunks.
    await client.query(`SELECT last_at FROM readings; SELECT * FROM readings_between('dev-1', 'x', now(), now())`);
    for (const table of ['public.readings', 'chunks']) {
      await assert.rejects(client.query(`DELETE FROM ${table}`), /permission denied/);
    }
    const { rows } = await client.query(
      `SELECT current_setting('statement_timeout') AS statement, current_setting('idle_in_transaction_session_timeout') AS idle`,
    );
    assert.deepEqual(rows, [{ statement: '15s', idle: '30s' }]);
  });

  // Backed up and restored in the words of the documentation: by Telltale itself, and by the superuser of the container.
  const inContainer = 'docker compose exec -T postgres ';
  for (const [version, prefix, environment] of [
    [4711, '', { BACKUP: folder, DATABASE_URL: url }],
    [4712, inContainer, { PGHOST, PGPORT, PGPASSWORD }],
  ] as const) {
    await withClient(url, (client) => client.query('UPDATE registry_state SET version = $1', [version]));
    const installExtensions = () =>
      withClient(cluster.url('telltale'), async (client) => {
        for (const name of prefix === inContainer ? IMAGE_EXTENSIONS : ['postgis']) {
          await client.query(`CREATE EXTENSION IF NOT EXISTS ${name}`);
        }
      });
    await installExtensions();
    await documentedCommand(`${prefix}pg_dump `, environment);
    await withClient(cluster.url('postgres'), async (client) => {
      await client.query('DROP DATABASE telltale');
      await client.query('CREATE DATABASE telltale OWNER telltale');
    });
    await installExtensions();
    await documentedCommand(`${prefix}pg_restore `, environment);
    await withClient(url, async (client) => {
      assert.deepEqual((await client.query('SELECT version::int FROM registry_state')).rows, [{ version }]);
    });
    await migrate(url, () => undefined);
  }
});

test('after a change of the C library, the steps of the manual rebuild every index once, also after an interruption', async () => {
  await using guard = startOrphanProcessGuard();
  await using cluster = await startPostgresServer({}, { guard });
  // ICU has a collation version on every machine; the C library has none for the locales that are always installed.
  await cluster.administer(`CREATE DATABASE telltale TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'en-US'`);
  const url = cluster.url('telltale');
  await migrate(url, () => undefined);
  const { hostname: PGHOST, port: PGPORT, password: PGPASSWORD } = new URL(url);
  const follow = () =>
    documentedCommand('docker compose exec -T postgres psql ', { PGHOST, PGPORT, PGPASSWORD }, 'releases/0.5.0');
  await withClient(url, async (client) => {
    const listIndexFiles = async () => {
      const query = `SELECT relfilenode FROM pg_class WHERE relkind = 'i' AND relnamespace = 'public'::regnamespace`;
      return (await client.query<{ relfilenode: number }>(query)).rows.map(({ relfilenode }) => relfilenode).sort();
    };
    const old = await listIndexFiles();
    await client.query(`UPDATE pg_database SET datcollversion = '2.31' WHERE datname = 'telltale';
      CREATE INDEX devices_pkey_ccnew ON devices (id);
      UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'devices_pkey_ccnew'::regclass`);
    await follow();
    const rebuilt = await listIndexFiles();
    assert.equal(rebuilt.length, old.length);
    assert.deepEqual(
      rebuilt.filter((file) => old.includes(file)),
      [],
    );
    await follow();
    assert.deepEqual(await listIndexFiles(), rebuilt);
  });
});

async function withClient(url: string, use: (client: pg.Client) => Promise<unknown>): Promise<void> {
  const client = new pg.Client({ connectionString: url });
  await client.connect();
  try {
    await use(client);
  } finally {
    await client.end();
  }
}
