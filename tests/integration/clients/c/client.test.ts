import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createPublicKey } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { findFreePort } from '../../../../runtime/process/free-port.ts';
import { buildCProgram, cSourcesIn } from '../../../support/c-build.ts';
import { CDevice, type DeviceRequest } from '../../../support/c-device.ts';
import { httpReply } from '../../../support/c-replies.ts';
import { eventually } from '../../../support/eventually.ts';
import { giveToken } from '../../../support/give-token.ts';
import { openIngestPlatform, type IngestPlatform } from '../../../support/ingest-platform.ts';
import { startNginx } from '../../../support/nginx.ts';
import { createPersisting, persistAll, type Persisting } from '../../../support/persisting.ts';
import { createProjector, projectNow } from '../../../support/projecting.ts';
import { exchange } from '../../../../testbed/protocol/raw-http.ts';
import { startRegistryWorker } from '../../../support/registry-worker.ts';
import { Registry } from '../../../../testbed/registry/registry.ts';
import { startIngestHere } from '../../../support/running-ingest.ts';
import { readStoredRows } from '../../../support/stored-rows.ts';

let platform: IngestPlatform;
let worker: AsyncDisposable;
let persisting: Persisting;
let devices = 0;

before(async () => {
  platform = await openIngestPlatform();
  worker = startRegistryWorker(platform.stores);
  persisting = createPersisting(platform.stores);
});
after(async () => {
  await worker[Symbol.asyncDispose]();
  await platform[Symbol.asyncDispose]();
});

async function forward({ head, body }: DeviceRequest, port = platform.port): Promise<string> {
  const response = await exchange(port, Buffer.from(`${head}\r\n\r\n${body}`));
  const fields = [...response.headers].filter(([name]) => name !== 'content-length');
  return httpReply(response.status, response.body, fields.map(([name, value]) => `${name}: ${value}\r\n`).join(''));
}

async function startDevice(): Promise<CDevice> {
  const device = await CDevice.start();
  device.respond = forward;
  return device;
}

async function newIdentity() {
  devices += 1;
  return { id: `c-${devices}`, token: await giveToken(platform.stores) };
}

async function stored(id: string) {
  await persistAll(persisting.loop, platform.stores.redis);
  return (await readStoredRows(platform.stores.database, id)).map(({ metric, unit, timeUs, valueBits }) => ({
    metric,
    unit,
    timeUs: Number(timeUs),
    value: Buffer.from(valueBits ?? '', 'hex').readDoubleBE(),
  }));
}

async function change(write: (registry: Registry) => Promise<unknown>): Promise<void> {
  await write(new Registry(platform.stores.database));
  await projectNow(platform.stores, createProjector(platform.stores));
}

/** Adds a reading and polls until it is accepted and no rotation is left. */
async function deliver(device: CDevice, value: number): Promise<void> {
  await device.add(value);
  await eventually(async () => {
    await device.runFor(1000);
    const { phase, queued, rotating, rejected } = await device.status();
    assert.deepEqual([phase, queued, rotating, rejected], ['online', 0, false, 0], device.log.join('\n'));
  });
}

test('the example in the README enrols and sends a temperature', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-c-example-'));
  const source = join(folder, 'example.c');
  await writeFile(source, /```c\n([^`]+)```/.exec(await readFile('clients/c/README.md', 'utf8'))?.[1] ?? '');
  const program = await buildCProgram([source, ...cSourcesIn('clients/c/ports/linux')], {
    flags: ['-Iclients/c/ports/linux/include'],
    libraries: ['-lmbedtls', '-lmbedx509'],
  });
  const args = [`http://127.0.0.1:${platform.port}`, await giveToken(platform.stores)];
  const child = spawn(program, args, { cwd: folder, stdio: 'ignore' });
  const exited = once(child, 'exit');
  try {
    await eventually(async () => {
      const [first] = await stored('kitchen');
      assert.deepEqual([first?.metric, first?.unit, first?.value], ['temperature', 'Cel', 21.5]);
    });
  } finally {
    child.kill();
    await exited;
    await rm(folder, { recursive: true });
  }
});

test('booleans are accepted, and a wrong unit is logged with its metric once a minute', async () => {
  await using device = await startDevice();
  await device.setClock(0);
  await device.boot(await newIdentity());
  for (const isOpen of [true, false]) {
    await device.add(21, 'fridge', 'Celsius');
    await device.addBoolean(isOpen, 'door');
    await device.runFor(2000);
  }
  const { accepted, rejected } = await device.status();
  assert.deepEqual([accepted, rejected], [2, 2]);
  assert.match(device.requests.map(({ body }) => body).join(), /"vb":true.*"vb":false/);
  assert.deepEqual(device.log.slice(0, 2), ["using the server's clock: the device's is not synchronised", 'enrolled']);
  assert.match(device.log.slice(2).join('\n'), /^dropping readings of fridge: .*"Celsius" is not a SenML unit.*$/);
});

test('a waveform whose 202 was lost is stored once, with exact times and values, and writes no flash', async () => {
  await using device = await startDevice();
  const identity = { ...(await newIdentity()), id: 'd'.repeat(128), host: 'h'.repeat(255) };
  await device.boot(identity);
  await device.runFor();
  assert.equal(device.storage.length, 224);
  device.callbacks.length = 0;
  const startUs = device.unixUs;
  await device.addWaveform([1, 2 ** 31 - 1, -2, -(2 ** 31)], { channels: 2, exponent: -3, intervalNs: 32_000_600 });
  device.respond = (request) => forward(request).then(() => undefined);
  await device.poll();
  await device.setClock(device.unixUs / 1000 + 3);
  device.respond = forward;
  await device.runFor(250);
  assert.equal((await device.status()).accepted, 4);
  assert.deepEqual(
    (await stored(identity.id)).map(({ metric, timeUs, value }) => [metric, timeUs - startUs, value]),
    [
      ['acc_x', 0, 0.001],
      ['acc_x', 32_001, -0.002],
      ['acc_y', 0, 2147483.647],
      ['acc_y', 32_001, -2147483.648],
    ],
  );
  assert.equal(device.callbacks.includes('save'), false);
});

for (const [name, clockMs] of [
  ['at 1970', () => 0],
  ['a year ahead', () => Date.now() + 365 * 86_400_000],
  ['an hour behind', () => Date.now() - 3_600_000],
] as const) {
  test(`with a clock ${name}, queued readings get their true times, and the clock is used again once it is set`, async () => {
    await using device = await startDevice();
    const identity = await newIdentity();
    await device.boot(identity);
    await deliver(device, 0);
    await device.setClock(clockMs());
    await device.boot(identity);
    await device.add(1);
    await device.advance(20_000);
    const beforeUs = Date.now() * 1000;
    await deliver(device, 2);
    const afterUs = Date.now() * 1000;
    const timeOf = async (wanted: number) => (await stored(identity.id)).find(({ value }) => value === wanted)?.timeUs;
    const addedUs = (await timeOf(2)) ?? NaN;
    assert.ok(addedUs >= beforeUs && addedUs <= afterUs);
    await device.advance(1);
    await device.setClock(addedUs / 1000 + 2000);
    const setUs = device.unixUs;
    await deliver(device, 3);
    assert.deepEqual([await timeOf(1), await timeOf(3)], [addedUs - 20e6, setUs]);

    await device.boot(identity);
    device.requests.length = 0;
    await device.advance(1);
    await deliver(device, 4);
    assert.ok(device.requests.length <= 3, 'the wrong clock has raised the nonces');
  });
}

test('a wrong clock that ingest would accept is corrected before the first reading is sent', async () => {
  await using device = await startDevice();
  for (const offsetMs of [-200_000, -45_000, 20_000]) {
    const [identity, beforeUs] = [await newIdentity(), Date.now() * 1000];
    device.storage = Buffer.alloc(0);
    await device.setClock(Date.now() + offsetMs);
    await device.boot(identity);
    await deliver(device, 1);
    const timeUs = (await stored(identity.id))[0]?.timeUs ?? NaN;
    assert.ok(timeUs > beforeUs - 10e6 && timeUs <= Date.now() * 1000, `${offsetMs}: ${timeUs - beforeUs}`);
  }
});

test('the nginx site of the manual passes requests on; without HTTP/1.1 the log names the fix', async () => {
  await using device = await startDevice();
  const port = await findFreePort();
  // `forward` speaks plain HTTP, and reads until the connection closes.
  const startProxy = (omitted = '') => {
    const edit = (site: string) => site.replace(' ssl;', '; keepalive_timeout 0;').replace(omitted, '');
    return startNginx(port, `http://127.0.0.1:${platform.port}`, edit, '127.0.0.1:8080');
  };
  device.respond = (request) => forward(request, port);
  await device.boot(await newIdentity());
  {
    await using _nginx = await startProxy('proxy_http_version 1.1;');
    await device.poll();
    assert.match(device.log.join(), /HTTP (400|505): .*proxy_http_version 1\.1/);
  }
  await using _nginx = await startProxy();
  await deliver(device, 1);
});

test('a clock that is corrected during an outage leaves neither wrong times nor high nonces', async () => {
  await using device = await startDevice();
  const identity = await newIdentity();
  await device.boot(identity);
  await device.runFor();
  await device.setClock(Date.now() + 365 * 86_400_000);
  await device.boot(identity);
  device.respond = () => undefined;
  await device.add(1);
  await device.poll();
  await device.setClock(Date.now());
  device.respond = forward;
  await deliver(device, 2);
  await device.boot(identity);
  await device.advance(1000);
  await deliver(device, 3);
  assert.equal((await stored(identity.id)).length, 3);
});

test('reboots with the clock at the same instant or set back lose no reading', async () => {
  await using device = await startDevice();
  const identity = await newIdentity();
  const startMs = Date.now() + 20_000;
  for (const [value, backMs] of [0, 0, 0, 15_000].entries()) {
    await device.setClock(startMs - backMs);
    await device.boot(identity);
    await device.add(value, `boot_${value}`);
    await device.runFor();
  }
  assert.deepEqual(
    (await stored(identity.id)).map(({ value }) => value),
    [0, 1, 2, 3],
  );
  assert.match(device.log.join('\n'), /replay-detected[^]*nonce-too-old/);
});

/** Runs `act` with the power failing at each of its callbacks in turn, then checks the device after a reboot. */
async function cutPowerAtEveryStep(
  prepare: (device: CDevice, identity: Awaited<ReturnType<typeof newIdentity>>) => Promise<unknown>,
  act: typeof prepare,
): Promise<string> {
  await using device = await startDevice();
  for (let steps = 0, wasCut = true; wasCut; steps += 1) {
    const identity = await newIdentity();
    device.storage = Buffer.alloc(0);
    await device.setClock(Date.now());
    await prepare(device, identity);
    let left = steps;
    // A failing read comes after ingest has processed the request.
    device.respond = (request) => forward(request).then((reply) => (left-- > 0 ? reply : undefined));
    device.allows = (callback) => !['save', 'write'].includes(callback) || left-- > 0;
    await act(device, identity);
    await device.poll();
    wasCut = left < 0;
    [device.respond, device.allows] = [forward, () => true];
    await device.advance(1000);
    assert.equal(await device.boot(identity), 0);
    await deliver(device, steps);
    const { rows } = await platform.stores.database.query(
      'SELECT key_id FROM device_keys WHERE device_id = $1 ORDER BY created_at DESC LIMIT 1',
      [identity.id],
    );
    assert.deepEqual(rows, [{ key_id: device.requests.at(-1)?.keyId }]);
  }
  return device.log.join('\n');
}

test('enrolment survives a lost reply or a power cut at any step', async () => {
  const log = await cutPowerAtEveryStep(
    () => Promise.resolve(),
    (device, identity) => device.boot(identity),
  );
  assert.equal(log.match(/recovered from a lost reply/g)?.length, 2);
});

test('key rotation survives a lost reply or a power cut at any step', async () => {
  const log = await cutPowerAtEveryStep(
    (device, identity) => device.boot(identity).then(() => device.runFor()),
    (device) => device.rotateKey(),
  );
  assert.match(log, /key rotated/);
});

test('a third key waits until the first is revoked, while readings flow', async () => {
  await using device = await startDevice();
  const identity = await newIdentity();
  await device.boot(identity);
  await device.runFor();
  await device.rotateKey();
  await deliver(device, 1);
  await device.rotateKey();
  await device.add(2);
  await device.runFor();
  assert.match(device.log.at(-2) ?? '', /^key rotated to k\S+; revoke the old key, 1$/);
  assert.match(device.log.at(-1) ?? '', /too-many-keys: revoke the old key/);
  assert.equal((await device.status()).accepted, 2);
  await change((registry) => registry.revokeKey(identity.id, '1'));
  await device.advance(60_000);
  await device.setClock(Date.now());
  await deliver(device, 3);
  assert.equal(new Set(device.requests.flatMap(({ keyId }) => keyId ?? [])).size, 3);
});

test('with a token that another device used, the device waits for an operator and keeps its readings', async () => {
  await using first = await startDevice();
  await using second = await startDevice();
  const identity = await newIdentity();
  await first.boot(identity);
  await first.runFor();
  await second.boot(identity);
  await second.add(1);
  await second.runFor();
  const { phase, queued, code } = await second.status();
  assert.deepEqual([phase, queued, code], ['needs-operator', 1, 'enrolment-token-invalid']);
  assert.equal(second.log.length, 1);
  assert.match(second.log[0] ?? '', new RegExp(`used, expired or for another device.* ${identity.id}$`));
  await second.boot({ ...identity, token: await giveToken(platform.stores) });
  await second.runFor();
  assert.equal((await second.status()).code, 'device-exists');
  assert.match(second.log.at(-1) ?? '', /the id is taken/);
  const { rows } = await platform.stores.database.query<{ public_key: Buffer }>(
    'SELECT public_key FROM device_keys WHERE device_id = $1',
    [identity.id],
  );
  const exported = createPublicKey(await first.publicKeyPem()).export({ type: 'spki', format: 'der' });
  assert.deepEqual(exported.subarray(-65), rows[0]?.public_key);
});

test('an enrolment that is pending while the worker is down completes after a reboot', async () => {
  await using ingest = await startIngestHere(platform.stores.server.url, { TELLTALE_INGEST_REQUEST_WAIT_S: '0' });
  await using device = await startDevice();
  const identity = await newIdentity();
  await worker[Symbol.asyncDispose]();
  try {
    device.respond = (request) => forward(request, ingest.port);
    await device.boot(identity);
    await device.poll();
    assert.equal((await device.status()).status, 202);
    await device.boot(identity);
    await device.poll();
    assert.equal((await device.status()).phase, 'enrolling');
  } finally {
    worker = startRegistryWorker(platform.stores);
  }
  await deliver(device, 1);
  assert.equal(device.requests.filter(({ path }) => path === '/v1/enrolments').length, 1);
});
