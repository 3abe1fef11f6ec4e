import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { deviceStatusSchema, type DeviceConfig } from '../../../../contracts/protocol/management.ts';
import { buildCProgram } from '../../../support/c-build.ts';
import type { DeviceRequest } from '../../../support/c-device.ts';
import { FIRST, manifestOf, signConfig, vectors } from '../../../support/c-management.ts';
import { httpReply, startRegisteredDevice } from '../../../support/c-replies.ts';
import { seededBytes } from '../../../support/seeded.ts';

/** The device of the test vectors, with its first configuration applied, and a scripted platform. */
async function startManagedDevice() {
  const device = await startRegisteredDevice();
  const server = { key: vectors.configKey.publicKey, config: '', version: 0, image: vectors.image };
  const serve = ({ path, head }: DeviceRequest): string => {
    if (path === '/v1/telemetry') return httpReply(202, { accepted: 1, config: server.version });
    if (path === '/v1/config-key') return httpReply(200, { public_key: server.key });
    if (path === '/v1/status') return httpReply(200, server.config);
    const [, first = 0, last = 0] = /^Range: bytes=(\d+)-(\d+)/m.exec(head)?.map(Number) ?? [];
    return httpReply(206, server.image.slice(first, last + 1));
  };
  device.respond = serve;
  const requestsTo = (path: string) => device.requests.filter((request) => request.path.startsWith(path));
  const send = async (readings = 3) => {
    for (let left = readings; left > 0; left -= 1) {
      await device.add(1);
      await device.runFor(1000);
      await device.advance(1);
    }
  };
  const self = {
    device,
    server,
    serve,
    send,
    requestsTo,
    count: (callback: string) => device.callbacks.filter((name) => name === callback).length,
    status: () => deviceStatusSchema.parse(JSON.parse(requestsTo('/v1/status').at(-1)?.body ?? '')),
    boot: async ({
      version = vectors.device.firmware,
      urls = 'http://first',
      isOnTrial = false,
      hasKey = true,
    } = {}) => {
      await device.boot({ id: vectors.device.id });
      return await device.manage(version, urls, hasKey ? vectors.firmwareKey.publicKey : undefined, isOnTrial);
    },
    publish: (values: Partial<DeviceConfig> = {}) => {
      server.version = Math.max(server.version + 1, FIRST);
      server.config = signConfig({ version: server.version, ...values });
    },
    [Symbol.asyncDispose]: () => device[Symbol.asyncDispose](),
  };
  assert.equal(await self.boot(), 0);
  self.publish();
  await send();
  assert.equal(self.status().config, FIRST);
  return self;
}

test('the configurations of the test vectors are applied, and survive a reboot', async () => {
  for (const { name, text, values } of vectors.configs) {
    await using managed = await startManagedDevice();
    const { device, server, send, status, count } = managed;
    Object.assign(server, { config: text, version: values.version });
    const expected = [
      (values.sampleRateHz ?? 0) * 1000,
      values.sendIntervalMs ?? 0,
      values.servers?.length ? 'a.example' : 'first',
    ];
    await send();
    assert.deepEqual([...device.applied, device.host, status().config], [...expected, values.version], name);
    assert.deepEqual([count('activate'), count('restart')], values.firmware ? [1, 1] : [0, 0]);
    device.applied = [];
    await managed.boot();
    await send();
    assert.deepEqual([...device.applied, device.host], expected, name);
  }
});

test('the refused configurations and updates of the test vectors are refused, each with one report', async () => {
  const version = 1_798_452_000;
  for (const { name, reason, text } of [...vectors.refusedConfigs, ...vectors.refusedUpdates]) {
    await using managed = await startManagedDevice();
    Object.assign(managed.server, { config: text, version });
    await managed.send(5);
    const { config, config_failed: failed, update } = managed.status();
    const isUpdate = vectors.refusedUpdates.some((each) => each.name === name);
    const isIgnored = ['device', 'version'].includes(reason);
    assert.deepEqual(
      [config, failed, update?.reason],
      isUpdate ? [version, undefined, reason] : [FIRST, isIgnored ? undefined : { version, reason }, undefined],
      name,
    );
    assert.deepEqual(
      [managed.requestsTo('/v1/status').length, managed.requestsTo('/v1/firmware').length],
      [isIgnored ? 3 : 4, 0],
      name,
    );
  }
});

test('the pinned key and the highest version survive a reboot, and a damaged record is not replaced', async () => {
  await using managed = await startManagedDevice();
  const { device, server, send, publish } = managed;
  publish({ sendIntervalMs: 500 });
  const replayed = server.config;
  publish({ sendIntervalMs: 300 });
  await send();
  Object.assign(server, { key: vectors.firmwareKey.publicKey, config: replayed });
  await managed.boot();
  await send();
  assert.deepEqual([device.applied, managed.requestsTo('/v1/config-key').length], [[0, 300], 1]);
  device.managerStorage.writeUInt8(1, 100);
  assert.equal(await managed.boot(), -15);
  await send(1);
  assert.equal((await device.status()).accepted, 1);
});

test('settings that get no reading accepted, or do not survive until then, are taken back', async () => {
  for (const ending of ['timeout', 'power cut']) {
    await using managed = await startManagedDevice();
    const { device, server, send, status } = managed;
    device.respond = (request) => (device.host === 'gone' ? undefined : managed.serve(request));
    managed.publish({ servers: ['http://gone'], sampleRateHz: 125, firmware: manifestOf(vectors.image) });
    await send(2);
    await device.advance(110_000);
    await send(1);
    assert.deepEqual([device.host, device.applied], ['gone', [125_000, 0]]);
    await (ending === 'timeout' ? device.advance(11_000) : managed.boot());
    await send(8);
    assert.deepEqual([device.host, device.applied, (await device.status()).queued], ['first', [0, 0], 0]);
    const { config, config_failed: failed, update } = status();
    assert.deepEqual([config, failed, update], [FIRST, { version: server.version, reason: 'unreachable' }, undefined]);
  }
});

test('unusable or unstorable settings change nothing, and servers that are changed by hand win', async () => {
  await using managed = await startManagedDevice();
  const { device, send, publish, status } = managed;
  device.allows = (callback) => callback !== 'apply';
  publish({ sampleRateHz: 7, servers: ['http://second'] });
  await send();
  assert.deepEqual([status().config_failed?.reason, device.host], ['unsupported', 'first']);
  device.allows = (callback) => callback !== 'save-managed';
  publish({ servers: ['http://second'] });
  await send();
  assert.equal(device.host, 'first');
  device.allows = () => true;
  await device.advance(64_000);
  await send();
  assert.deepEqual([status().config_failed, device.host], [undefined, 'second']);
  await managed.boot({ urls: 'http://third' });
  await send();
  assert.equal(device.host, 'third');
});

test('a restart happens once, and an idle device reports hourly, also to a platform without management', async () => {
  await using managed = await startManagedDevice();
  const { device, send, publish, count } = managed;
  for (let boots = 0; boots < 2; boots += 1) {
    publish({ restart: 5 });
    await send();
    await managed.boot();
  }
  assert.equal(count('restart'), 1);
  device.respond = () => httpReply(404, { code: 'not-found' });
  device.requests.length = 0;
  for (let halfHours = 0; halfHours < 4; halfHours += 1) {
    await device.runFor(1000);
    await device.advance(1_800_000);
  }
  assert.equal(device.requests.length, 2);
});

test('a download yields to readings, pauses while withdrawn, and resumes after an outage and a reboot', async () => {
  await using managed = await startManagedDevice();
  const { device, server, send, publish, count } = managed;
  server.image = seededBytes(50_000).toString('hex');
  const offsets = () =>
    managed.requestsTo('/v1/firmware').map(({ head }) => Number(/bytes=(\d+)/.exec(head)?.[1]) / 4096);
  const events = new Map<number, () => unknown>([
    [3, () => device.add(2)],
    [10, () => (publish(), device.add(3))],
    [20, () => (device.allows = (callback) => callback !== 'write')],
  ]);
  device.respond = async (request) => {
    if (!request.path.startsWith('/v1/firmware')) return managed.serve(request);
    await events.get(offsets().length)?.();
    return offsets().length === 6 ? managed.serve(request).slice(0, 2000) : managed.serve(request);
  };
  publish({ firmware: manifestOf(server.image) });
  await send(6);
  const third = device.requests.indexOf(managed.requestsTo('/v1/firmware')[2] ?? assert.fail());
  assert.equal(device.requests[third + 1]?.path, '/v1/telemetry');
  assert.deepEqual([offsets(), managed.status().update], [[0, 1, 2, 3, 4, 5, 5, 6, 7, 8], undefined]);
  publish({ firmware: manifestOf(server.image) });
  await send();
  device.allows = () => true;
  await managed.boot();
  await send();
  assert.equal(offsets().slice(10).join(), '9,10,11,12,13,14,15,16,17,18,16,17,18,19,20,21,22,23,24');
  assert.deepEqual([count('activate'), count('restart')], [1, 1]);
});

test('an image is not booted if it was withdrawn during its last piece, cannot be stored, or has no key', async () => {
  await using managed = await startManagedDevice();
  const { device, send, publish, status } = managed;
  const firmware = manifestOf(vectors.image);
  device.respond = (request) => (request.path.startsWith('/v1/firmware') && publish(), managed.serve(request));
  publish({ firmware });
  await send();
  assert.deepEqual([managed.count('write-slot'), status().update], [1, undefined]);
  device.respond = managed.serve;
  for (const failing of ['activate', 'write-slot']) {
    device.allows = (callback) => callback !== failing;
    publish({ firmware });
    await send();
    assert.equal(status().update?.reason, 'storage');
  }
  await managed.boot({ hasKey: false });
  publish({ firmware });
  await send();
  assert.deepEqual([status().update?.reason, managed.count('restart')], ['unsupported', 0]);
});

test('only an accepted reading confirms an image, and only one with the version that was signed', async () => {
  await using managed = await startManagedDevice();
  const { device, send, publish, status, count } = managed;
  publish({ firmware: manifestOf(vectors.image) });
  await send();
  await managed.boot({ version: '1.3.0', isOnTrial: true });
  await send();
  await managed.boot();
  await send();
  assert.deepEqual([status().update?.reason, count('confirm'), count('activate')], ['rolled-back', 0, 1]);

  publish({ firmware: manifestOf(vectors.image) });
  await send();
  await managed.boot({ version: '1.5.0', isOnTrial: true });
  await device.runFor(5000);
  assert.deepEqual([status().update?.state, status().reset_cause, count('confirm')], ['trial', 'update', 0]);
  await send();
  assert.deepEqual([status().firmware, status().update, count('confirm')], ['1.5.0', undefined, 1]);
});

test('the parsers of configurations and server lists survive mutated texts', async () => {
  const program = await buildCProgram(['clients/c/tests/fuzz_config.c', 'clients/c/tests/fuzz_main.c']);
  const { stdout } = await promisify(execFile)(program, [process.env['TELLTALE_TEST_SEED'] ?? '1', '50000']);
  assert.equal(stdout, '50000 cases\n');
});
