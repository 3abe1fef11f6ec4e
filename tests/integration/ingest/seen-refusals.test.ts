import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  MAX_REJECTED_METRICS,
  parseDeviceRejections,
  type DeviceRejection,
} from '../../../contracts/redis/rejection.ts';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { assertAccepted } from '../../support/problem-assertions.ts';
import { send } from '../../../testbed/protocol/raw-http.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

let platform: IngestPlatform;
before(async () => {
  platform = await openIngestPlatform();
});
after(() => platform[Symbol.asyncDispose]());

const refusalsOf = async ({ id }: SignedDevice): Promise<readonly DeviceRejection[]> =>
  parseDeviceRejections(await platform.stores.redis.hget(redisKeys.rejections, id));

const telltale = (...args: readonly string[]) =>
  runTelltale(args, { DATABASE_URL: platform.stores.databaseUrl, REDIS_URL: platform.stores.server.url });

test('an operator sees why a device is refused, how often, and nothing that is secret', async () => {
  const device = await platform.addDevice();
  await send(platform.port, device.pack([{ n: 'temp', u: '°C', v: 1 }]));
  await send(platform.port, device.request({ contentType: 'application/json' }));
  await send(platform.port, device.request({ createdS: 1 }));
  await send(platform.port, device.request({ apiKey: createApiKey(randomBytes).text }));
  await send(platform.port, device.request({ apiKey: 'tt_damaged' }));
  assertAccepted(await send(platform.port, device.request()), 1);
  await eventually(async () => {
    const codes = (await refusalsOf(device)).map(({ code, count }) => `${code} ${count}`).sort();
    assert.deepEqual(codes, ['schema-invalid 1', 'timestamp-skew 1', 'unauthorized 2', 'unsupported-media-type 1']);
  });
  const { stdout } = await telltale('devices', 'show', device.id);
  assert.match(stdout, /schema-invalid +1 +\S+Z +\/0\/u \S+: "°C" is not a SenML unit: write Cel/);
  assert.match(
    stdout,
    /unauthorized +2 +\S+Z +unknown API key: it is corrupted, or another sender is using this device id/,
  );
  const { refusals } = JSON.parse((await telltale('devices', 'show', device.id, '--json')).stdout) as {
    refusals: object[];
  };
  assert.equal(refusals.length, 4);
  assert.doesNotMatch(JSON.stringify(refusals), /tt_/);
});

test('the metrics of rejected packs are remembered, up to a limit', async () => {
  const [device, wide] = [await platform.addDevice(), await platform.addDevice()];
  const metricsOf = async (sender: SignedDevice) => Object.keys((await refusalsOf(sender))[0]?.metrics ?? {}).sort();
  const wrong = { n: 'soil_temp', u: 'C', v: 1 };
  const many = Array.from({ length: MAX_REJECTED_METRICS }, (_, index) => ({ n: `m${index}`, v: 1 }));
  const earlier = { code: 'schema-invalid', detail: '', at_ms: 1, since_ms: 1, count: 1, metrics: { leak: 1 } };
  for (const { id } of [device, wide])
    await platform.stores.redis.hset(redisKeys.rejections, id, JSON.stringify([earlier]));
  await send(platform.port, device.pack([{ n: 'door', vb: true }, wrong]));
  await send(platform.port, wide.pack([...many.slice(1), wrong]));
  await eventually(async () => {
    assert.deepEqual([await metricsOf(device), await metricsOf(wide)], [['door', 'leak', 'soil_temp'], ['*']]);
  });
});

test('a flood of refusals is a few writes, and names that nobody has are not kept', async () => {
  const device = await platform.addDevice();
  const writes = async (): Promise<number> => {
    const calls = /cmdstat_zadd:calls=(\d+)/.exec(await platform.stores.redis.info('commandstats'))?.[1];
    return Number(calls ?? 0);
  };
  const before = await writes();
  for (let index = 0; index < 60; index += 1) await send(platform.port, device.request({ createdS: 1 }));
  await send(platform.port, device.request({ apiKey: 'x', keyId: 'nobody/1' }));
  await eventually(async () => assert.equal((await refusalsOf(device))[0]?.count, 60));
  assert.ok((await writes()) - before <= 4);
  assert.equal(await platform.stores.redis.hget(redisKeys.rejections, 'nobody'), null);
});

test('a device that is retired is refused, and neither its id nor its keys come back by accident', async () => {
  const [device, other] = [await platform.addDevice(), await platform.addDevice()];
  const registry = new Registry(platform.stores.database);
  await registry.describeDevice(device.id, { name: '火の見櫓' });
  await registry.retireDevice(device.id);
  await platform.registry.register(other);
  assert.equal((await send(platform.port, device.request())).status, 403);
  const record: unknown = JSON.parse((await platform.stores.redis.hget(redisKeys.devices, device.id)) ?? '');
  assert.deepEqual(
    [(record as { disabled: boolean }).disabled, (record as { retired?: boolean }).retired],
    [true, true],
  );

  const again = device.registration();
  await assert.rejects(registry.registerDevices([again]), /is retired: give the new device another id/);
  await assert.rejects(registry.registerDevices([{ ...other.registration(), keys: again.keys }]), /another/);
  await assert.rejects(registry.enableDevice(device.id), /is retired/);
  await assert.rejects(registry.rotateApiKey(device.id, 0), /is retired/);

  assert.doesNotMatch((await telltale('devices', 'list')).stdout, new RegExp(`^${device.id} `, 'm'));
  assert.match(
    (await telltale('devices', 'list', '--retired')).stdout,
    new RegExp(`^${device.id} +火の見櫓 +retired `, 'm'),
  );
  await registry.enableDevice(device.id, true);
  await platform.registry.register();
  assertAccepted(await send(platform.port, device.request()), 1);
});
