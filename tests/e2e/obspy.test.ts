import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { distanceM, pointAtBearing, type Position } from '../../core/geo/position.ts';
import { encodeSenml } from '../../firmware-sim/envelope/encode-senml.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt, type SensorSite } from '../../firmware-sim/ground-motion/shaking.ts';
import { createAccelerationPack, type AccelerationSample } from '../../firmware-sim/pack.ts';
import { makeRecords } from '../../testbed/seismic/make-records.ts';
import { SeedLinkServer } from '../../testbed/seismic/seedlink-server.ts';
import { ApiClient } from '../support/compat/api-client.ts';
import { eventually } from '../support/eventually.ts';
import { findProgram } from '../support/other-programs.ts';
import { startPlatform } from '../support/platform.ts';
import { send } from '../../testbed/protocol/raw-http.ts';
import { seedLink3 } from '../support/seedlink.ts';
import { SignedDevice } from '../../testbed/protocol/signed-device.ts';

/** ObsPy's scripts lie beside the Python that has it. */
const OBSPY = findProgram('obspy-print');
const skip = OBSPY === undefined && 'ObsPy is neither in TELLTALE_TEST_INSTALLATIONS nor in PATH';
const EPICENTRE = { lat: 16.5, lon: -99 };
const STATIONS = 6;
const COUNT = 1e-6;

interface Station extends SensorSite {
  readonly device: SignedDevice;
  readonly apiKey: string;
  readonly sampleUs: number;
  readonly sent: AccelerationSample[];
  nextUs: number;
}

interface Trace {
  readonly id: string;
  readonly startUs: number;
  readonly rateHz: number;
  readonly values: readonly number[];
}

/** The output of obspy-client.py. */
interface Findings extends Readonly<Record<'counts' | 'bulk' | 'accelerations', readonly Trace[]>> {
  readonly events: readonly (Position & { timeMs: number; magnitude: number; picks: readonly string[] })[];
  readonly stations: readonly (Position & { code: string })[];
  readonly exampleOutput: string;
  readonly mergedTraces: number;
  readonly stationXmlErrors: readonly string[];
  readonly isValidQuakeMl: boolean;
  readonly otherZoneFinds: readonly boolean[];
  readonly warnings: readonly string[];
}

async function registerStation(admin: ApiClient, index: number, startUs: number): Promise<Station> {
  const device = new SignedDevice(`coast-${index}`);
  const position = pointAtBearing(EPICENTRE, (360 * index) / STATIONS, 10_000 + 3000 * index);
  const { api_key: apiKey } = await admin.call<{ api_key: string }>('POST', '/devices', {
    id: device.id,
    position: { type: 'Point', coordinates: [position.lon, position.lat] },
    public_key: Buffer.from(device.key().publicKey).toString('base64url'),
  });
  // No station runs at exactly 25 Hz.
  return { index, position, sampleUs: 39_871 + 53 * index, device, apiKey, sent: [], nextUs: startUs };
}

/** Sends the station's samples up to `untilUs`. Its rate drifts slowly, and its timestamps jitter. */
async function sendUntil(port: number, station: Station, quake: Quake, untilUs: number): Promise<void> {
  const { device, apiKey, sent } = station;
  const first = sent.length;
  for (; station.nextUs < untilUs; station.nextUs += station.sampleUs + Math.floor(sent.length / 50)) {
    const timeUs = station.nextUs + ((sent.length * 7919) % 3000);
    const [x, y, z] = groundAccelerationAt(station, quake, timeUs);
    const [nx, ny, nz] = sensorNoiseAt(quake.seed, station.index, timeUs - quake.originMs * 1000, 0.0005);
    sent.push({ timeUs, acceleration: [x + nx, y + ny, z + nz + 9.81] });
  }
  const body = encodeSenml(createAccelerationPack(device.id, sent.slice(first)));
  await eventually(async () => {
    const reply = await send(port, device.request({ apiKey, body }));
    assert.equal(reply.status, 202, reply.body);
  });
}

async function importZone(admin: ApiClient, name: string, { lat, lon }: Position): Promise<void> {
  const ring = [-1, 1, 1, -1, -1].map((east, corner) => [lon + east, corner === 2 || corner === 3 ? lat + 1 : lat - 1]);
  const content = Buffer.from(JSON.stringify({ type: 'Polygon', coordinates: [ring] })).toString('base64');
  await admin.call('POST', '/zones/imports', { name: `${name}.geojson`, content });
}

async function runObspy(input: object): Promise<Findings> {
  const python = join(dirname(OBSPY ?? ''), 'python3');
  // A zone other than UTC would reveal a time that is read as local.
  const options = { maxBuffer: 2 ** 26, env: { TZ: 'America/Mexico_City' } };
  const running = promisify(execFile)(python, ['tests/support/obspy-client.py'], options);
  running.child.stdin?.end(JSON.stringify(input));
  return JSON.parse((await running).stdout) as Findings;
}

function assertMatches(traces: readonly Trace[], sent: readonly AccelerationSample[], axis: number): void {
  const samples = traces.flatMap(({ id, startUs, rateHz, values }) =>
    values.map((value, index) => ({ id, value, rateHz, timeUs: startUs + (index * 1e6) / rateHz })),
  );
  assert.equal(samples.length, sent.length);
  for (const [index, { timeUs, acceleration }] of sent.entries()) {
    const got = samples[index]!;
    assert.ok(Math.abs(got.value - acceleration[axis]!) <= COUNT, `value ${index} of ${got.id}`);
    assert.ok(Math.abs(got.timeUs - timeUs) <= 0.5e6 / got.rateHz, `time ${index} of ${got.id}`);
  }
}

test('ObsPy gets the earthquake, its stations and their waveforms, and another zone nothing', { skip }, async () => {
  await using platform = await startPlatform();
  await platform.start('api');
  const admin = await new ApiClient(platform.consoleUrl).signInByLink(await platform.createWelcomeLink());
  await importZone(admin, 'coast', EPICENTRE);
  await importZone(admin, 'abroad', { lat: 47, lon: 19 });
  const [token, otherZoneToken] = await Promise.all(
    ['coast', 'abroad'].map(async (zone) => {
      const body = { name: zone, scopes: ['read'], zones: [zone] };
      return (await admin.call<{ secret: string }>('POST', '/tokens', body)).secret;
    }),
  );
  const startUs = (Date.now() - 40_000) * 1000;
  const stations: Station[] = [];
  for (let index = 0; index < STATIONS; index += 1) stations.push(await registerStation(admin, index, startUs));
  await platform.applyRules('deploy/rules/earthquake.json');

  const quake: Quake = { ...EPICENTRE, originMs: Date.now() - 5000, depthKm: 15, magnitude: 6, seed: 1 };
  const port = Number(new URL(platform.ingestUrl).port);
  let sentUs = startUs;
  const sendNext = async (durationUs: number): Promise<void> => {
    sentUs += durationUs;
    await Promise.all(stations.map((station) => sendUntil(port, station, quake, sentUs)));
  };
  await sendNext(3e6);
  // The first station loses one sample, and the second two seconds.
  stations[0]!.nextUs += stations[0]!.sampleUs;
  stations[1]!.nextUs += 2e6;
  await eventually(async () => {
    while (sentUs + 1e6 <= Date.now() * 1000) await sendNext(sentUs < quake.originMs * 1000 - 5e6 ? 5e6 : 1e6);
    const { items } = await admin.call<{ items: unknown[] }>('GET', '/alerts');
    assert.ok(items.length > 0, 'no earthquake was detected');
  }, 60_000);
  const [start, end] = [startUs - 1e6, sentUs + 1e6].map((timeUs) => new Date(timeUs / 1000).toISOString());
  await eventually(async () => {
    const headers = { authorization: `Bearer ${token}` };
    const csv = await (await fetch(`${platform.consoleUrl}/v1/readings/export?from=${start}`, { headers })).text();
    assert.equal(csv.split('\n').length - 2, 3 * stations.flatMap(({ sent }) => sent).length, 'stored readings');
  });

  const [, snippet = ''] = /```python\n([^`]+)```/.exec(readFileSync('docs/seismology.md', 'utf8')) ?? [];
  const example = snippet.replace('http://127.0.0.1:8082', platform.consoleUrl);
  const found = await runObspy({ url: platform.consoleUrl, token, otherZoneToken, start, end, example });
  assert.match(found.exampleOutput, /^\d+ Trace\(s\) in Stream:\s+XX\.COAS0\.\.BN1/);
  assert.deepEqual([found.warnings, found.stationXmlErrors, found.isValidQuakeMl], [[], [], true]);
  assert.deepEqual(found.otherZoneFinds, [false, false, false]);
  for (const { index, position, sent } of stations) {
    const code = found.stations.find((station) => distanceM(station, position) < 1)?.code;
    for (const axis of [0, 1, 2]) {
      const traces = found.accelerations.filter(({ id }) => id === `XX.${code}..BN${axis + 1}`);
      assert.equal(traces.length, index < 2 ? 2 : 1, `traces of ${code}`);
      assertMatches(traces, sent, axis);
    }
  }
  assert.deepEqual(found.bulk, found.counts);
  assert.equal(found.mergedTraces, 3 * STATIONS);

  const [event, ...others] = found.events;
  assert.ok(event !== undefined && others.length === 0, `${found.events.length} events`);
  assert.ok(
    distanceM(event, EPICENTRE) < 20_000 && Math.abs(event.timeMs - quake.originMs) < 3000,
    JSON.stringify(event),
  );
  assert.ok(event.magnitude > 4 && event.magnitude < 7.5, JSON.stringify(event));
  assert.ok(event.picks.length >= 3);
  for (const pick of event.picks)
    assert.ok(
      found.counts.some(({ id }) => id === pick),
      `${pick} has no waveform`,
    );
});

test("ObsPy's SeedLink client lists and reads the records of the testbed's server", { skip }, async () => {
  const trace = { channel: 'XX.A.00.HNZ', startUs: Date.UTC(2020, 1, 1) * 1000 + 123_457, rateHz: 100 };
  // Grows through every Steim-2 packing.
  const counts = Array.from({ length: 4000 }, (_, index) => Math.round(Math.sin(index) * 2 ** (index / 150)) + 0);
  await using server = await SeedLinkServer.start([trace.channel], seedLink3());
  const args = ['tests/support/obspy-seedlink.py', server.address, String(counts.length)];
  const running = promisify(execFile)(join(dirname(OBSPY ?? ''), 'python3'), args, { timeout: 120_000 });
  await eventually(
    () => assert.ok(server.subscribed === 1 || running.child.exitCode !== null, 'no subscription'),
    120_000,
  );
  for (const { record } of makeRecords({ ...trace, counts })) server.publish(record);
  assert.deepEqual(JSON.parse((await running).stdout), { listed: [trace.channel], traces: [{ ...trace, counts }] });
});
