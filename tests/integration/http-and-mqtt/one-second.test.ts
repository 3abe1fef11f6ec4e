import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { promisify } from 'node:util';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestWithBroker, type IngestWithBroker } from '../../support/ingest-with-broker.ts';
import type { TestService } from '../../support/process.ts';
import { ENVELOPE_KINDS, partsOf, type Sealed } from '../../support/sealed-envelopes.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';

const VALUES = [20, 21, 22, 23, 95, 21, 22, 23, 24, 25];
const TOO_WARM = {
  kind: 'threshold',
  id: 'too-warm',
  scope: { metrics: ['temperature'] },
  severity: 'Minor',
  headline: 'Too warm',
  when: 'above',
  limit: 30,
  clear_limit: 28,
};
const [, jws, cose] = ENVELOPE_KINDS;

let folder: string;
let platform: IngestWithBroker;
let worker: TestService;
let inShell: SignedDevice;
let overMqtt: SignedDevice;
let behindGateway: SignedDevice;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-one-second-'));
  platform = await openIngestWithBroker();
  inShell = await platform.addDevice();
  overMqtt = await platform.addDevice();
  behindGateway = await platform.addDevice(['1', '2']);
  const { server, databaseUrl } = platform.stores;
  worker = await startWorkerProcess(server.url, databaseUrl);
  const rule = join(folder, 'too-warm.json');
  await writeFile(rule, JSON.stringify(TOO_WARM));
  const applied = await runTelltale(['rules', 'apply', rule], { REDIS_URL: server.url, DATABASE_URL: databaseUrl });
  assert.equal(applied.code, 0, applied.stderr);
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

const contentOf = (value: number): Buffer => Buffer.from(JSON.stringify([{ n: 'temperature', u: 'Cel', v: value }]));

/** Each value is stored, in the order in which they came, and the one that is too high has raised its alert. */
async function assertHeard({ id }: SignedDevice): Promise<void> {
  const { database } = platform.stores;
  await eventually(async () => {
    const { rows } = await database.query<{ value: number }>(
      'SELECT value FROM all_readings WHERE device_id = $1 ORDER BY time',
      [id],
    );
    assert.deepEqual(
      rows.map(({ value }) => value),
      VALUES,
    );
    const alerts = await database.query<{ kind: string; value: number }>(
      `SELECT t.kind, (t.evidence->'readings'->0->>'value')::float8 AS value
       FROM alert_transitions t JOIN alerts a ON a.id = t.alert_id WHERE a.subject = $1 ORDER BY t.version`,
      [id],
    );
    assert.deepEqual(alerts.rows, [
      { kind: 'raised', value: 95 },
      { kind: 'cleared', value: 21 },
    ]);
  }, 30_000);
}

test('ten readings that a device in shell posts within one second are stored, and the fifth raises its alert', async () => {
  const device = inShell;
  await mkdir(join(folder, device.id));
  const key = device.key().privateKey.export({ type: 'sec1', format: 'pem' });
  await writeFile(join(folder, device.id, 'key.pem'), key);
  const env = {
    ...process.env,
    API_KEY: device.apiKey.text,
    INGEST_URL: `http://127.0.0.1:${platform.port}`,
    CREATED: String(Math.floor(Date.now() / 1000)),
  };
  for (const value of VALUES) {
    const args = [resolve('examples/device.sh'), 'post', device.id, 'temperature', 'Cel', String(value)];
    const { stdout } = await promisify(execFile)('bash', args, { cwd: folder, env });
    assert.match(stdout, /\n202\n$/);
  }
  await assertHeard(device);
});

test('so are ten that come over MQTT', async () => {
  const device = overMqtt;
  const createdS = Math.floor(Date.now() / 1000);
  for (const value of VALUES) {
    const sealed = jws!.seal(partsOf(device, { createdS, content: contentOf(value) }));
    assert.equal((await platform.sendByMqtt(device.id, sealed)).status, 202);
  }
  await assertHeard(device);
});

test('so are ten that a gateway has held, whichever key of the device signed them', async () => {
  const device = behindGateway;
  const createdS = Math.floor(Date.now() / 1000) - 30;
  const held = VALUES.map((value, index): Sealed => {
    const parts = partsOf(device, {
      key: device.key(index % 2 === 0 ? '1' : '2'),
      createdS,
      content: contentOf(value),
    });
    return (index < 5 ? jws : cose)!.seal(parts);
  });
  for (const sealed of held) assert.equal((await platform.sendByHttp(device.apiKey.text, sealed)).status, 202);
  await assertHeard(device);
});
