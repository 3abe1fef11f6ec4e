import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import * as management from '../../../platform/redis/device-management.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { keyRequest, type KeyRequestParts } from '../../support/key-requests.ts';
import { assertAccepted, assertProblem } from '../../support/problem-assertions.ts';
import { seededBytes } from '../../support/seeded.ts';
import { send, type RawRequest } from '../../../testbed/protocol/raw-http.ts';
import { DeviceKey, type SignedDevice } from '../../../testbed/protocol/signed-device.ts';

let platform: IngestPlatform;
before(async () => {
  platform = await openIngestPlatform({ TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '5' });
});
after(() => platform[Symbol.asyncDispose]());

const STATUS = { firmware: '1.4.0', board: 'esp32c3', uptime_s: 5 };
const SHA256 = 'a'.repeat(64);
const ask = (request: RawRequest) => send(platform.port, request);
const get = (path: string, headers = {}) => fetch(`http://127.0.0.1:${platform.port}${path}`, { headers });
const getPiece = (apiKey: string, range: string, sha256 = SHA256) =>
  get(`/v1/firmware/${sha256}`, { 'X-API-Key': apiKey, Range: range });

function statusRequest(device: SignedDevice, status: object, changes: Partial<KeyRequestParts> = {}): RawRequest {
  const parts = { path: '/v1/status', body: JSON.stringify(status), ...changes };
  return { ...keyRequest(device, device.key(), parts), target: '/v1/status' };
}

test('only a valid, signed and new status is stored', async () => {
  const device = await platform.addDevice();
  const request = statusRequest(device, { ...STATUS, later: true });
  assert.equal((await ask(request)).status, 204);
  const other = { ...STATUS, firmware: '9.9.9' };
  assertProblem(await ask(request), 409, 'replay-detected');
  assertProblem(await ask(statusRequest(device, other, { signer: new DeviceKey('1') })), 401, 'signature-invalid');
  assertProblem(await ask(statusRequest(device, other, { path: '/v1/keys' })), 401, 'signature-invalid');
  assertProblem(await ask(statusRequest(device, { ...other, board: '<b>' })), 422, 'schema-invalid');
  assertProblem(await ask(statusRequest(device, { ...other, pad: 'x'.repeat(1000) })), 413, 'payload-too-large');
  assert.deepEqual((await management.readStatuses(platform.stores.redis)).get(device.id)?.status, STATUS);
  assert.deepEqual(await platform.admitted(device), []);
});

test('a configuration reaches only its device, and deleting the device leaves nothing', async () => {
  const { redis } = platform.stores;
  const [device, other] = [await platform.addDevice(), await platform.addDevice()];
  await management.publishConfig(redis, device.id, 7, 'signed text\n');
  await eventually(async () => assert.equal((await ask(device.request())).body, '{"accepted":1,"config":7}'));
  assert.equal((await ask(other.request())).body, '{"accepted":1}');
  await eventually(async () => assert.equal((await ask(statusRequest(device, STATUS))).body, 'signed text\n'));
  await management.forgetDevice(redis, device.id);
  await eventually(async () => assert.equal((await ask(device.request())).body, '{"accepted":1}'));
  assert.equal((await management.readStatuses(redis, [device.id])).size, 0);
  assert.equal(await redis.exists(redisKeys.deviceConfigs), 0);
});

test('the command line shows what a device has reported', async () => {
  const [device, quiet] = [await platform.addDevice(), await platform.addDevice()];
  const update = { version: '1.5.0', state: 'failed', reason: 'hash' };
  await ask(statusRequest(device, { ...STATUS, update, reset_cause: 'unknown' }));
  const settings = { REDIS_URL: platform.stores.server.url, DATABASE_URL: platform.stores.databaseUrl };
  const shown = (await runTelltale(['devices', 'show', device.id], settings)).stdout;
  assert.match(shown, /^firmware +1\.4\.0 on esp32c3, .*\nbooted +\S+Z\nupdate +1\.5\.0, failed, hash$/m);
  const listed = (await runTelltale(['devices', 'list', '--firmware'], settings)).stdout;
  assert.match(listed, new RegExp(`^${device.id} +esp32c3 +1.4.0 .* update-failed\n${quiet.id} +never`, 'm'));
});

test('the configuration key is public once it exists', async () => {
  assert.equal((await get('/v1/config-key')).status, 404);
  await management.publishConfigKey(platform.stores.redis, 'BGBo');
  assert.deepEqual(await (await get('/v1/config-key')).json(), { public_key: 'BGBo' });
});

test('an image is served in pieces to devices, within a quota that readings do not share', async () => {
  const device = await platform.addDevice();
  const apiKey = device.apiKey.text;
  const image = seededBytes(100_000);
  await management.publishImage(platform.stores.redis, SHA256, image);
  assert.equal(await platform.stores.redis.ttl(redisKeys.firmwareImage(SHA256)), -1);
  const pieces = [await getPiece(apiKey, 'bytes=0-65535'), await getPiece(apiKey, 'bytes=65536-131071')];
  assert.deepEqual(
    pieces.map(({ status, headers }) => `${status} ${headers.get('Content-Range')}`),
    ['206 bytes 0-65535/100000', '206 bytes 65536-99999/100000'],
  );
  assert.ok(
    image.equals(Buffer.concat(await Promise.all(pieces.map(async (each) => Buffer.from(await each.arrayBuffer()))))),
  );
  for (const range of ['', 'bytes=0-', 'bytes=5-4', 'bytes=0-65536', 'bytes=100000-100001', 'bytes=0-1,3-4']) {
    assert.equal((await getPiece(apiKey, range)).status, 416, range);
  }
  assert.equal((await getPiece(apiKey, 'bytes=0-1', 'b'.repeat(64))).status, 404);
  assert.equal((await getPiece('', 'bytes=0-1')).status, 401);
  await eventually(async () => {
    const flood = await Promise.all(Array.from({ length: 40 }, () => getPiece(apiKey, 'bytes=99999-165534')));
    assert.ok(
      flood.some(({ status }) => status === 429),
      'no download was limited',
    );
  });
  assertAccepted(await ask(device.request()), 1);
});
