import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { assertRefusedAndServing } from '../../support/assert-refused.ts';
import { encodeChunked, withField } from '../../support/edit-request.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { assertAccepted, assertProblem } from '../../support/problem-assertions.ts';
import { encodeHead, encodeRequest, exchange, openConnection, send } from '../../../testbed/protocol/raw-http.ts';
import { readSample } from '../../support/running-ingest.ts';
import type { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

const MAX_CONTENT_BYTES = 262_144;
const BODY_TIMEOUT_S = 7;

let platform: IngestPlatform;
let device: SignedDevice;

before(async () => {
  platform = await openIngestPlatform();
  device = await platform.addDevice();
});
after(() => platform[Symbol.asyncDispose]());

const assertRefused = (bytes: Uint8Array, status: number, code: string) =>
  assertRefusedAndServing(platform.port, device, bytes, { status, code });

test('content may have 262,144 bytes and not one more', async () => {
  const pack = '[{"n":"pga","u":"m/s2","v":0.42}]';
  assertAccepted(await send(platform.port, device.request({ body: pack.padEnd(MAX_CONTENT_BYTES) })), 1);
  const chunked = encodeChunked(device.request({ body: pack.padEnd(MAX_CONTENT_BYTES) }), 10_000);
  assertAccepted(await exchange(platform.port, chunked), 1);
  const larger = device.request({ body: pack.padEnd(MAX_CONTENT_BYTES + 1) });
  await assertRefused(encodeRequest(larger), 413, 'payload-too-large');
  await assertRefused(encodeChunked(larger, 10_000), 413, 'payload-too-large');
});

test('2 MB are refused as soon as their length is known, before the first byte of them', async () => {
  const request = withField(device.request(), 'Content-Length', '2000000');
  await assertRefused(encodeHead(request), 413, 'payload-too-large');
});

test('2 MB are refused while they are being sent, with their length and in chunks', async () => {
  const request = device.request({ body: Buffer.alloc(2_000_000, 0x20) });
  await assertRefused(encodeRequest(request), 413, 'payload-too-large');
  const chunks = encodeChunked(request, 16_384);
  await assertRefused(chunks.subarray(0, chunks.length / 2), 413, 'payload-too-large');
});

for (const [how, drop] of [
  ['stops coming', ''],
  ['comes in drops', ' '],
] as const) {
  test(`content that ${how} is a timeout, and the client is told`, async () => {
    using clock = new ManualClock('Date.now');
    using connection = await openConnection(platform.port);
    const bytes = encodeRequest(device.request({ body: Buffer.alloc(100_000, 0x20) }));
    await connection.write(bytes.subarray(0, 2000));
    await eventually(async () =>
      assert.equal(await readSample(platform.ingest.adminUrl, 'ingest_in_flight_requests'), 1),
    );
    for (let second = 0; second < BODY_TIMEOUT_S; second += 1) {
      await connection.write(Buffer.from(drop));
      clock.advance(1000);
    }
    const response = await connection.read();
    assert.ok(response, 'no response');
    assertProblem(response, 408, 'request-timeout');
    assert.equal(response.headers.get('connection'), 'close');
    assert.equal(await connection.read(), undefined, 'a second response');
    assertAccepted(await send(platform.port, device.request()), 1);
  });
}
