import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Registry } from '../../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../../testbed/registry/threshold-rule.ts';
import { openCertificates, type Certificates } from '../../../support/certificates.ts';
import { createDetecting, readTransitions } from '../../../support/detecting.ts';
import { eventually } from '../../../support/eventually.ts';
import { giveToken } from '../../../support/give-token.ts';
import { EVERY_SHARD } from '../../../support/held.ts';
import { openIngestPlatform, type IngestPlatform } from '../../../support/ingest-platform.ts';
import { createPersisting, persistAll, type Persisting } from '../../../support/persisting.ts';
import { createProjector, projectNow } from '../../../support/projecting.ts';
import { startRegistryWorker } from '../../../support/registry-worker.ts';
import { startIngestHere, type RunningIngest } from '../../../support/running-ingest.ts';
import { readStoredRows } from '../../../support/stored-rows.ts';
import { buildSketches } from './build-sketches.ts';
import { HostBoard, LOOP_MS, type SketchSettings } from './host-board.ts';

type Sketch = keyof typeof programs;

const LOOP_STACK_BYTES = 8192;
const QUEUE_CAPACITY = 200;

let folder: string;
let programs: Awaited<ReturnType<typeof buildSketches>>;
let certificates: Certificates;
let platform: IngestPlatform;
let secureIngest: RunningIngest;
let worker: AsyncDisposable;
let persisting: Persisting;
let devices = 0;

before(async () => {
  folder = await mkdtemp(join(tmpdir(), 'telltale-arduino-'));
  programs = await buildSketches(folder);
  certificates = await openCertificates();
  await certificates.issue('ingest', 'DNS:localhost');
  platform = await openIngestPlatform();
  secureIngest = await startIngestHere(platform.stores.server.url, {
    TELLTALE_INGEST_TLS_CERT_PATH: certificates.path('ingest.pem'),
    TELLTALE_INGEST_TLS_KEY_PATH: certificates.path('ingest.key'),
  });
  worker = startRegistryWorker(platform.stores);
  persisting = createPersisting(platform.stores);
});
after(async () => {
  for (const resource of [worker, secureIngest, platform, certificates]) await resource[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function openBoard(sketch: Sketch, changes: Partial<SketchSettings> = {}): Promise<HostBoard> {
  devices += 1;
  return new HostBoard(programs[sketch], {
    URL:
      sketch === 'secureThermometer' ? `https://localhost:${secureIngest.port}` : `http://127.0.0.1:${platform.port}`,
    DEVICE: `board-${devices}`,
    TOKEN: await giveToken(platform.stores),
    AUTHORITY: await readFile(certificates.path('ca.pem'), 'utf8'),
    ...changes,
  });
}

async function change(write: (registry: Registry) => Promise<unknown>): Promise<void> {
  await write(new Registry(platform.stores.database));
  await projectNow(platform.stores, createProjector(platform.stores));
}

async function stored({ settings }: HostBoard) {
  await persistAll(persisting.loop, platform.stores.redis);
  return await readStoredRows(platform.stores.database, settings.DEVICE);
}

const valueOf = (bits: string | null) => (bits === null ? undefined : Buffer.from(bits, 'hex').readDoubleBE());

/** Each reading is stored once, with the time at which it was measured. */
async function assertStored(board: HostBoard, expected = board.measured): Promise<void> {
  const rows = (await stored(board)).filter(({ metric, unit }) => metric === 'temperature' && unit === 'Cel');
  const readings = rows.map((row) => ({
    timeMs: Math.round(Number(row.timeUs) / 1000),
    value: valueOf(row.valueBits),
  }));
  assert.deepEqual(readings, expected, [...new Set(board.serial)].join('\n'));
}

/** Gives the next reply to `path` a fate, and delivers all others. */
function interruptOnce(board: HostBoard, path: string, fate: 'lost' | 'silent' | 'reset'): void {
  board.fateOf = (requested) => {
    if (requested !== path) return 'delivered';
    board.fateOf = () => 'delivered';
    return fate;
  };
}

function assertPrintedOnce(board: HostBoard, pattern: RegExp): void {
  assert.equal(board.serial.filter((line) => pattern.test(line)).length, 1, board.serial.join('\n'));
}

const count = (length: number) => Array.from({ length }, (_, index) => index);

for (const sketch of ['thermometer', 'secureThermometer'] as const) {
  test(`${sketch} sends its first reading once Wi-Fi is up, each other at once, and raises an alert`, async (context) => {
    const { stores } = platform;
    await change((registry) =>
      registry.applyRules([thresholdRule({ scope: { metrics: ['temperature'] }, limit: 300 })]),
    );
    const { loop } = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
    {
      await using board = await openBoard(sketch);
      const joinedMs = Date.now() + 3000;
      board.canConnect = () => Date.now() >= joinedMs;
      for (const value of [21.3, 301]) {
        await board.measure(value);
        await assertStored(board);
      }
      assert.deepEqual(board.serial, ['Telltale: enrolled']);
      context.diagnostic(`${board.stackBytes} bytes of stack`);
      assert.ok(board.stackBytes < LOOP_STACK_BYTES, `${board.stackBytes} bytes of stack`);
    }
    await eventually(async () => {
      await loop.pass(EVERY_SHARD);
      assert.match(JSON.stringify(await readTransitions(stores.redis)), new RegExp(`"board-${devices}"`));
    });
  });

  test(`${sketch} loses and doubles nothing through lost replies, an outage and resets`, async () => {
    await using board = await openBoard(sketch);
    interruptOnce(board, '/v1/enrolments', 'lost');
    await board.measure(1);
    assertPrintedOnce(board, /enrolled: recovered from a lost reply/);
    interruptOnce(board, '/v1/telemetry', 'lost');
    await board.measure(2);
    await assertStored(board);

    board.canConnect = () => false;
    await board.measure(3, 4);
    await board.reset();
    await board.measure(5, 6);
    board.canConnect = () => true;
    interruptOnce(board, '/v1/telemetry', 'reset');
    await board.measure(7);
    // A resend that was given a new time would now differ.
    board.advance(2000, 0);
    await board.measure(8);
    await assertStored(board);
  });

  test(`${sketch} reconnects to Wi-Fi after the core has given up, at most once a minute`, async () => {
    await using board = await openBoard(sketch);
    await board.measure(...count(8));
    board.wifi = 'out-of-range';
    const lostMs = Date.now() - LOOP_MS;
    await board.measure(...count(14));
    board.wifi = 'lost';
    await board.measure(...count(14));
    await assertStored(board);
    const timesMs = [lostMs, ...board.reconnectsMs];
    const gapsMs = board.reconnectsMs.map((timeMs, index) => timeMs - timesMs[index]!);
    assert.deepEqual(
      gapsMs.map((ms) => Math.floor(ms / 60_000)),
      [1, 1, 1],
    );
  });
}

test('an outage takes a tenth of the time at most, and is printed once', async () => {
  await using board = await openBoard('thermometer');
  await board.measure(100);
  interruptOnce(board, '/v1/telemetry', 'silent');
  assert.deepEqual(await board.measure(101, 102), [12_000, 0]);
  await board.measure(...count(10));
  board.serial.length = 0;
  board.canConnect = () => {
    board.advance(3000);
    return false;
  };
  const busyMs = await board.measure(...count(20));
  assert.deepEqual([...new Set(busyMs)], [3000, 0]);
  assert.ok(busyMs.reduce((sum, ms) => sum + ms) <= 0.11 * 20 * LOOP_MS, busyMs.join());
  board.canConnect = () => true;
  await board.measure(103, 104, 105);
  await assertStored(board);
  assert.match(
    board.serial.join('\n'),
    /^Telltale: cannot connect to 127\.0\.0\.1:\d+\. Check the Wi-Fi.*\n.*connected.*$/,
  );
});

test('readings keep their times while micros() wraps', async () => {
  await using board = await openBoard('thermometer');
  await board.measure(1);
  board.canConnect = () => false;
  await board.measure(2);
  board.advance(2 ** 22 + 2 ** 18);
  board.canConnect = () => true;
  await board.measure(3);
  await assertStored(board);
});

test('a deep-sleep sensor that has never known the time keeps the readings of many wake-ups', async () => {
  await using board = await openBoard('deepSleep');
  board.canConnect = () => false;
  const busyMs = await board.measure(...count(10));
  assert.ok(Math.max(...busyMs) <= 15_000, busyMs.join());
  board.canConnect = () => true;
  await board.measure(1.5);
  await assertStored(board);
});

test('a full queue keeps the newest readings and the number of dropped ones, also through a reset', async () => {
  await using board = await openBoard('thermometer');
  await board.measure(0.5);
  board.canConnect = () => false;
  await board.measure(...count(QUEUE_CAPACITY + 2));
  await board.reset();
  board.canConnect = () => true;
  await board.measure(1.5);
  await assertStored(board, board.measured.toSpliced(1, 3));
  const report = (await stored(board)).find(({ metric }) => metric === 'queue_dropped');
  assert.equal(valueOf(report?.valueBits ?? null), 3);
});

test('a reading whose reply was lost is stored once, although the timer drifts by minutes in deep sleep', async () => {
  await using board = await openBoard('deepSleep');
  for (const driftMs of [120_000, -120_000]) {
    board.fateOf = (path) => (path === '/v1/telemetry' ? 'lost' : 'delivered');
    await board.measure(1);
    board.advance(3_600_000, 3_600_000 + driftMs);
    board.fateOf = () => 'delivered';
    board.serial.length = 0;
    await board.measure(2);
    assert.deepEqual(board.serial, []);
  }
  await assertStored(board);
});

test('a power cut loses the unsent readings, but not the key', async () => {
  await using board = await openBoard('thermometer');
  await board.measure(1);
  board.canConnect = () => false;
  await board.measure(2);
  await board.cutPower();
  board.canConnect = () => true;
  await board.measure(3);
  await assertStored(board, board.measured.toSpliced(1, 1));
});

test('every kind of value and temporary strings arrive intact, and each bad reading is explained once', async () => {
  await using board = await openBoard('values');
  const joinedMs = Date.now() + 15_000;
  board.canConnect = () => Date.now() >= joinedMs;
  await board.measure(0);
  const rows = await stored(board);
  const values = new Map(rows.map(({ metric, unit, valueBits }) => [metric, [valueOf(valueBits), unit]]));
  const expected = {
    early: [1, null],
    probe0: [0, 'Cel'],
    probe1: [1, 'Cel'],
    float: [21.3, 'Cel'],
    precise: [1013.2501, null],
    double: [47.4979123456, null],
    unsigned: [4e9, null],
    byte: [200, null],
    door: [undefined, null],
    ...Object.fromEntries(count(20).map((index) => [`a_rather_long_name_for_a_metric_${index}`, [index, null]])),
  };
  assert.deepEqual(Object.fromEntries(values), expected, board.serial.join('\n'));
  assertPrintedOnce(board, /fridge: .*"Celsius" is not a SenML unit.*Correct the call of add/);
  assertPrintedOnce(board, /"living room": the name .*is invalid\. A name has/);
  assertPrintedOnce(board, /"broken": the value is NaN.*Check the sensor/);
  const flushes = board.serial.filter((line) => !line.startsWith('Telltale: '));
  assert.deepEqual(flushes, ['0', '1', '1']);
});

test('a mistake in the sketch is printed once, with its fix', async () => {
  await certificates.issueBySelf('stranger');
  const stranger = await readFile(certificates.path('stranger.pem'), 'utf8');
  const mistakes: readonly (readonly [Sketch, Partial<SketchSettings>, RegExp])[] = [
    ['thermometer', { URL: '127.0.0.1:8080' }, /"127\.0\.0\.1:8080" is invalid\. Write it as http:/],
    ['thermometer', { URL: `https://localhost:${platform.port}` }, /https URL needs a WiFiClientSecure/],
    ['secureThermometer', { URL: `http://localhost:${platform.port}` }, /http URL needs a WiFiClient,/],
    ['thermometer', { URL: `http://localhost:${secureIngest.port}` }, /no valid reply from .*http or https/],
    ['thermometer', { URL: platform.ingest.adminUrl }, /HTTP 404.*URL in begin\(\) is the address for readings/],
    ['secureThermometer', { AUTHORITY: stranger }, /cannot connect.*certificate in setCACert/],
    ['secureThermometer', { URL: `https://127.0.0.1:${secureIngest.port}` }, /cannot connect.*certificate/],
    ['thermometer', { DEVICE: 'my kitchen' }, /device_id must.*Change the id/],
    ['thermometer', { TOKEN: 'te_...' }, /enrolment_token must.*Copy the whole token/],
    ['thermometer', { TOKEN: '' }, /not registered.*Create a token/],
    ['thermometer', { TOKEN: `te_${'A'.repeat(43)}` }, /unknown, used, expired.*Create a new token/],
  ];
  for (const [sketch, settings, message] of mistakes) {
    await using board = await openBoard(sketch, settings);
    await board.measure(...count(8));
    assertPrintedOnce(board, message);
    assert.equal(board.serial.length, 1, board.serial.join('\n'));
  }
});

test('the printed fixes for a taken id, a changed id and a revoked key work', async () => {
  const taken = await platform.addDevice();
  await using board = await openBoard('thermometer', { DEVICE: taken.id });
  const upload = async (changes: Partial<SketchSettings>) => {
    await board.cutPower();
    board.settings = { ...board.settings, ...changes };
    await board.measure(1);
  };
  await board.measure(1);
  assertPrintedOnce(board, /the id is taken.*Change the id in begin/);
  await upload({ DEVICE: 'cellar' });
  await assertStored(board, board.measured.slice(-1));

  await upload({ DEVICE: 'attic' });
  assertPrintedOnce(board, /key belongs to "cellar", not "attic".*Erase All Flash/);
  await change((registry) => registry.revokeKey('cellar', '1'));
  await upload({ DEVICE: 'cellar' });
  assertPrintedOnce(board, /key-revoked.*Replace hardware.*Erase All Flash/);

  await board.eraseFlash();
  await upload({ DEVICE: 'attic', TOKEN: await giveToken(platform.stores) });
  await assertStored(board, board.measured.slice(-1));
});
