import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { gunzipSync } from 'node:zlib';
import pg from 'pg';
import { z } from 'zod';
import { distanceM } from '../../../../core/geo/position.ts';
import { findFreePort } from '../../../../runtime/process/free-port.ts';
import { connectSubscriber } from '../../../support/alert-subscriber.ts';
import { openCertificates } from '../../../support/certificates.ts';
import { standBefore } from '../../../support/cut-off-server.ts';
import { eventually } from '../../../support/eventually.ts';
import { buildLinuxNode, startLinuxNode, startTlsServer } from '../../../support/linux-node.ts';
import type { LinuxNode, NodeOptions } from '../../../support/linux-node.ts';
import { startPlatform, type TestPlatform } from '../../../support/platform.ts';
import { startService } from '../../../support/process.ts';
import type { EnrolmentTokenInput } from '../../../../testbed/registry/registry.ts';
import { skipWithout } from '../../../support/outside-data.ts';

const RECORDINGS = join('..', 'shared', 'data', 'california');
/** Pleasant Hill, M4.5. */
const QUAKE = { file: 'pleasant_hill_2019.jsonl.gz', originS: 1_571_117_622.81, lat: 37.938, lon: -122.057 };
const LEAD_S = 12;
const DEADLINE_MS = 120_000;
const ADXL355_READINGS_PER_S = 3 * 62.5 * 1.01;
/** Two full messages: one whose reply is lost with ingest, and one that is appended after its 503. */
const MAX_UNCONFIRMED_READINGS = 2 * 1000;

/** Seconds, x, y and z. */
type Sample = readonly [number, number, number, number];

interface World {
  readonly platform: TestPlatform;
  readonly database: pg.Pool;
}

const numbers = z.array(z.number());
const recordSchema = z.object({
  device_id: z.string(),
  device_t: z.number(),
  sr: z.number(),
  x: numbers,
  y: numbers,
  z: numbers,
});
const stationsSchema = z.array(z.object({ device_id: z.string(), latitude: z.number(), longitude: z.number() }));

function optionsOf({ platform }: World, device: string): NodeOptions {
  const [state, trace] = ['state', 'trace'].map((suffix) => join(platform.folder, `${device}.${suffix}`));
  return { url: platform.ingestUrl, device, state, trace, sensor: 'adxl355' };
}

async function createToken({ platform }: World, input: EnrolmentTokenInput): Promise<string> {
  let token = '';
  await platform.register(async (registry) => {
    const { text, version } = await registry.makeEnrolmentToken(input);
    token = text;
    return version;
  });
  return token;
}

/**
 * The samples of a stopped node, once all that it reports as accepted are stored. A message that was stored without a
 * confirmation can overflow before it is sent again, and then never counts as accepted.
 */
async function storedSamples({ database }: World, device: string, node: LinuxNode): Promise<Sample[]> {
  return await eventually(async () => {
    const { rows } = await database.query<{ sample: Sample }>(
      `SELECT extract(epoch FROM time)::float8 || array_agg(value ORDER BY name) AS sample
       FROM all_readings JOIN metrics USING (device_id, metric_id)
       WHERE device_id = $1 AND name IN ('acc_x', 'acc_y', 'acc_z') AND unit = 'm/s2' GROUP BY time ORDER BY time`,
      [device],
    );
    const unconfirmed = rows.flatMap(({ sample }) => sample.slice(1)).length - node.counter('accepted');
    const maxUnconfirmed = Math.min(node.counter('overflowed'), MAX_UNCONFIRMED_READINGS);
    assert.ok(unconfirmed >= 0 && unconfirmed <= maxUnconfirmed, `${device}: stored less accepted is ${unconfirmed}`);
    return rows.map(({ sample }) => sample);
  }, DEADLINE_MS);
}

function isSameSample(a: Sample, b: Sample | undefined): boolean {
  return a.every((value, at) => Math.abs(value - (b?.[at] ?? Infinity)) < (at === 0 ? 0.015 : 0.00006));
}

/**
 * Checks each stored sample against the sensor model's trace. Returns how many readings the node produced, from the first
 * stored one on, without getting them accepted.
 */
async function countMissing(world: World, device: string, node: LinuxNode): Promise<number> {
  const stored = await storedSamples(world, device, node);
  const trace = readFileSync(String(optionsOf(world, device)['trace']), 'utf8')
    .trim()
    .split('\n');
  const produced = trace.map((line) => line.split(' ').map(Number) as unknown as Sample);
  const first = produced.findIndex((sample) => isSameSample(sample, stored[0]));
  assert.ok(first >= 0 && first < 70, `${device} starts at sample ${first}`);
  let matched = 0;
  for (const sample of produced.slice(first)) if (isSameSample(sample, stored[matched])) matched++;
  assert.equal(matched, stored.length, `${device} stored ${stored[matched]?.join()}, which its sensor never produced`);
  assert.deepEqual(
    ['rejected', 'fifo_overruns', 'sensor_errors'].map((name) => node.counter(name)),
    [0, 0, 0],
  );
  return 3 * (produced.length - first) - node.counter('accepted');
}

/** Each station's motion in m/s2 with gravity, from LEAD_S before the origin. Times are relative to the origin. */
function readQuake(): Map<string, Sample[]> {
  const stations = new Map<string, Sample[]>();
  for (const line of gunzipSync(readFileSync(join(RECORDINGS, QUAKE.file)))
    .toString()
    .trim()
    .split('\n')) {
    const { device_id: id, device_t: lastS, sr: rate, ...gal } = recordSchema.parse(JSON.parse(line));
    const samples = stations.get(id) ?? [];
    stations.set(id, samples);
    for (const [at, x] of gal.x.entries()) {
      const seconds = lastS - (gal.x.length - 1 - at) / rate - QUAKE.originS;
      if (seconds >= -LEAD_S)
        samples.push([seconds, x / 100, (gal.y[at] ?? NaN) / 100, (gal.z[at] ?? NaN) / 100 + 9.80665]);
    }
  }
  return stations;
}

async function replayEarthquake(world: World, context: TestContext): Promise<void> {
  await world.platform.applyRules('deploy/rules/earthquake.json');
  using subscriber = await connectSubscriber(world.platform.alertsUrl, world.platform.createAlertToken);
  const positions = stationsSchema.parse(JSON.parse(readFileSync(join(RECORDINGS, 'devices.json'), 'utf8')));
  const stations = [];
  for (const [device, samples] of [...readQuake()].slice(0, 6)) {
    const { latitude: lat, longitude: lon } =
      positions.find((each) => each.device_id === device) ?? assert.fail(device);
    const replay = join(world.platform.folder, `${device}.txt`);
    writeFileSync(replay, samples.map((sample) => sample.join(' ')).join('\n'));
    stations.push({
      device,
      replay,
      firstS: samples[0]?.[0] ?? NaN,
      token: await createToken(world, { device, lat, lon }),
    });
  }

  const originS = Date.now() / 1000 + LEAD_S + 2;
  const nodes = new Map<string, LinuxNode>();
  context.after(() => Promise.all([...nodes.values()].map((node) => node[Symbol.asyncDispose]())));
  for (const [index, { device, replay, firstS, token }] of stations.entries()) {
    const sensor = { sensor: index % 2 === 0 ? 'adxl355' : 'lsm6dso', 'clock-error': 1.6 * index - 4 };
    const options = { ...optionsOf(world, device), ...sensor, replay, start: originS + firstS };
    nodes.set(device, await startLinuxNode(options, token));
  }

  const located = await eventually(() => {
    const origins = subscriber.alerts.flatMap(({ evidence }) => ('origin' in evidence ? (evidence.origin ?? []) : []));
    return origins.at(-1) ?? assert.fail('no earthquake was located');
  }, DEADLINE_MS);
  assert.ok(
    distanceM(located, QUAKE) < 20_000 && Math.abs(located.time_us / 1e6 - originS) < 3,
    JSON.stringify(located),
  );
  await Promise.all([...nodes.values()].map((node) => node.stop()));
  for (const [device, node] of nodes) assert.equal(await countMissing(world, device, node), 0);
  assert.deepEqual(
    subscriber.alerts.filter(({ kind }) => kind === 'raised').map(({ rule }) => rule),
    ['earthquake'],
  );
}

/** Uses a second ingest, so that its failures do not affect the other nodes. */
async function surviveFailures(world: World): Promise<void> {
  const port = await findFreePort();
  const settings = { ...world.platform.settingsOf('ingest'), TELLTALE_INGEST_PORT: String(port) };
  const start = async (device: string, options: NodeOptions) =>
    await startLinuxNode(
      { ...optionsOf(world, device), url: `http://127.0.0.1:${port}`, simulate: true, ...options },
      await createToken(world, { device }),
    );
  await using first = await startService('ingest', settings);
  await using adxl355 = await start('adxl355', {});
  await using lsm6dso = await start('lsm6dso', { sensor: 'lsm6dso', 'clock-error': -3 });
  await using small = await start('small-queue', { 'queue-kb': 16 });
  const nodes = [adxl355, lsm6dso, small];
  await Promise.all(nodes.map((node) => node.delivers(100)));

  // A model must catch up after its process was descheduled for longer than the FIFO lasts.
  adxl355.running.signal('SIGSTOP');
  await lsm6dso.delivers(300);
  adxl355.running.signal('SIGCONT');

  first.running.kill('SIGKILL');
  await first.running.exited;
  const afterOutage = adxl355.counter('queued') + 31 * ADXL355_READINGS_PER_S;
  await adxl355.until('30 s offline', () => adxl355.counter('queued') > afterOutage);
  {
    const redis = await standBefore(world.platform.redis.url);
    await using link = redis.server;
    const throttled = { ...settings, REDIS_URL: redis.url, TELLTALE_INGEST_LIMIT_DEVICE_PER_S: '1' };
    await using _throttled = await startService('ingest', throttled);
    await Promise.all(nodes.map((node) => node.logs(/HTTP 429/)));
    link.cutOff = true;
    await Promise.all(nodes.map((node) => node.logs(/HTTP 503/)));
    link.cutOff = false;
  }
  await using _recovered = await startService('ingest', settings);
  await Promise.all(nodes.map((node) => node.delivers(500)));
  // The other two still hold back their oldest readings, which SIGTERM must release.
  await small.until('caught up', () => small.counter('queued') < 100);
  await eventually(async () => {
    const { rows } = await world.database.query(
      `SELECT device_id, max(value) FROM all_readings JOIN metrics USING (device_id, metric_id)
       WHERE name = 'queue_dropped' GROUP BY device_id`,
    );
    assert.deepEqual(rows, [{ device_id: 'small-queue', max: small.counter('overflowed') }]);
  }, DEADLINE_MS);
  await Promise.all(nodes.map((node) => node.stop()));

  assert.equal(await countMissing(world, 'adxl355', adxl355), 0);
  assert.equal(await countMissing(world, 'lsm6dso', lsm6dso), 0);
  assert.match(small.log, /the queue is full/);
  assert.equal(await countMissing(world, 'small-queue', small), small.counter('overflowed'));
}

async function rotateAndRestartOverTls(world: World): Promise<void> {
  await using certificates = await openCertificates();
  using proxy = await startTlsServer(certificates, 'localhost', (socket) => {
    const upstream = connect(Number(new URL(world.platform.ingestUrl).port), '127.0.0.1');
    socket.on('close', () => upstream.destroy());
    socket.pipe(upstream.on('error', () => socket.destroy())).pipe(socket);
  });
  const options: NodeOptions = { ...optionsOf(world, 'tls'), url: proxy.url, ca: certificates.path('ca.pem') };
  const [tokenFile, replay] = [certificates.path('token'), certificates.path('recording')];
  writeFileSync(tokenFile, `${await createToken(world, { device: 'tls' })}\n`);

  await using node = await startLinuxNode({ ...options, simulate: true, 'token-file': tokenFile });
  await node.delivers(1);
  node.running.signal('SIGUSR1');
  await node.logs(/key rotated/);
  await node.stop();
  assert.equal(await countMissing(world, 'tls', node), 0);
  assert.equal(statSync(String(options['state'])).mode & 0o777, 0o600);

  await world.platform.register((registry) => registry.revokeKey('tls', '1'));
  writeFileSync(replay, '# seconds, x, y, z\n10, 1, -2, 9.8\n11, 1, -2, 9.8\n');
  await using restarted = await startLinuxNode({ ...options, replay });
  assert.equal((await restarted.running.exited).code, 0, restarted.log);
  assert.ok(restarted.counter('accepted') > ADXL355_READINGS_PER_S);
}

// The scenarios run in real time and mostly wait, so they share a platform and run concurrently.
test('Linux nodes on a running platform', { concurrency: true }, async (context) => {
  await buildLinuxNode();
  await using platform = await startPlatform();
  const database = new pg.Pool({ connectionString: platform.stores.databaseUrl, max: 2 });
  const world = { platform, database };
  const skip = skipWithout(RECORDINGS);
  await Promise.all([
    context.test('a recorded earthquake raises one warning', { skip }, (own) => replayEarthquake(world, own)),
    context.test('restarts, a 30 s outage, 503 and 429 lose only what overflows', () => surviveFailures(world)),
    context.test('over TLS, a rotated key survives a restart without a token', () => rotateAndRestartOverTls(world)),
  ]).finally(() => database.end());
});
