import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, before, test } from 'node:test';
import { connectAsync } from 'mqtt';
import { z } from 'zod';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { newApiTokenSchema } from '../../contracts/operations/tokens.ts';
import { createLocalOperator } from '../../control/actor.ts';
import { adoptSensor } from '../../control/fleet/gateways/adopt-sensor.ts';
import { revokeGateway } from '../../control/fleet/gateways/change-gateways.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { parseInput } from '../../control/outcome.ts';
import { addToken } from '../../control/identity/tokens/change-tokens.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { chooseGateway } from '../../runtime/gateway/choose-gateway.ts';
import { findFreePort, isPortFree } from '../../runtime/process/free-port.ts';
import { loadOrCreateSecret } from '../../runtime/settings/secrets.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { compileApiProgram } from '../support/api-program.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { eventually } from '../support/eventually.ts';
import { findPlatformPorts } from '../support/platform-ports.ts';
import { startProgram, type ServiceSettings, type TestProcess } from '../support/process.ts';
import { send } from '../../testbed/protocol/raw-http.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { findShellExamples, runShellExamples } from '../support/shell-examples.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';
import { openWorkerStores, type WorkerStores } from '../support/worker-stores.ts';

const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 20_000;
const summarySchema = z.looseObject({ packs_accepted: z.int().positive(), packs_sent: z.int() });

let folder: string;
let stores: WorkerStores;
let settings: ServiceSettings;
/** `npm start -- --no-sim --gateway` on a database and a Redis of somebody's own. */
let start: TestProcess;
before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-own-stores-'));
  stores = await openWorkerStores();
  settings = {
    ...(await findPlatformPorts()),
    TELLTALE_DEV_DIR: folder,
    TELLTALE_DEV_GATEWAY_PORT: String(await findFreePort()),
    DATABASE_URL: stores.databaseUrl,
    REDIS_URL: stores.server.url,
  };
  start = await startProgram('scripts/start.js', ['--no-sim', '--gateway'], settings);
  await eventually(() => assert.match(lines(), /Telltale is ready/), READY_DEADLINE_MS);
});
after(async () => {
  await start[Symbol.asyncDispose]();
  await stores[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

const lines = (): string => start.running.lastLines(Infinity).join('\n');
const portOf = (variable: string): number => Number(settings[variable]);

test('it runs a broker: devices that register while it runs publish with their logins, and nobody without', async () => {
  const url = `mqtt://127.0.0.1:${portOf('TELLTALE_DEV_MQTT_PORT')}`;
  assert.match(lines(), new RegExp(`MQTT {7}${url}\n`));
  await assert.rejects(connectAsync(url, { reconnectPeriod: 0 }, false));
  const args = ['--devices', '3', '--duration', '4', '--transport', 'mqtt', '--encoding', 'jws', '--json'];
  await using sim = await startProgram('scripts/sim.js', args, settings);
  const { code } = await sim.running.exited;
  assert.equal(code, 0, sim.running.lastLines(Infinity).join('\n'));
  const { packs_accepted: accepted, packs_sent: sent } = summarySchema.parse(JSON.parse(sim.running.result));
  assert.equal(accepted, sent);
});

/** Creates an account and returns an API token with all of its permissions. */
async function createToken(handle: string, role: 'operator' | 'admin'): Promise<string> {
  const accounts = { database: stores.database, keyRing: KeyRing.parse(await loadOrCreateSecret(folder, 'key-ring')) };
  const actor = createLocalOperator('test', 'localhost');
  const account = { handle, email: `${handle}@example.org`, role, zones: null } as const;
  valueOf(await addAccount(accounts, actor, account));
  const input = parseInput(newApiTokenSchema, {
    name: 'example',
    account: handle,
    scopes: [role === 'admin' ? 'administer' : 'operate'],
  });
  return valueOf(await addToken(stores, actor, valueOf(input))).secret;
}

test('a client made from the API’s own document adds a device, hears of its alert and works on it', async () => {
  const scope = { metrics: ['pga'] };
  const felt = thresholdRule({ id: 'felt', scope, headline: 'Felt', limit: 0.1, clear_limit: 0.05, status: 'Actual' });
  await waitForProjection(stores.server.url, await new Registry(stores.database).applyRules([felt]));
  const url = `http://127.0.0.1:${portOf('TELLTALE_API_PORT')}`;
  const program = await compileApiProgram('api-client.ts', url, join(folder, 'program'));
  const device = new SignedDevice('dev-1');
  const env = {
    ...process.env,
    TELLTALE_URL: url,
    TELLTALE_TOKEN: await createToken('ana', 'operator'),
    DEVICE: device.id,
    PUBLIC_KEY: Buffer.from(device.key().publicKey).toString('base64url'),
  };
  const running = spawn(process.execPath, [program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const printed = createInterface(running.stdout)[Symbol.asyncIterator]();
    const next = async (): Promise<Record<string, string>> => {
      const line = await printed.next();
      return JSON.parse(String(line.value)) as Record<string, string>;
    };
    const { api_key: apiKey } = await next();
    assert.ok(apiKey);
    const { status, body } = await send(portOf('TELLTALE_INGEST_PORT'), device.request({ apiKey }));
    assert.equal(status, 202, body);
    const { headline, cause, by = '' } = await next();
    assert.deepEqual([headline, cause], ['Felt', 'A test']);
    assert.match(by, /^token:/);
  } finally {
    running.kill();
  }
});

/** The command that the first start printed, which senders keep using. */
let curlLine = '';

async function runCurlLine(): Promise<void> {
  const { code, errors } = await runShellExamples([{ commands: `${curlLine} --fail --noproxy '*'` }], {});
  assert.equal(code, 0, errors);
}

async function untilStored(temperatures: readonly number[]): Promise<void> {
  await eventually(async () => {
    const { rows } = await stores.database.query(`SELECT value FROM all_readings WHERE device_id = 'my-sensor'`);
    assert.deepEqual(
      rows,
      temperatures.map((value) => ({ value })),
    );
  });
}

test('the printed curl line reaches the local gateway, whose sensor can be adopted', async () => {
  curlLine = /curl .*/.exec(lines())?.[0] ?? assert.fail(lines());
  assert.ok(lines().includes(`http://127.0.0.1:${portOf('TELLTALE_API_PORT')}/gateways/local\n`));
  assert.ok(!lines().includes(await loadOrCreateSecret(folder, 'gateway-secret')), 'the secret is in the log');
  assert.ok(await isPortFree('127.0.0.2', portOf('TELLTALE_DEV_GATEWAY_PORT')), 'it listens on all addresses');
  await runCurlLine();
  await eventually(async () => valueOf(await adoptSensor(stores, ADMIN, 'local', { sensor: 'my-sensor' })));
  await untilStored([21.5]);
});

test('Ctrl-C ends everything in order', async () => {
  const { code } = await start.running.stop(STOP_DEADLINE_MS, 'SIGINT');
  assert.equal(code, 0, lines());
  assertNoStack('start', start.running.lastLines(Infinity));
  assert.ok(await isPortFree('127.0.0.1', portOf('TELLTALE_DEV_MQTT_PORT')), 'the broker is still there');
});

test('the key ring is rotated by the commands in the manual', async () => {
  const [addKey, rotate, ...others] = findShellExamples(await readFile('docs/people.md', 'utf8'));
  assert.ok(addKey !== undefined && rotate !== undefined && others.length === 0);
  const token = await createToken('ben', 'admin');
  const added = await runShellExamples([addKey], settings);
  assert.equal(added.code, 0, added.errors);
  const { newest } = KeyRing.parse(await loadOrCreateSecret(folder, 'key-ring'));
  assert.notEqual(newest, 'first');

  await start[Symbol.asyncDispose]();
  start = await startProgram('scripts/start.js', ['--no-sim', '--gateway'], settings);
  await eventually(() => assert.match(lines(), /Telltale is ready/), READY_DEADLINE_MS);
  // Before 2.0.23, Mosquitto crashes if it reloads its logins before restored sessions have resumed.
  const brokerLog = await readFile(join(folder, 'logs/mosquitto.log'), 'utf8');
  assert.doesNotMatch(brokerLog.slice(brokerLog.lastIndexOf(' starting')), /Reloading/);
  const commands = `telltale() { node dist/cli/main.js "$@"; }\n${rotate.commands}`;
  const rotated = await runShellExamples([{ ...rotate, commands }], settings);
  assert.equal(rotated.code, 0, rotated.errors);

  const { rows } = await stores.database.query(
    `SELECT split_part(email_sealed, '.', 1) AS key FROM accounts WHERE handle = 'ben'`,
  );
  assert.deepEqual(rows, [{ key: newest }]);
  const url = `http://127.0.0.1:${portOf('TELLTALE_API_PORT')}/v1/accounts/ben`;
  assert.match(await (await fetch(url, { headers: { authorization: `Bearer ${token}` } })).text(), /ben@example\.org/);
});

test('the next start has the same gateway, which is restarted after a crash', async () => {
  const { pid } = start.running;
  const children = (await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8')).trim().split(' ');
  for (const child of children) {
    const command = await readFile(`/proc/${child}/cmdline`, 'utf8');
    if (command.includes('services/gateway/main.js')) process.kill(Number(child), 'SIGKILL');
  }
  await eventually(() => assert.match(lines(), /The gateway exited unexpectedly/));
  await eventually(runCurlLine);
  await untilStored([21.5, 21.5]);
});

test('a revoked gateway does not stop the platform, and is replaced by a new one', async () => {
  valueOf(await revokeGateway(stores, ADMIN, 'local'));
  await eventually(() => assert.match(lines(), /Telltale runs on without the gateway/));
  const { id, replaced } = await chooseGateway(stores, join(folder, 'gateway'));
  assert.deepEqual([id, replaced], ['local-2', 'local']);
  assert.equal((await start.running.stop(STOP_DEADLINE_MS, 'SIGINT')).code, 0, lines());
});

test('a port of the broker that is taken is named with the variable that changes it', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  try {
    await once(other, 'listening');
    const address = other.address();
    assert.ok(address !== null && typeof address === 'object');
    const taken = { TELLTALE_DEV_MQTT_PORT: String(address.port) };
    await using again = await startProgram('scripts/start.js', [], { ...settings, ...taken });
    assert.deepEqual(await again.running.exited, { code: 1, signal: null });
    assert.match(
      again.running.lastLines().join('\n'),
      new RegExp(`^Port ${address.port} \\(TELLTALE_DEV_MQTT_PORT\\) is in use`),
    );
  } finally {
    other.close();
  }
});
