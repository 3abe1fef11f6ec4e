import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { waitForRedis } from '../../../platform/redis/open-redis.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { assertAccepted, assertProblem } from '../../support/problem-assertions.ts';
import { send, type RawResponse } from '../../../testbed/protocol/raw-http.ts';
import { readSample } from '../../support/running-ingest.ts';
import { useRealDeadlines } from '../../support/deadlines.ts';

useRealDeadlines();

const COMMAND_TIMEOUT_MS = 2000;

let platform: IngestPlatform;

before(async () => {
  platform = await openIngestPlatform();
});
after(() => platform[Symbol.asyncDispose]());

function assertComeBack(response: RawResponse): void {
  assertProblem(response, 503, 'temporary-reduced-capacity');
  const retryAfter = response.headers.get('retry-after');
  assert.match(retryAfter ?? '', /^[1-5]$/);
}

/** With the data that it had; the test's own connection is back as well. */
async function restart(): Promise<void> {
  await platform.stores.server.restart();
  await waitForRedis(platform.stores.redis, 10_000);
}

async function isReady(): Promise<boolean> {
  return (await fetch(`${platform.ingest.adminUrl}/readyz`)).status === 200;
}

for (const { way, take } of [
  { way: 'is stopped', take: () => platform.stores.server.stop() },
  { way: 'is killed', take: () => platform.stores.server.kill9() },
]) {
  test(`while Redis ${way} a device is told to come back, and after its restart it is served again by itself`, async () => {
    const known = await platform.addDevice();
    const unseen = await platform.addDevice();
    const before = known.request();
    assertAccepted(await send(platform.port, before), 1);

    await take();
    const during = known.request();
    for (const request of [during, unseen.request(), known.request({ apiKey: unseen.apiKey.text })]) {
      assertComeBack(await send(platform.port, request));
    }
    assert.equal(await isReady(), false);

    await restart();
    await eventually(async () => assertAccepted(await send(platform.port, unseen.request()), 1));
    await eventually(async () => assert.equal(await isReady(), true));
    assertAccepted(await send(platform.port, during), 1);
    assertProblem(await send(platform.port, before), 409, 'replay-detected');
    assert.deepEqual((await platform.admitted(known)).map(({ nonce }) => nonce).length, 2);
  });
}

test('the waits that a fleet is told are spread', async () => {
  const device = await platform.addDevice();
  await platform.stores.server.stop();
  const responses = await Promise.all(Array.from({ length: 100 }, () => send(platform.port, device.request())));
  await restart();
  for (const response of responses) assertComeBack(response);
  assert.deepEqual([...new Set(responses.map(({ headers }) => headers.get('retry-after')))].sort(), [
    '1',
    '2',
    '3',
    '4',
    '5',
  ]);
  await eventually(async () => assertAccepted(await send(platform.port, device.request()), 1));
});

test('a Redis that hangs is not waited for, and what it took then is a replay and not a loss', async () => {
  const device = await platform.addDevice();
  assertAccepted(await send(platform.port, device.request()), 1);
  const requests = Array.from({ length: 20 }, () => device.request());
  const sample = (name: string) => readSample(platform.ingest.adminUrl, name);
  platform.stores.server.pause();
  try {
    using clock = new ManualClock('setTimeout');
    const [first = assert.fail(), ...others] = requests;
    const verified = await sample('signature_verify_duration_seconds_count');
    const responses = [send(platform.port, first)];
    await eventually(async () =>
      assert.ok((await sample('signature_verify_duration_seconds_count')) > verified, 'not verified'),
    );
    await eventually(async () => assert.equal(await sample('admit_queue_depth'), 0));
    responses.push(...others.map((request) => send(platform.port, request)));
    await eventually(async () => assert.equal(await sample('admit_queue_depth'), others.length));
    // One timeout also answers the requests that are queued behind the first.
    clock.advance(COMMAND_TIMEOUT_MS);
    for (const response of await Promise.all(responses)) assertComeBack(response);
  } finally {
    platform.stores.server.resume();
  }

  for (const request of requests) {
    const response = await eventually(async () => {
      const answer = await send(platform.port, request);
      assert.notEqual(answer.status, 503);
      return answer;
    });
    if (response.status === 409) assertProblem(response, 409, 'replay-detected');
    else assertAccepted(response, 1);
  }
  assert.equal((await platform.admitted(device)).length, 1 + requests.length);
});

test('a device is told to come back while no log has begun, and is served as soon as one has', async () => {
  const { redis } = platform.stores;
  // After the previous outage, ingest may still be reconnecting to read the registry, which only an unseen device needs.
  const unseen = await platform.addDevice();
  await eventually(async () => assertAccepted(await send(platform.port, unseen.request()), 1));
  const device = await platform.addDevice();
  await redis.del(...[0, 1, 2, 3].map((shard) => redisKeys.epoch(shard)));
  const request = device.request();
  assertComeBack(await send(platform.port, request));
  await platform.registry.beginLogs();
  // The database knows that there was a log before: what was signed until now is refused.
  assertProblem(await send(platform.port, request), 409, 'nonce-too-old');
  assert.deepEqual(await platform.admitted(device), []);
});

test('outages are logged without a stack trace for each device', () => {
  const loud = platform.ingest.log.filter((line) => !line.includes('"level":20'));
  assert.deepEqual(
    loud.filter((line) => /"stack":"[^"]/.test(line)),
    [],
  );
  assert.ok(loud.length < 40, loud.join(''));
});
