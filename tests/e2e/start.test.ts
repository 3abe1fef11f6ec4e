/** `npm start` as a newcomer meets it. The tests share one run with its demo, and build on each other. */
import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { z } from 'zod';
import { readDemoSimulatorStatus, stopDemoFleet } from '../../control/system/demo/demo.ts';
import { followReadme } from '../../generate/docs/first-alert.ts';
import { loadLocalRuntimeInfo, type LocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { isPortFree } from '../../runtime/process/free-port.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { withRedis } from '../../testbed/stack/clients.ts';
import { waitForSignInLink } from '../../testbed/stack/local-run.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { runTelltale } from '../support/command-line.ts';
import { readTransitions } from '../support/detecting.ts';
import { assertFinds, diagnose } from '../support/doctor.ts';
import { endWithTests } from '../support/end-with-tests.ts';
import { eventually } from '../support/eventually.ts';
import { findPlatformPorts, PLATFORM_PORTS } from '../support/platform-ports.ts';
import { NO_DISK_CHECK, startProgram, type ServiceSettings } from '../support/process.ts';
import { untilAcknowledged, untilAssociated } from '../support/worker-progress.ts';

/** The combined rate of the demo's 50 accelerometers. */
const READINGS_PER_S = 50 * 30;
const DEADLINE_MS = 120_000;
/** As Notepad saves it. */
const SETTINGS_FILE = '\uFEFFTELLTALE_WORKER_KEEP_POSITIONS_DAYS=7\r\nTELLTALE_WORKER_KEEP_READINGS_DAYS=9\r\n';
const summarySchema = z.strictObject({
  accepted: z.int(),
  stored: z.int(),
  duplicates: z.int(),
  rejected: z.int(),
  alerts: z.int(),
  delivered: z.int(),
  lost: z.int(),
  console: z.url(),
  console_ready_s: z.number(),
});

const folder = await mkdtemp(join(tmpdir(), 'telltale-start-'));
const settingsPath = join(folder, 'settings.env');
const ports = await findPlatformPorts();
const secondTerminal = { TELLTALE_DEV_DIR: folder };
const firstTerminal = {
  ...secondTerminal,
  ...ports,
  TELLTALE_WORKER_KEEP_READINGS_DAYS: '2',
  TELLTALE_API_PUBLIC_URL: 'https://telltale.test',
};
let npm: RunningProcess;
let link: string;
let readyMessage: string;
let run: LocalRuntimeInfo;

before(async () => {
  await writeFile(settingsPath, SETTINGS_FILE);
  const args = ['start', '--silent', '--', '--json'];
  const env = { ...withoutTelltaleSettings(process.env), ...NO_DISK_CHECK, ...firstTerminal };
  npm = await startProcess({ name: 'npm start', command: 'npm', args, env });
  endWithTests(npm);
  link = await waitForSignInLink(npm);
  readyMessage = npm.lastLines(Infinity).join('\n');
  run = (await loadLocalRuntimeInfo(folder)) ?? assert.fail('no run file');
});
after(async () => {
  await npm.stop(DEADLINE_MS);
  await rm(folder, { recursive: true });
});

/** What a command says that refuses to start. */
async function refusal(settings: ServiceSettings): Promise<string> {
  await using second = await startProgram('scripts/start.js', [], settings);
  assert.deepEqual(await second.running.exited, { code: 1, signal: null });
  const lines = second.running.lastLines();
  assertNoStack('start', lines);
  return lines.join('\n');
}

// This comes first, because the demo takes most of a core for as long as it sends.
test("the demo's earthquake raises an alert, and its sensors stop on request", async () => {
  await withRedis(run.redis_url, async (redis) => {
    await eventually(async () => {
      const rules = (await readTransitions(redis)).map(({ transition }) => transition.rule);
      assert.ok(rules.includes('demo-earthquake'), 'the demo has no earthquake');
    }, DEADLINE_MS);
    await stopDemoFleet({ redis });
    await eventually(async () => assert.equal(await readDemoSimulatorStatus({ redis }), undefined), DEADLINE_MS);
    await untilAssociated(redis);
    await untilAcknowledged(redis);
  });
});

test('commands in a second terminal describe the running installation', async () => {
  assert.match(link, /^https:\/\/telltale\.test\/#welcome=/);
  assert.match(
    (await runTelltale(['accounts', 'link'], secondTerminal)).stdout,
    /^https:\/\/telltale\.test\/#welcome=/,
  );
  const { stdout: retention } = await runTelltale(['retention'], secondTerminal);
  assert.match(retention, /^readings +2 days/m);
  assert.match(retention, /^device_positions +7 days/m);

  for (const env of [secondTerminal, firstTerminal]) {
    const { ok, checks } = await diagnose(env);
    assert.ok(ok, JSON.stringify(checks));
    const found = (name: string) => checks.flatMap((each) => (each.check === name ? each.found : [])).join('\n');
    assert.equal(found('settings'), 'the running services accepted their settings');
    assert.match(found('health'), /^setup step: no notification channel yet/m);
    assert.match(found('exposure'), /clients without a token get only /);
    assert.doesNotMatch(found('exposure'), /get every alert/);
  }

  await appendFile(settingsPath, 'TELLTALE_WORKER_KEEP_HOUR_DAYS=1\r\nTELLTALE_BROADCASTER_PUBLIC=true\r\n');
  const edited = await diagnose(secondTerminal);
  await writeFile(settingsPath, SETTINGS_FILE);
  assertFinds(edited, 'settings', 'warning', { found: /settings\.env has changed/, fix: /restart/ });
  assertFinds(edited, 'settings', 'problem', { found: /KEEP_HOUR_DAYS/, fix: /did you mean/ });
  assert.doesNotMatch(JSON.stringify(edited), /get every alert/);
});

test('whoever follows the README alone has a device whose reading raises an alert, as docs/first-alert.md shows', async () => {
  const page = await followReadme(await readFile('README.md', 'utf8'), { ...secondTerminal, ...ports }, readyMessage);
  assert.match(page, /raised {2}Severe \(Actual\) {2}Temperature too high: .* {2}temperature 45 Cel, limit 30 Cel/);
  assert.equal(page, await readFile('docs/first-alert.md', 'utf8'), '"npm run docs:transcript" writes it');
});

test('a second start is refused, on the same ports or in the same folder', async () => {
  const port = ports['TELLTALE_INGEST_PORT'];
  assert.match(await refusal(firstTerminal), new RegExp(`^Port ${port} \\(TELLTALE_INGEST_PORT\\) is in use`));
  const elsewhere = { ...secondTerminal, ...(await findPlatformPorts()) };
  assert.match(await refusal(elsewhere), new RegExp(`^Another Telltale \\(process ${run.pid}\\) uses ${folder}`));
});

test('one command runs the whole platform, stores what it acknowledged, raises alerts and leaves nothing behind', async () => {
  const { code } = await npm.stop(DEADLINE_MS, 'SIGINT');
  const lines = npm.lastLines(Infinity);
  assert.equal(code, 0, lines.join('\n'));
  assertNoStack('start', lines);
  const summary = summarySchema.parse(JSON.parse(npm.result));
  const { accepted, stored, alerts, delivered, console: _link, console_ready_s: consoleReadyS, ...nothing } = summary;
  assert.ok(consoleReadyS > 0 && consoleReadyS * 1000 < DEADLINE_MS, `the console was ready after ${consoleReadyS} s`);
  assert.deepEqual(nothing, { duplicates: 0, rejected: 0, lost: 0 });
  assert.equal(stored, accepted);
  assert.ok(accepted >= READINGS_PER_S, `${accepted} readings`);
  assert.ok(alerts > 0 && delivered >= alerts, `${alerts} alerts, ${delivered} delivered`);
  for (const name of PLATFORM_PORTS) assert.ok(await isPortFree('127.0.0.1', Number(ports[name])), `${name} is in use`);
});

test('after the stop, doctor accepts the settings in the file', async () => {
  await writeFile(settingsPath, 'TELLTALE_BROADCASTER_PUBLIC=false\nTELLTALE_API_PUBLIC_URL=https://telltale.test\n');
  const { checks } = await diagnose({ ...secondTerminal, ...ports });
  assert.deepEqual(
    checks.filter(({ check, level }) => check === 'settings' && level !== 'ok'),
    [],
  );
});
