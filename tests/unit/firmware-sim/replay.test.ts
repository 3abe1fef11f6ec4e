import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { placeReplayFleet } from '../../../firmware-sim/fleet/place-replay-fleet.ts';
import type { AccelerationSample } from '../../../firmware-sim/pack.ts';
import { readRecording } from '../../../firmware-sim/replay/recording.ts';
import { ReplaySource } from '../../../firmware-sim/replay/replay-source.ts';
import { scanRecording } from '../../../firmware-sim/replay/scan-recording.ts';

const T0 = 1_580_339_699.55;
const second = (deviceId: string, deviceT: number, gal: number, cloudT = deviceT + 0.4) => ({
  device_id: deviceId,
  device_t: deviceT,
  cloud_t: cloudT,
  sr: 31.25,
  x: [0.07, gal],
  y: [-0.04, 0],
  z: [1.13, -2.5],
});

function record(context: TestContext, records: readonly unknown[], cut = 0): string {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-replay-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const zipped = gzipSync(records.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const path = join(folder, 'r.jsonl.gz');
  writeFileSync(path, zipped.subarray(0, zipped.length - cut));
  const positions = ['018', '017', '999'].map((id) => ({ device_id: id, latitude: 17, longitude: -100 }));
  writeFileSync(join(folder, 'devices.json'), JSON.stringify(positions));
  return path;
}

interface Reported {
  readonly id: string | undefined;
  readonly samples: readonly AccelerationSample[];
  readonly atMs: number;
}

async function replay(
  path: string,
  speed: number,
  startUs: number,
  durationS = 0,
  skipS = 0,
): Promise<readonly Reported[]> {
  const survey = await scanRecording(path);
  const recordedIds = [...survey.deviceIds].sort();
  const source = new ReplaySource({ path, survey, recordedIds, startUs, speed, durationS, skipS });
  const reported: Reported[] = [];
  await source.run(
    (index, samples) => reported.push({ id: recordedIds[index], samples, atMs: Date.now() }),
    new AbortController().signal,
  );
  return reported;
}

test('only the recorded devices make up the fleet, at their places', async (context) => {
  const path = record(context, [second('018', T0, 1), second('017', T0 + 1, 1)]);
  const survey = await scanRecording(path);
  const fleet = placeReplayFleet(path, survey.deviceIds);
  assert.deepEqual(
    fleet.map(({ id, lat, lon }) => [id, lat, lon]),
    [
      ['openeew-017', 17, -100],
      ['openeew-018', 17, -100],
    ],
  );
  assert.equal(survey.records, 2);
});

test('a device without a position is an error that names it', async (context) => {
  const path = record(context, [second('555', T0, 1)]);
  const { deviceIds } = await scanRecording(path);
  assert.throws(() => placeReplayFleet(path, deviceIds), /555/);
});

test('gal become m/s2 by shifting the decimal point, and sample times count back from the last one', async (context) => {
  const startUs = 1_734_567_890_123_456;
  const [first] = await replay(record(context, [second('018', T0, 12.34)]), 1, startUs);
  assert.deepEqual(first?.samples, [
    { timeUs: startUs - 32_000, acceleration: [0.0007, -0.0004, 0.0113] },
    { timeUs: startUs, acceleration: [0.1234, 0, -0.025] },
  ]);
});

test('time runs faster by the speed, for sending and for the readings', async (context) => {
  const startUs = Date.now() * 1000;
  const path = record(context, [second('018', T0, 1), second('017', T0 + 1, 2), second('018', T0 + 4, 3)]);
  const reported = await replay(path, 20, startUs);
  assert.deepEqual(
    reported.map(({ id, samples }) => [id, (samples.at(-1)?.timeUs ?? 0) - startUs]),
    [
      ['018', 0],
      ['017', 50_000],
      ['018', 200_000],
    ],
  );
  // Timers count whole milliseconds.
  for (const { samples, atMs } of reported) assert.ok((atMs + 1) * 1000 >= (samples.at(-1)?.timeUs ?? 0));
  assert.equal((reported[0]?.samples[1]?.timeUs ?? 0) - (reported[0]?.samples[0]?.timeUs ?? 0), 1600);
});

test('a device with a wrong clock is not waited for, and its readings keep its time', async (context) => {
  const startUs = Date.now() * 1000;
  const path = record(context, [second('018', T0, 1), second('017', T0 + 3600, 2, T0 + 0.5), second('018', T0 + 1, 3)]);
  const reported = await replay(path, 20, startUs);
  assert.equal(reported.length, 3);
  assert.ok(reported.at(-1)!.atMs * 1000 < (reported[1]?.samples[0]?.timeUs ?? 0), 'it waited for the wrong clock');
  assert.equal((reported[1]?.samples.at(-1)?.timeUs ?? 0) - startUs, 180_000_000);
});

test('a replay with a duration ends at it', async (context) => {
  const path = record(context, [second('018', T0, 1), second('018', T0 + 10, 2)]);
  assert.equal((await replay(path, 1, Date.now() * 1000, 1)).length, 1);
});

test('a replay can leave out what is quiet', async (context) => {
  const startUs = Date.now() * 1000;
  const path = record(context, [second('018', T0, 1), second('018', T0 + 200, 2), second('018', T0 + 200.5, 3)]);
  const reported = await replay(path, 1, startUs, 0, 200);
  assert.deepEqual(
    reported.map(({ samples }) => (samples.at(-1)?.timeUs ?? 0) - startUs),
    [0, 500_000],
  );
});

test('a recording is read zipped or not, with blank lines and line ends of Windows, in any encoding that names itself', async (context) => {
  const path = record(context, []);
  const text = [second('018', T0, 1), second('017', T0 + 1, 2)].map((each) => JSON.stringify(each)).join('\r\n\r\n');
  for (const bytes of [
    Buffer.from(`${text}\n`),
    Buffer.from(`\ufeff${text}\r\n\r\n`),
    Buffer.from(`\ufeff${text}`, 'utf16le'),
    gzipSync(`${text}\n\n`),
  ]) {
    writeFileSync(path, bytes);
    assert.equal((await scanRecording(path)).records, 2);
  }
});

test('a recording that is cut off or holds something else is an error, not an end', async (context) => {
  await assert.rejects(
    scanRecording(record(context, [second('018', T0, 1)], 12)),
    /cannot be read to its end: its gzip compression is damaged, or its end is missing$/,
  );
  await assert.rejects(scanRecording(record(context, [{ device_id: '018' }])), /:1 is not a record/);
  await assert.rejects(scanRecording(record(context, [])), /no records/);
  await assert.rejects(scanRecording('/nonexistent.jsonl.gz'), /there is no such file$/);
  const path = record(context, []);
  writeFileSync(path, Buffer.from('{"device_id": "Süd"}', 'latin1'));
  await assert.rejects(scanRecording(path), /it is not UTF-8; save it as UTF-8$/);
});

test('reading may stop early', async (context) => {
  const path = record(
    context,
    Array.from({ length: 2000 }, (_, i) => second('018', T0 + i, i)),
  );
  let count = 0;
  for await (const _ of readRecording(path)) {
    count += 1;
    if (count === 3) break;
  }
  assert.equal(count, 3);
});
