import assert from 'node:assert/strict';
import { constants, readdir, readFile, readlink, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { connectAsync } from 'mqtt';
import { z } from 'zod';
import { createProgram } from '../../../cli/program.ts';
import { runCommandLine } from '../../../cli/run-command-line.ts';
import { openBackupStores } from '../../../runtime/backup-stores.ts';
import { VERSION } from '../../../platform/version.ts';
import { KEY_ROTATION_PATH } from '../../../contracts/protocol/http-signature.ts';
import { ENROLMENT_PATH } from '../../../contracts/protocol/possession.ts';
import { mqttUserName } from '../../../contracts/protocol/mqtt-login.ts';
import { mqttTopics } from '../../../contracts/protocol/mqtt-topics.ts';
import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../../contracts/services.ts';
import { sumMetric } from '../../../runtime/terminal/read-metrics.ts';
import { says } from '../../../testbed/browser/console-browser.ts';
import { Authenticator } from '../../support/authenticator.ts';
import { archiveOf, createScratchFolder } from '../../support/backups.ts';
import { runHere, runTelltale } from '../../support/command-line.ts';
import { ApiClient } from '../../support/compat/api-client.ts';
import { press, textOf, type } from '../../support/console-browser.ts';
import { openComposeProject, type ComposeProject } from '../../support/containers/compose-project.ts';
import { BUILT_IMAGE, loadTelltaleImage } from '../../support/containers/images.ts';
import { DEADLINE_MS } from '../../support/containers/networks.ts';
import { PublishedPorts } from '../../support/containers/published-ports.ts';
import { withExtraField, withField } from '../../support/edit-request.ts';
import { eventually } from '../../support/eventually.ts';
import { npmStart } from '../../support/npm-start.ts';
import { findProgram } from '../../support/other-programs.ts';
import { findPlatformPorts } from '../../support/platform-ports.ts';
import { encodeRequest, openConnection, RawConnection, type RawRequest } from '../../../testbed/protocol/raw-http.ts';
import { ENVELOPE_KINDS, partsOf } from '../../support/sealed-envelopes.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { atKm, packsOf, quakeAt, SPARSE_NETWORK } from '../../support/simulated-stations.ts';

const MIB = 1024 * 1024;
/** Most of it is packages, and the map of the world that the console brings. */
const LARGEST_TREE_BYTES = 90 * MIB;
const LARGEST_SITE_BYTES = 25 * MIB;
const LARGEST_DIST_BYTES = 5 * MIB;
/** Caddy issues certificates for this top-level domain itself, and never asks an ACME server. */
const DOMAIN = 'telltale.internal';
const ORIGIN = `https://${DOMAIN}`;
const PASSPHRASE = 'kept in another building';
const ADMIN = { email: 'ana@example.org', password: 'a long walk by the sea' };

const skip =
  (BUILT_IMAGE === undefined || ['docker-compose', 'caddy'].some((name) => findProgram(name) === undefined)) &&
  'needs root with Linux namespaces, Buildah, and Node, Caddy and Docker Compose from conda-forge: see tests/README.md';

const reportSchema = z.object({
  programs: z.array(z.string()),
  dist_bytes: z.int(),
  site_bytes: z.int(),
  total_bytes: z.int(),
});
const stations = SPARSE_NETWORK.map((station) => ({
  ...station,
  signer: new SignedDevice(station.device),
  apiKey: '',
}));
const opened: AsyncDisposable[] = [];
let project: ComposeProject;
let outside: PublishedPorts;

/** The alias of the manual. */
const telltale = (...args: string[]) =>
  project.run(
    'admin',
    ['node', 'dist/cli/main.js', ...args],
    [{ type: 'bind', source: resolve('deploy'), target: '/here/deploy', read_only: true }],
  );
const issueToken = async () => /^eyJ.+/m.exec(await telltale('token', '--dir', '/secrets/tokens'))?.[0] ?? '';
const query = (sql: string) => project.exec('postgres', ['psql', '-U', 'postgres', '-Atc', sql, 'telltale']);
const fetchAdmin = async (name: ServiceName, path: string) =>
  await fetch(`http://127.0.0.1:${await project.networks.forward(name, SERVICES[name].adminPort)}${path}`);
const readMetrics = async (name: ServiceName) => await (await fetchAdmin(name, '/metrics')).text();

async function readReport() {
  const log = await readFile(join(BUILT_IMAGE ?? '', 'build.log'), 'utf8');
  return reportSchema.parse(JSON.parse(/^\{"programs".*/m.exec(log)?.[0] ?? ''));
}

async function exchange(connection: RawConnection, request: RawRequest) {
  await connection.write(encodeRequest(withField(request, 'Host', DOMAIN)));
  return (await connection.read()) ?? assert.fail('the connection was closed');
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

describe('the image under Docker Compose', { skip }, () => {
  before(async () => {
    opened.unshift((project = await openComposeProject()));
    opened.unshift((outside = new PublishedPorts(project, DOMAIN)));
    await project.up();
  });
  after(async () => {
    for (const resource of opened) await resource[Symbol.asyncDispose]();
  });

  test('the image holds what production runs and nothing else, and is small', async (t) => {
    const { rootfs, workdir } = loadTelltaleImage();
    const folder = join(rootfs, workdir);
    const { total_bytes: total, dist_bytes: dist, site_bytes: site } = await readReport();
    t.diagnostic(`the tree has ${(total / MIB).toFixed(1)} MiB, ${dist} bytes of them our own code`);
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
      [],
    );
    assert.deepEqual((await readdir(folder)).sort(), ['LICENSE', 'deploy', 'dist', 'node_modules', 'package.json']);
    assert.deepEqual(await readdir(join(rootfs, 'usr/local/bin')), ['node']);
  });

  test('programs that no service starts find their imports too', async () => {
    const started = JSON.stringify(project.model.services);
    for (const program of (await readReport()).programs.filter((path) => !started.includes(path))) {
      assert.match(await project.run('admin', ['node', `dist/${program}`, '--help']), /Usage/i, program);
    }
  });

  test('the command line and the metrics show the version', async () => {
    assert.equal((await telltale('--version')).trim(), VERSION);
    assert.ok((await readMetrics('ingest')).includes(`telltale_build_info{version="${VERSION}"`));
  });

  test('doctor passes on a new installation, without a warning about its settings', async () => {
    await eventually(async () =>
      assert.match(await telltale('doctor'), /^ok +every service starts with these settings/),
    );
  });

  test('the demo profile registers a fleet whose readings are accepted and stored, and whose fridge can be opened', async () => {
    await project.start('demo');
    await eventually(async () => {
      assert.ok(sumMetric(await readMetrics('worker'), 'persist_rows_total') > 0, 'nothing is stored');
    }, DEADLINE_MS);
    // Nobody has signed in yet, so call the API's operation directly.
    const openDoor = `
      const { withRedis } = await import('./dist/cli/stores/with-stores.js');
      const { requireRedisUrl } = await import('./dist/cli/stores/find-stores.js');
      const { localOperator } = await import('./dist/cli/operator.js');
      const { openDemoFridgeDoor } = await import('./dist/control/system/demo/demo.js');
      console.log(await withRedis(await requireRedisUrl(), (redis) => openDemoFridgeDoor({ redis }, localOperator())));`;
    assert.match(await project.run('admin', ['node', '--input-type=module', '-e', openDoor]), /ok: true/);
    await eventually(
      async () => assert.match(await telltale('devices', 'show', 'demo-51-fridge'), /^door +true/m),
      DEADLINE_MS,
    );
    const fleet = project.container('demo').process;
    await project.stop('demo');
    z.object({ accepted: z.int().positive(), rejected: z.literal(0) }).parse(JSON.parse(fleet.result));
  });

  test('the admin container removes the demo', async () => {
    assert.match(await telltale('demo', 'remove', '--yes'), /62 /);
  });

  test('the first admin signs in with the printed link, gets the console, the manual and live alerts, and adds devices', async () => {
    const link = new URL(await telltale('accounts', 'link'));
    assert.equal(link.origin, `http://127.0.0.1:${SERVICES.api.port}`);
    for (const path of ['/', '/manual/index.html', '/manual/install.html']) {
      assert.match(await (await outside.fetch(new URL(path, link))).text(), /^<!doctype html>/, path);
    }
    for (const path of ['/downloads/Telltale.zip', '/downloads/telltale.py']) {
      assert.equal((await outside.fetch(new URL(path, link))).status, 200, path);
    }
    const headers: Record<string, string> = {};
    const call = async (path: string, body?: object, method = 'POST') => {
      const content = body && {
        body: JSON.stringify(body),
        headers: { ...headers, 'content-type': 'application/json' },
      };
      const response = await outside.fetch(new URL(path, link), { method, headers, ...content });
      const text = await response.text();
      assert.ok(response.ok, text);
      return JSON.parse(text || '{}') as Record<string, string>;
    };
    const session = await call('/v1/sessions', {
      method: 'link',
      client: 'script',
      code: link.hash.replace('#welcome=', ''),
    });
    headers['authorization'] = `Bearer ${session['access_token']}`;
    // Connections to a published port do not come from the container's loopback, so the admin needs a password.
    await call('/v1/me/password', { password: 'a long walk by the sea' }, 'PUT');
    assert.equal((await outside.fetch(new URL('/v1/devices', link), { headers })).status, 200);
    const { token = '' } = await call('/v1/sessions/alerts-token');
    using _subscriber = await outside.subscribe(`ws://${link.host}/ws/alerts`, token);
    for (const station of stations) {
      const { api_key: apiKey = '' } = await call('/v1/devices', {
        id: station.device,
        position: { type: 'Point', coordinates: [station.position.lon, station.position.lat] },
        public_key: Buffer.from(station.signer.key().publicKey).toString('base64url'),
      });
      station.apiKey = apiKey;
    }
  });

  test('HTTPS_DOMAIN adds TLS to the running installation, which keeps its ports and its data', async () => {
    await assert.rejects(project.published(443));
    await project.up({ HTTPS_DOMAIN: DOMAIN, BACKUP_PASSPHRASE: PASSPHRASE });
    await outside.trustLocalCa();
    const { signer, apiKey } = stations[0]!;
    await eventually(async () => {
      const { body, fields } = signer.request({ apiKey });
      const init = { method: 'POST', headers: Object.fromEntries(fields), body };
      assert.equal((await outside.fetch('http://127.0.0.1:8080/v1/telemetry', init)).status, 202);
    }, DEADLINE_MS);
    using plain = await openConnection(await project.published(80));
    const redirect = await exchange(plain, { method: 'GET', target: '/public', fields: [], body: Buffer.alloc(0) });
    assert.equal(redirect.headers.get('location'), `${ORIGIN}/public`);
  });

  test('over TLS on one name, an admin signs in, stations post an earthquake, and console, resident and program are warned', async () => {
    await telltale('rules', 'apply', '/here/deploy/rules/earthquake.json');
    await telltale('public-page', 'on');
    await using browser = await outside.openBrowser();
    const link = await telltale('accounts', 'link');
    assert.equal(new URL(link).origin, ORIGIN);
    const admin = await browser.open(link);
    await says(admin, 'admins must enable two-factor authentication');
    await press(admin, 'Add an authenticator');
    await admin.waitForSelector('svg.qr');
    await type(admin, 'Code', new Authenticator(await textOf(admin, '.form code')).code());
    await press(admin, 'Verify');
    await press(admin, 'Continue');
    await admin.waitForSelector('main.home');
    const resident = await browser.open('/public');
    // Push needs a service worker, which a browser accepts only from a secure origin.
    assert.equal(await resident.evaluate('navigator.serviceWorker.ready.then(() => isSecureContext)'), true);
    const token = await issueToken();
    using program = await outside.subscribe(`wss://${DOMAIN}/stream/ws/alerts`, token);

    await Promise.all([
      shakeUntil(() => program.alerts.some(({ rule, status }) => rule === 'earthquake' && status === 'Actual')),
      // The console's tab title starts with the number of active alerts.
      eventually(async () => assert.match(await admin.title(), /^\(\d+\) /), DEADLINE_MS),
    ]);
    await eventually(async () => assert.match(await textOf(resident, 'body'), /Earthquake near /), DEADLINE_MS);
    const feed = await outside.fetch(`${ORIGIN}/stream/v1/alerts/feed.atom`, {
      headers: { authorization: `Bearer ${token}` },
    });
    assert.match(await feed.text(), new RegExp(`${ORIGIN}/stream/v1/alerts/[^/]+/cap`));
  });

  test('the other routes of devices reach ingest, and the routes of monitoring stay private', async () => {
    assert.match(await (await outside.fetch(`${ORIGIN}/v1/time`)).text(), /server_time/);
    for (const path of [ENROLMENT_PATH, KEY_ROTATION_PATH]) {
      const [proxied, direct] = await Promise.all(
        [ORIGIN, 'http://127.0.0.1:8080'].map(async (origin) => (await outside.fetch(origin + path)).status),
      );
      assert.deepEqual([proxied, direct], [405, 405], path);
    }
    for (const path of ['/metrics', '/stream/metrics'])
      assert.doesNotMatch(await (await outside.fetch(ORIGIN + path)).text(), /process_cpu/);
  });

  test("the services see the client's address, and neither Caddy's nor a forged one", async () => {
    const client = project.networks.gatewayOf('caddy');
    using connection = new RawConnection(await outside.connectTls(443));
    const forged = withExtraField(new SignedDevice('unknown').request(), 'X-Forwarded-For', '192.0.2.1');
    assert.equal((await exchange(connection, forged)).status, 401);
    await eventually(async () => {
      assert.equal(
        await query(`SELECT DISTINCT host(address) FROM security_events WHERE kind = 'api-key-unknown'`),
        client,
      );
    }, DEADLINE_MS);
    assert.equal(await query(`SELECT address FROM sessions WHERE client = 'browser'`), client);
  });

  test('a device keeps its connection beyond 1,000 requests, and resumes its TLS 1.2 session on the next one', async () => {
    const first = await outside.connectTls(443, { maxVersion: 'TLSv1.2' });
    using connection = new RawConnection(first);
    const time = { method: 'GET', target: '/v1/time', fields: [], body: Buffer.alloc(0) };
    for (let count = 0; count < 1001; count += 1) assert.equal((await exchange(connection, time)).status, 200);
    const second = await outside.connectTls(443, { maxVersion: 'TLSv1.2', session: first.getSession() });
    assert.equal(second.isSessionReused(), true);
    second.destroy();
  });

  test('a device publishes over MQTT with TLS, and stays connected while the certificate is replaced', async () => {
    const { signer, apiKey } = stations[0]!;
    const login = { username: mqttUserName(signer.id), password: apiKey, reconnectPeriod: 0 };
    const options = { protocol: 'mqtts', ...(await outside.tlsOptions(8883)), ...login } as const;
    const client = await eventually(() => connectAsync(options), DEADLINE_MS);
    try {
      await assert.rejects(connectAsync({ ...options, password: 'wrong' }), /not authorized/i);
      const receipts: string[] = [];
      client.on('message', (_topic, payload) => void receipts.push(payload.toString()));
      await client.subscribeAsync(mqttTopics.receipts(signer.id), { qos: 1 });

      const readSerial = async () => {
        const socket = await outside.connectTls(8883);
        const { serialNumber } = socket.getPeerCertificate();
        socket.destroy();
        return serialNumber;
      };
      const old = await readSerial();
      await project.exec('caddy', ['rm', '-r', '/data/certificates']);
      assert.deepEqual(await project.stop('caddy'), { code: 0, signal: null });
      await project.start('caddy');
      await eventually(async () => assert.notEqual(await readSerial(), old), DEADLINE_MS);

      const sealed = ENVELOPE_KINDS.find(({ name }) => name === 'cose')?.seal(partsOf(signer));
      assert.ok(sealed?.kind === 'payload');
      await client.publishAsync(mqttTopics.telemetry(signer.id), Buffer.from(sealed.payload), { qos: 1 });
      await eventually(() => assert.match(receipts.join(), /"status":202/), DEADLINE_MS);
      assert.deepEqual(await project.stop('mqtt-tls'), { code: 0, signal: null });
    } finally {
      await client.endAsync(true);
    }
  });

  test('backups run without a profile, and write an archive that passes the check of restore', async () => {
    const findArchive = () =>
      eventually(() => project.exec('backup', ['sh', '-c', 'ls /backups/*.backup']), DEADLINE_MS);
    // The first archive is from the first start. The tests below restore one with today's devices.
    await project.exec('backup', ['rm', await findArchive()]);
    await project.stop('backup');
    await project.start('backup');
    const archive = await findArchive();
    await project.exec('backup', ['node', 'dist/cli/main.js', 'restore', archive, '--check']);
    await project.stop('backup');
  });

  for (const name of SERVICE_NAMES.toReversed()) {
    test(`${name} runs unprivileged, serves metrics, writes no file and stops cleanly`, async () => {
      // The container's first process is tini.
      const pid = Number(
        await readFile(`/proc/${project.container(name).pid}/task/${project.container(name).pid}/children`, 'utf8'),
      );
      assert.equal((await fetchAdmin(name, '/healthz')).status, 200);
      assert.match(await readMetrics(name), /process_cpu_seconds_total/);
      assert.deepEqual(await openForWriting(pid), []);
      const status = await readFile(`/proc/${pid}/status`, 'utf8');
      assert.match(status, new RegExp(`^Uid:\\s${SERVICES[name].user}\\s.*^CapBnd:\\s0+$.*^NoNewPrivs:\\s1$`, 'ms'));
      // The jobs service caches public recordings in /tmp, which is in memory.
      const file = name === 'jobs' ? '/file' : '/tmp/file';
      await assert.rejects(project.exec(name, ['touch', file]), /Read-only file system/);
      assert.deepEqual(await project.stop(name), { code: 0, signal: null });
    });
  }

  test('while ingest is down, a device gets 502, and Caddy logs it without the API key', async () => {
    const { signer, apiKey } = stations[0]!;
    using connection = new RawConnection(await eventually(() => outside.connectTls(443)));
    assert.equal((await exchange(connection, signer.request({ apiKey }))).status, 502);
    const readLog = () => project.container('caddy').process.lastLines(Infinity).join('\n');
    await eventually(() => assert.match(readLog(), /"status": ?502/));
    assert.ok(!readLog().includes(apiKey));
  });

  test("the manual's commands restore the archive on a new machine, where an old token works", async () => {
    const describeData = () => query('SELECT (SELECT array_agg(id ORDER BY id) FROM devices), count(*) FROM alerts');
    const [token, data] = [await issueToken(), await describeData()];
    await project.destroy('backups');

    await restoreAsInManual();
    assert.equal(await describeData(), data);
    using _subscriber = await outside.subscribe(`ws://127.0.0.1:${SERVICES.broadcaster.port}/ws/alerts`, token);
  });

  test('an installation of npm start moves in with its password, second factor, token and device key', async () => {
    await project.destroy();
    await using scratch = await createScratchFolder();
    const [station] = stations;
    const old = await backUpEmbedded(scratch.path, station!.signer);
    const mount = { type: 'bind', source: old.archive, target: '/archive', read_only: true } as const;
    const target = `/volumes/backups/${basename(old.archive)}`;
    await project.run('init', ['install', '-o', '10005', '-m', '600', '/archive', target], [mount]);
    await restoreAsInManual();

    const post = (url: string, body: object) =>
      outside.fetch(url, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    const sessions = `http://127.0.0.1:${SERVICES.api.port}/v1/sessions`;
    const half = await post(sessions, { method: 'password', ...ADMIN });
    const { challenge } = z.object({ challenge: z.string() }).parse(await half.json());
    const session = await post(sessions, { method: 'code', challenge, code: old.authenticator.nextCode() });
    assert.ok(session.ok, await session.text());
    using _subscriber = await outside.subscribe(`ws://127.0.0.1:${SERVICES.broadcaster.port}/ws/alerts`, old.token);
    // A restore refuses the nonces that the old installation might have accepted, which follow the device's clock.
    await eventually(async () => {
      const nonce = Math.floor(Date.now() / 1000) * 2 ** 20;
      const { body, fields } = station!.signer.request({ apiKey: old.apiKey, nonce });
      const init = { method: 'POST', headers: Object.fromEntries(fields), body };
      const response = await outside.fetch('http://127.0.0.1:8080/v1/telemetry', init);
      assert.equal(response.status, 202, await response.text());
    }, DEADLINE_MS);
  });
});

/** Sets up an installation of `npm start`, stops it, and backs it up. */
async function backUpEmbedded(folder: string, device: SignedDevice) {
  const ports = await findPlatformPorts();
  const settings = { ...ports, TELLTALE_DEV_DIR: join(folder, 'data'), TELLTALE_BACKUP_PASSPHRASE: PASSPHRASE };
  await using started = await npmStart(['--no-sim', '--small'], settings);
  const first = await new ApiClient(`http://127.0.0.1:${ports['TELLTALE_API_PORT']}`).signInByLink(started.output());
  await first.call('POST', '/accounts', { handle: 'ana', name: 'Ana', email: ADMIN.email, role: 'admin', zones: null });
  const { code } = await first.call('POST', '/accounts/ana/links');
  const admin = await first.signIn({ method: 'link', code });
  await admin.call('PUT', '/me/password', { password: ADMIN.password });
  const { secret } = await admin.call<{ secret: string }>('POST', '/me/second-factor');
  const authenticator = new Authenticator(secret);
  await admin.call('PUT', '/me/second-factor', { code: authenticator.code() });
  // A session's token for alerts lasts a minute, which is less than the move takes on a busy machine.
  const token = (await runTelltale(['token', '--ttl', '1h'], settings)).stdout.trim();
  const { api_key: apiKey } = await admin.call<{ api_key: string }>('POST', '/devices', {
    id: device.id,
    public_key: Buffer.from(device.key().publicKey).toString('base64url'),
  });
  await started.stop();
  const args = ['backup', join(folder, 'move'), '--json'];
  const archive = await archiveOf(runHere((io) => runCommandLine(args, io, createProgram(openBackupStores)), settings));
  return { archive, authenticator, token, apiKey };
}

/** Restores the only archive of the backup folder into empty volumes, and starts. */
async function restoreAsInManual(): Promise<void> {
  const archive = await project.run('backup', ['ls', '/backups']);
  const manual = (await readFile('docs/backup.md', 'utf8')).replaceAll('<archive>', archive);
  const commands = [...manual.matchAll(/^docker compose run --rm (\w+) (.+ restore .+)$/gm)];
  assert.equal(commands.length, 2);
  for (const [, name = '', command = ''] of commands) {
    for (const dependency of Object.keys(project.model.services[name]!.depends_on)) await project.start(dependency);
    await project.run(name, command.split(' '));
  }
  await project.up({ BACKUP_PASSPHRASE: PASSPHRASE });
}

/** Each station posts on one TLS connection: 20 s of quiet ground at once, then an M6.5 in real time. */
async function shakeUntil(isWarned: () => boolean): Promise<void> {
  const connections = await Promise.all(stations.map(async () => new RawConnection(await outside.connectTls(443))));
  const startUs = (Math.floor(Date.now() / 1000) - 20) * 1e6;
  const packs = packsOf({ stations, motions: [quakeAt(atKm(0, 0), 6.5, 20, startUs)], untilS: 40, startUs });
  try {
    await eventually(async () => {
      while (packs[0] !== undefined && packs[0].arrivedUs <= Date.now() * 1000) {
        const { device, readings } = packs[0];
        const { signer, apiKey, index } = stations.find((station) => station.device === device)!;
        const records = readings.map(({ metric, timeUs, value }) => ({
          n: metric,
          u: 'm/s2',
          t: timeUs / 1e6,
          v: value,
        }));
        const response = await exchange(connections[index]!, signer.request({ apiKey, body: JSON.stringify(records) }));
        assert.equal(response.status, 202, response.body);
        packs.shift();
      }
      assert.ok(isWarned(), 'no warning has arrived');
    }, DEADLINE_MS);
  } finally {
    for (const connection of connections) connection[Symbol.dispose]();
  }
}
