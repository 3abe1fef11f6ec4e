import assert from 'node:assert/strict';
import { chown, constants, mkdtemp, readdir, readFile, readlink, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { z } from 'zod';
import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../../contracts/services.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { openSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { serviceSettings, type PeopleStores } from '../../../scripts/dev-stack/environment.ts';
import { findFreePort } from '../../../scripts/process/free-port.ts';
import type { RunningProcess } from '../../../scripts/process/running-process.ts';
import { waitUntilReady } from '../../../scripts/process/wait-until-ready.ts';
import { createTestDatabase, type TestDatabase } from '../../support/postgres.ts';
import { readDelayedMs } from '../../support/processor-time.ts';
import { buildProductionTree, type ProductionTree } from '../../support/production-tree.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';

const MIB = 1024 * 1024;
/** Most of it is packages, 7 MiB of them the binding of uWebSockets.js, and the map of the world that the console brings. */
const LARGEST_TREE_BYTES = 90 * MIB;
const LARGEST_SITE_BYTES = 25 * MIB;
const LARGEST_DIST_BYTES = 5 * MIB;
/** On a processor of its own: while others have it does not count. The best of some starts, because other tests also slow down stores. */
const READY_MS = 3000;
const MOST_STARTS = 8;
const PATIENCE_MS = 30_000;
const STOP_MS = 5000;

let tree: ProductionTree;
let redis: TestRedis;
let database: TestDatabase;
let people: PeopleStores;

before(async () => {
  [tree, redis, database] = await Promise.all([buildProductionTree(), startRedis(), createTestDatabase()]);
  // What the container `init` writes into the volume of secrets.
  const tokensFolder = await mkdtemp(join(tmpdir(), 'telltale-image-tokens-'));
  await openSigningKeys(tokensFolder, true);
  await giveToUser(tokensFolder);
  people = { keyRing: KeyRing.createKey('image'), tokensFolder, hasOwnDatabase: true };
});
after(async () => {
  await tree[Symbol.asyncDispose]();
  await redis[Symbol.asyncDispose]();
  await database[Symbol.asyncDispose]();
  await rm(people.tokensFolder, { recursive: true });
});

async function giveToUser(folder: string): Promise<void> {
  const { user } = tree;
  if (user === undefined) return;
  const files = await readdir(folder);
  await Promise.all(
    [folder, ...files.map((file) => join(folder, file))].map((path) => chown(path, user.uid, user.gid)),
  );
}

interface Started {
  readonly running: RunningProcess;
  readonly url: string;
  readonly adminUrl: string;
  readonly readyMs: number;
}

async function start(service: ServiceName): Promise<Started> {
  const [port, adminPort] = [await findFreePort(), await findFreePort()];
  const { program, settingsPrefix, port: publicPort } = SERVICES[service];
  const stores = { redisUrl: redis.url, databaseUrl: database.url };
  const settings = {
    ...serviceSettings(service, {}, SERVICES[service].plane === 'people' ? { ...stores, people } : stores),
    [`${settingsPrefix}ADMIN_PORT`]: String(adminPort),
    ...(publicPort !== undefined && { [`${settingsPrefix}PORT`]: String(port) }),
  };
  const startedAtMs = performance.now();
  const running = await tree.startService(program, settings);
  const adminUrl = `http://127.0.0.1:${adminPort}`;
  const isReady = async () => (await fetch(`${adminUrl}/readyz`)).status === 200;
  await waitUntilReady(running, isReady, PATIENCE_MS);
  const readyMs = performance.now() - startedAtMs - readDelayedMs(running.pid);
  return { running, url: `http://127.0.0.1:${port}`, adminUrl, readyMs };
}

/** Files that a process could write to at this moment. */
async function openForWriting(pid: number): Promise<readonly string[]> {
  const files: string[] = [];
  for (const number of await readdir(`/proc/${pid}/fd`)) {
    const path = `/proc/${pid}/fd/${number}`;
    try {
      const info = await readFile(`/proc/${pid}/fdinfo/${number}`, 'utf8');
      const flags = parseInt(/^flags:\s+(\d+)$/m.exec(info)?.[1] ?? '', 8);
      if ((await stat(path)).isFile() && (flags & (constants.O_WRONLY | constants.O_RDWR)) !== 0) {
        files.push(await readlink(path));
      }
    } catch (error) {
      // Closed since.
      if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
    }
  }
  return files;
}

test('the tree holds what production runs and nothing else, and is small', async (t) => {
  const { report, folder } = tree;
  const { total_bytes: total, dist_bytes: dist, site_bytes: site } = report;
  t.diagnostic(`the tree has ${(total / MIB).toFixed(1)} MiB, ${(dist / MIB).toFixed(1)} MiB of them our own code`);
  assert.ok(total < LARGEST_TREE_BYTES, `the tree has ${total} bytes`);
  assert.ok(dist < LARGEST_DIST_BYTES, `our own code has ${dist} bytes`);
  assert.ok(site < LARGEST_SITE_BYTES, `the console has ${site} bytes`);

  const files = await readdir(folder, { recursive: true });
  assert.deepEqual(
    files.filter((file) =>
      /\.([cm]?ts|map)$|^dist\/tests|\/dev-stack\/stack|@electric-sql|node_modules\/(typescript|oxlint)$/.test(file),
    ),
    [],
  );
  assert.deepEqual(
    files.filter((file) => file.includes('uWebSockets.js/uws_')),
    [`node_modules/uWebSockets.js/uws_linux_${process.arch}_${process.versions.modules}.node`],
  );
  assert.deepEqual((await readdir(folder)).sort(), ['LICENSE', 'deploy', 'dist', 'node_modules', 'package.json']);
});

test('every program of the tree finds what it imports', async () => {
  for (const program of tree.report.programs.filter((path) => !path.startsWith('services/'))) {
    if (program === 'scripts/migrate.js') continue;
    assert.match(await tree.runTool(program, ['--help']), /Usage/i, program);
  }
  await tree.runTool('scripts/migrate.js', [], { DATABASE_URL: database.url });
});

for (const service of SERVICE_NAMES) {
  test(`${service} is ready within 3 s, started from a folder that is not its own by a user who is not root, writes nothing, and ends in order within 5 s`, async (t) => {
    const times: number[] = [];
    while (times.length < MOST_STARTS && Math.min(...times) >= READY_MS) {
      const { running, adminUrl, readyMs } = await start(service);
      times.push(readyMs);
      let stopped;
      try {
        assert.equal((await fetch(`${adminUrl}/healthz`)).status, 200);
        assert.match(await (await fetch(`${adminUrl}/metrics`)).text(), /process_cpu_seconds_total/);
        assert.deepEqual(await openForWriting(running.pid), []);
        assert.equal((await stat(`/proc/${running.pid}`)).uid, tree.user?.uid ?? process.getuid?.());
      } finally {
        stopped = await running.stop(STOP_MS);
      }
      assert.deepEqual(stopped, { code: 0, signal: null });
    }
    t.diagnostic(`${service}: ready after ${times.map((ms) => ms.toFixed(0)).join(', ')} ms`);
    assert.ok(Math.min(...times) < READY_MS, `ready after ${times.join(', ')} ms`);
  });
}

test('the platform from the tree takes readings from the fleet from the tree', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-image-fleet-'));
  await giveToUser(folder);
  const [worker, ingest] = [await start('worker'), await start('ingest')];
  try {
    const manifest = join(folder, 'manifest.json');
    const fleet = ['--devices', '5', '--fleet', folder];
    await tree.runTool('firmware-sim/main.js', ['manifest', ...fleet, '--out', manifest]);
    await tree.runTool('scripts/admin.js', ['fleet', manifest], { DATABASE_URL: database.url, REDIS_URL: redis.url });
    const output = await tree.runTool('firmware-sim/main.js', [
      'run',
      ...fleet,
      '--url',
      ingest.url,
      '--duration',
      '2',
      '--json',
    ]);
    const summary = z.object({ accepted: z.int().positive(), rejected: z.literal(0) });
    summary.parse(JSON.parse(output.split('\n').at(-1) ?? ''));
  } finally {
    await Promise.all([worker, ingest].map(({ running }) => running.stop(STOP_MS)));
    await rm(folder, { recursive: true });
  }
});
