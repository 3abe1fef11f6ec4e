import assert from 'node:assert/strict';
import { constants, readdir, readFile, readlink, stat } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { z } from 'zod';
import { VERSION } from '../../../platform/version.ts';
import { ALERT_STREAM_SUBPROTOCOL } from '../../../contracts/alerts/alert-stream.ts';
import { SERVICE_NAMES, SERVICES } from '../../../contracts/services.ts';
import { sumMetric } from '../../../runtime/terminal/read-metrics.ts';
import { ALL, openSubscriber } from '../../support/alert-subscriber.ts';
import { loadComposeFile } from '../../support/compose-file.ts';
import { openComposeProject, type ComposeProject } from '../../support/compose-project.ts';
import { buildImage, type DockerImage } from '../../support/docker-image.ts';
import { eventually } from '../../support/eventually.ts';

const MIB = 1024 * 1024;
/** Most of it is packages, 7 MiB of them the binding of uWebSockets.js, and the map of the world that the console brings. */
const LARGEST_TREE_BYTES = 90 * MIB;
const LARGEST_SITE_BYTES = 25 * MIB;
const LARGEST_DIST_BYTES = 5 * MIB;
const DEADLINE_MS = 60_000;

const reportSchema = z.object({
  programs: z.array(z.string()),
  dist_bytes: z.int(),
  site_bytes: z.int(),
  total_bytes: z.int(),
});
const compose = loadComposeFile();
const opened: AsyncDisposable[] = [];
let image: DockerImage;
let project: ComposeProject;

before(async () => {
  opened.unshift((image = await buildImage()));
  opened.unshift((project = await openComposeProject(compose, image)));
  for (const [name, service] of Object.entries(compose.services)) {
    if (service.image.startsWith('telltale:') && service.profiles.length === 0) await project.up(name);
  }
});
after(async () => {
  for (const resource of opened) await resource[Symbol.asyncDispose]();
});

const readReport = () => reportSchema.parse(JSON.parse(image.output));
const urlOf = (port: number): string => `http://127.0.0.1:${project.host.port(port)}`;
const telltale = (...args: string[]) => project.run('admin', ['node', 'dist/cli/main.js', ...args]);
const readMetrics = async (port: number) => await (await fetch(`${urlOf(port)}/metrics`)).text();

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

test('the image holds what production runs and nothing else, and is small', async (t) => {
  const folder = image.workdir;
  const { total_bytes: total, dist_bytes: dist, site_bytes: site } = readReport();
  t.diagnostic(`the tree has ${(total / MIB).toFixed(1)} MiB, ${(dist / MIB).toFixed(1)} MiB of them our own code`);
  assert.ok(total < LARGEST_TREE_BYTES, `the tree has ${total} bytes`);
  assert.ok(dist < LARGEST_DIST_BYTES, `our own code has ${dist} bytes`);
  assert.ok(site < LARGEST_SITE_BYTES, `the console has ${site} bytes`);

  const files = await readdir(folder, { recursive: true });
  assert.deepEqual(
    files.filter((file) =>
      /\.([cm]?ts|map)$|^dist\/tests|\/runtime\/stack|@electric-sql|node_modules\/(typescript|oxlint)$/.test(file),
    ),
    [],
  );
  assert.deepEqual(
    files.filter((file) => file.includes('uWebSockets.js/uws_')),
    [`node_modules/uWebSockets.js/uws_linux_${process.arch}_${process.versions.modules}.node`],
  );
  assert.deepEqual((await readdir(folder)).sort(), ['LICENSE', 'deploy', 'dist', 'node_modules', 'package.json']);
});

test('programs that no service starts find their imports too', async () => {
  const started = JSON.stringify(compose.services);
  for (const program of readReport().programs.filter((path) => !started.includes(path))) {
    assert.match(await project.run('admin', ['node', `dist/${program}`, '--help']), /Usage/i, program);
  }
});

test('the command line and the metrics show the version', async () => {
  assert.equal((await telltale('--version')).trim(), VERSION);
  assert.ok((await readMetrics(9101)).includes(`telltale_build_info{version="${VERSION}"`));
});

test('doctor passes on a new installation, without a warning about its settings', async () => {
  assert.match(await telltale('doctor'), /^ok +every service starts with these settings/);
});

test('the first admin signs in with the printed link, and gets the console, the manual and live alerts', async () => {
  const link = new URL(await telltale('accounts', 'link'));
  assert.equal(link.origin, urlOf(SERVICES.api.port));
  for (const path of ['/', '/manual/index.html', '/manual/install.html']) {
    assert.match(await (await fetch(new URL(path, link))).text(), /^<!doctype html>/, path);
  }
  const post = async (path: string, init: RequestInit) =>
    (await (await fetch(new URL(path, link), { method: 'POST', ...init })).json()) as Record<string, string>;
  const { access_token: access = '' } = await post('/v1/sessions', {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ method: 'link', client: 'script', code: link.hash.replace('#welcome=', '') }),
  });
  const headers = { authorization: `Bearer ${access}` };
  assert.equal((await fetch(new URL('/v1/devices', link), { headers })).status, 200);
  const { token = '' } = await post('/v1/sessions/alerts-token', { headers });
  using subscriber = await openSubscriber(`ws://${link.host}/ws/alerts`, [ALERT_STREAM_SUBPROTOCOL, `bearer.${token}`]);
  subscriber.say({ type: 'subscribe', filters: ALL });
  await subscriber.told('live');
});

test('the demo profile registers a fleet whose readings are accepted and stored', async () => {
  await project.up('demo');
  await eventually(async () => {
    assert.ok(sumMetric(await readMetrics(SERVICES.worker.adminPort), 'persist_rows_total') > 0, 'nothing is stored');
  }, DEADLINE_MS);
  const fleet = project.running.get('demo') ?? assert.fail();
  await fleet.stop(DEADLINE_MS);
  z.object({ accepted: z.int().positive(), rejected: z.literal(0) }).parse(JSON.parse(fleet.result));
});

test('the admin container removes the demo', async () => {
  assert.match(await telltale('demo', 'remove', '--yes'), /50 /);
});

for (const name of SERVICE_NAMES.toReversed()) {
  test(`${name} runs unprivileged, serves metrics, writes no file and stops cleanly`, async () => {
    const running = project.running.get(name) ?? assert.fail();
    const { adminPort, user } = SERVICES[name];
    assert.equal((await fetch(`${urlOf(adminPort)}/healthz`)).status, 200);
    assert.match(await readMetrics(adminPort), /process_cpu_seconds_total/);
    assert.deepEqual(await openForWriting(running.pid), []);
    assert.equal((await stat(`/proc/${running.pid}`)).uid, process.getuid?.() === 0 ? user : process.getuid?.());
    assert.deepEqual(await running.stop(DEADLINE_MS), { code: 0, signal: null });
  });
}
