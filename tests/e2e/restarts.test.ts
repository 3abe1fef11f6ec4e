/** What `telltale start` does when one of its processes dies. The tests share one installation, and build on each other. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import type { HealthResponse } from '../../contracts/api/health.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import type { AcknowledgedReading } from '../../runtime/audit/ledger.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { findMosquitto } from '../../runtime/servers/start-mosquitto.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { signalAll } from '../../testbed/stack/child.ts';
import { openDatabase } from '../../testbed/stack/clients.ts';
import { createSignInLink } from '../../testbed/stack/local-run.ts';
import { findDescendants } from '../../testbed/stack/process-tree.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { eventually } from '../support/eventually.ts';
import { HookReceiver, jsonOf } from '../support/hook-receiver.ts';
import { LiveFleet } from '../support/live-fleet.ts';
import { npmStart } from '../support/npm-start.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram } from '../support/process.ts';
import { sweep } from '../support/sweeps.ts';

const WITHIN_MS = 120_000;
/** Each sends three messages a second. */
const DEVICES = sweep({ sample: 4, whole: 20 });
/** The command line of each process, by the name that people read. */
const PARTS = {
  'the ingest service': /services\/ingest\/main/,
  'the worker': /services\/worker\/main/,
  'the broadcaster': /services\/broadcaster\/main/,
  'the API': /services\/api\/main/,
  'the jobs service': /services\/jobs\/main/,
  'the notifier': /services\/notifier\/main/,
  Redis: /redis-server/,
  'the embedded database': /pglite-server/,
  'the gateway': /services\/gateway\/main/,
  ...(findMosquitto() !== undefined && { 'the MQTT broker': /mosquitto\.conf/ }),
};

const phone = new HookReceiver();
const sentThroughGateway: AcknowledgedReading[] = [];
let folder: string;
let settings: Record<string, string>;
let start: Awaited<ReturnType<typeof npmStart>>;
let admin: ApiClient;

function findProcesses(command: RegExp): number[] {
  const commandOf = (pid: number): string => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
    } catch {
      return '';
    }
  };
  return findDescendants(start.running.pid).filter((pid) => command.test(commandOf(pid)));
}

/** The title and text of each message on the phone that matches. */
const messages = (pattern: RegExp): string[] =>
  phone.posts
    .map((post) => jsonOf(post))
    .map(({ title, message }) => `${String(title)}\n${String(message)}`)
    .filter((text) => pattern.test(text));

/** Sends as a sensor does, until the gateway has taken the values. */
async function sendThroughGateway(values: Record<string, number>): Promise<void> {
  const secret = readFileSync(join(folder, 'gateway-secret'), 'utf8');
  const url = `http://127.0.0.1:${settings['TELLTALE_DEV_GATEWAY_PORT']}/sensors/cellar`;
  const time = Date.now();
  const request = {
    method: 'POST',
    headers: { authorization: `Bearer ${secret}` },
    body: JSON.stringify({ ...values, time }),
  };
  await eventually(async () => assert.equal((await fetch(url, request)).status, 202), WITHIN_MS);
  for (const [metric, value] of Object.entries(values))
    sentThroughGateway.push({ device: 'cellar', metric, timeUs: time * 1000, value });
}

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-restarts-'));
  await phone.start();
  settings = {
    ...(await findPlatformPorts()),
    TELLTALE_DEV_DIR: folder,
    TELLTALE_DEV_GATEWAY_PORT: String(await findFreePort()),
    TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1',
  };
  start = await npmStart(['--no-sim', '--gateway'], settings);
  admin = await new ApiClient(`http://127.0.0.1:${settings['TELLTALE_API_PORT']}`).signInByLink(start.link);
  const channel = { id: 'phone', name: 'Phone', kind: 'webhook', preset: 'ntfy', url: `${phone.url}/topic` };
  await admin.call('POST', '/channels', { ...channel, health_notices: true });
  await admin.call('POST', '/routes', { id: 'all', name: 'All', channels: ['phone'] });
});
after(async () => {
  await start[Symbol.asyncDispose]();
  await phone[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

test('killing each process in turn loses no reading, alerts resume, and the phone is told of each once', async (context) => {
  const info = (await loadLocalRuntimeInfo(folder)) ?? assert.fail('no run file');
  const register = async (write: (registry: Registry) => Promise<string>): Promise<void> => {
    await using database = openDatabase(info.database_url);
    await waitForProjection(info.redis_url, await write(new Registry(database)));
  };
  const stores = { databaseUrl: info.database_url };
  await using fleet = await LiveFleet.open({ folder, ingestUrl: info.ingest_url, register, stores }, DEVICES);
  // Each kill has a value of its own, so that its alert is a new message.
  const metrics = Object.keys(PARTS).map((_, index) => `level_${String.fromCharCode(97 + index)}`);
  await sendThroughGateway(Object.fromEntries(metrics.map((metric) => [metric, 1])));
  await eventually(() => admin.call('POST', '/gateways/local/adoptions', { sensor: 'cellar' }));
  await eventually(async () => assert.match(JSON.stringify(await admin.call('GET', '/readings/latest')), /level_a/));
  for (const metric of metrics) await admin.call('PUT', '/limits', { metric, above: 8, duration_s: 0 });

  fleet.measure();
  for (const [index, [name, command]] of Object.entries(PARTS).entries()) {
    await fleet.accepts(3 * DEVICES);
    const [pid = assert.fail(`${name} does not run`)] = findProcesses(command);
    const killedMs = performance.now();
    signalAll([pid], 'SIGKILL');
    await eventually(() => assert.equal(findProcesses(command).filter((other) => other !== pid).length, 1), WITHIN_MS);
    await sendThroughGateway({ [metrics[index]!]: 1000 + index });
    await eventually(() => assert.equal(messages(new RegExp(`1,?00${index}\\b`)).length, 1, name), WITHIN_MS);
    context.diagnostic(
      `${name}: an alert reached the phone ${Math.round(performance.now() - killedMs)} ms after the kill`,
    );
  }
  await fleet.rest();

  const notices = () => messages(/^Telltale/).flatMap((text) => text.split('\n').slice(1).filter(Boolean));
  const expected = Object.keys(PARTS).map((name) => `${name} was restarted`.toLowerCase());
  await eventually(() => {
    assert.deepEqual(
      notices()
        .map((line) => line.split('.')[0]!.toLowerCase())
        .sort(),
      expected.sort(),
    );
  }, WITHIN_MS);
  const { findings } = await admin.call<HealthResponse>('GET', '/health');
  const shown = findings.filter(({ code, level }) => code === 'part-restarted' && level === 'warning');
  assert.deepEqual(shown.map(({ title }) => title.toLowerCase()).sort(), expected);
  assert.equal(messages(/1,?00\d\b/).length, metrics.length, 'an alert was sent twice');
  await fleet.assertStoredOnce(sentThroughGateway);
});

test('a part that keeps failing ends the platform, and the phone is told without that part', async () => {
  await eventually(() => {
    signalAll(findProcesses(PARTS.Redis), 'SIGKILL');
    assert.ok(start.running.hasExited, 'it goes on');
  }, WITHIN_MS);
  // A service manager restarts Telltale only if it exits.
  assert.equal((await start.running.exited).code, 1);
  assert.match(start.output(), /Redis has failed 8 times in a row, so Telltale stops[^]*Admins have been told/);
  assert.equal(messages(/^Telltale has stopped, because Redis fails\n.*logs\/redis\.log/).length, 1);
});

test('the next start says that Telltale works again, logs no sign-in link, and with --small restarts the shared process', async () => {
  start = await npmStart(['--no-sim', '--small'], settings);
  assert.doesNotMatch(start.output(), /#welcome=/);
  admin = await new ApiClient(start.link).signInByLink(await createSignInLink(folder));
  signalAll(findProcesses(/shared-main/), 'SIGKILL');
  await eventually(() => assert.equal(messages(/shared process of the services was restarted/).length, 1), WITHIN_MS);
  await admin.call('GET', '/health');
  await eventually(() => assert.equal(messages(/^Telltale is working again/).length, 1), WITHIN_MS);
  await eventually(() => assert.ok(!existsSync(join(folder, 'stop-notice.json')), 'the all-clear would be repeated'));
  await start.stop();
});

test('a start that fails unattended tells the phone too, but not at every attempt', async () => {
  const tryStart = async (): Promise<string> => {
    await using program = await startProgram('scripts/start.js', ['--no-sim'], settings);
    assert.equal((await program.running.exited).code, 1);
    return program.running.lastLines(Infinity).join('\n');
  };
  {
    await using _rival = createServer().listen(Number(settings['TELLTALE_API_PORT']), '127.0.0.1');
    assert.match(await tryStart(), /Admins have been told/);
    assert.match(await tryStart(), /Admins have already been told/);
    assert.equal(messages(/^Telltale cannot start\n.*TELLTALE_API_PORT/).length, 1);
  }
  await rm(join(folder, 'stop-notice.json'));
  await writeFile(join(folder, 'pglite/global/pg_control'), 'damaged');
  assert.match(await tryStart(), /The embedded database cannot be opened[^]*Admins have been told/);
  assert.equal(messages(/^Telltale has stopped, because the embedded database fails/).length, 1);
});
