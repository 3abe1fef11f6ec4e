import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { appendFile, copyFile, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { replaceHardware } from '../../../../control/fleet/enrolment/replace-hardware.ts';
import { ADMIN, valueOf } from '../../../../testbed/registry/control.ts';
import { Registry } from '../../../../testbed/registry/registry.ts';
import { thresholdRule } from '../../../../testbed/registry/threshold-rule.ts';
import { RELEASE_COMMITS } from '../../../../testbed/releases/releases.ts';
import { buildOtherTime } from '../../../../testbed/stack/other-time.ts';
import { openScratchFolder } from '../../../../testbed/stack/scratch-folder.ts';
import { openCertificates, type Certificates } from '../../../support/certificates.ts';
import { createDetecting, describeTransitions, type Detecting } from '../../../support/detecting.ts';
import { eventually } from '../../../support/eventually.ts';
import { giveToken } from '../../../support/give-token.ts';
import { EVERY_SHARD } from '../../../support/held.ts';
import { openIngestPlatform, type IngestPlatform } from '../../../support/ingest-platform.ts';
import { createPersisting, persistAll, type Persisting } from '../../../support/persisting.ts';
import { createProjector, projectNow } from '../../../support/projecting.ts';
import { startFaultyProxy } from '../../../support/python/faulty-proxy.ts';
import {
  PYTHONS,
  pythonTool,
  skipWithoutPython as skip,
  startInterpreter,
  type Python,
} from '../../../support/python/interpreter.ts';
import { startRegistryWorker } from '../../../support/registry-worker.ts';
import { DEFAULT_LIMITS, startIngestHere } from '../../../support/running-ingest.ts';

const DAY_S = 86_400;
/** The client's estimate of the server's time can be off by half a round trip, which is long on a busy machine. */
const TIME_TOLERANCE_MS = 1000;

let platform: IngestPlatform;
let worker: AsyncDisposable;
let persisting: Persisting;
let detecting: Detecting;
let certificates: Certificates;
let otherTime: Awaited<ReturnType<typeof buildOtherTime>>;
let devices = 0;

before(async () => {
  platform = await openIngestPlatform(DEFAULT_LIMITS);
  const { stores } = platform;
  worker = startRegistryWorker(stores);
  persisting = createPersisting(stores);
  detecting = createDetecting({ reader: stores.openRedis('test-detect'), redis: stores.redis });
  await change((registry) => registry.applyRules([thresholdRule({ scope: { metrics: ['temperature'] }, limit: 20 })]));
  certificates = await openCertificates();
  for (const name of ['server', 'renewed']) await certificates.issue(name, 'DNS:localhost');
  await certificates.issue('elsewhere', 'DNS:elsewhere.example');
  await certificates.issueBySelf('stranger');
  otherTime = await buildOtherTime(0);
});
after(async () => {
  for (const each of [otherTime, certificates, worker, platform]) await each[Symbol.asyncDispose]();
});

async function change(write: (registry: Registry) => Promise<unknown>): Promise<void> {
  await write(new Registry(platform.stores.database));
  await projectNow(platform.stores, createProjector(platform.stores));
}

async function readCertificate(name: string) {
  return {
    key: await readFile(certificates.path(`${name}.key`)),
    cert: await readFile(certificates.path(`${name}.pem`)),
  };
}

/** A device's folder, token and link to ingest. */
async function openBoard(python: Python, certificate?: string) {
  devices += 1;
  const id = `py-${devices}`;
  const token = await giveToken(platform.stores);
  const folder = await openScratchFolder(tmpdir(), 'telltale-python-');
  const tls = certificate === undefined ? undefined : await readCertificate(certificate);
  const proxy = await startFaultyProxy(platform.port, tls);
  const start = (clockAheadS = 0) =>
    startInterpreter(python, folder.path, { ...otherTime.environment, OTHER_TIME_AHEAD_S: String(clockAheadS) });
  return {
    id,
    token,
    proxy,
    start,
    path: (name: string) => join(folder.path, name),
    async boot(clockAheadS = 0, options = '') {
      const device = start(clockAheadS);
      await device.run(`d = Device("${proxy.url}", "${id}", token="${token}"${options})`);
      return device;
    },
    /** Starts with a disk that the test can fill or make read-only, and that the next start finds as it was left. */
    async startWithDisk(clockAheadS = 0) {
      await copyFile('tests/support/python/disk.py', join(folder.path, 'disk.py'));
      const device = start(clockAheadS);
      await device.run('sys.path.append(__import__("os").getcwd()); import disk, os');
      return device;
    },
    /** Code that creates the device as `d`. */
    create: `d = Device("${proxy.url}", "${id}", token="${token}")`,
    /** Returns code that makes `Device` that of release 0.6.0. */
    async installOldClient() {
      const source = execFileSync('git', ['show', `${RELEASE_COMMITS['0.6.0']}:clients/python/telltale.py`]);
      await writeFile(join(folder.path, 'old.py'), source);
      if (python === 'MicroPython') {
        // Two clients do not fit the heap while one is being compiled.
        execFileSync(pythonTool('mpy-cross'), ['old.py'], { cwd: folder.path });
        await rm(join(folder.path, 'old.py'));
      }
      return 'import old; old.print = telltale.print; Device = old.Device';
    },
    async stored() {
      await persistAll(persisting.loop, platform.stores.redis);
      const { rows } = await platform.stores.database.query<{ name: string; unit: string; value: unknown; ms: number }>(
        `SELECT name, unit, coalesce(to_json(value), to_json(value_string), to_json(value_bool)) AS value,
                extract(epoch FROM time)::float8 * 1000 AS ms
         FROM all_readings JOIN metrics USING (device_id, metric_id) WHERE device_id = $1 ORDER BY time`,
        [id],
      );
      return rows;
    },
    async values(metric = 'n') {
      return (await this.stored()).filter(({ name }) => name === metric).map(({ value }) => value);
    },
    async [Symbol.asyncDispose]() {
      await proxy[Symbol.asyncDispose]();
      await folder[Symbol.asyncDispose]();
    },
  };
}

const aheadTo1970 = (): number => 100 - Math.floor(Date.now() / 1000);

const upTo = (count: number, from = 0): number[] => Array.from({ length: count - from }, (_, index) => from + index);
const countMatches = (log: readonly string[], pattern: RegExp): number =>
  log.filter((line) => pattern.test(line)).length;

function assertBetween(ms: number | undefined, from: number, to: number): void {
  assert.ok(ms !== undefined && ms > from - TIME_TOLERANCE_MS && ms < to + TIME_TOLERANCE_MS, `${from} ${ms} ${to}`);
}

for (const python of PYTHONS) {
  for (const scheme of ['http', 'https']) {
    test(`${python}, ${scheme}: the manual's script alerts, and loses and doubles nothing`, { skip }, async () => {
      await using board = await openBoard(python, scheme === 'https' ? 'server' : undefined);
      const manual = await readFile('docs/build-a-sensor.md', 'utf8');
      const script = (/```python\n(.+?)```/s.exec(manual)?.[1] ?? '')
        .replace('http://192.168.1.5:8080', board.proxy.url)
        .replace('"kitchen"', `"${board.id}"`)
        .replace('"te_..."', `"${board.token}", ca="${certificates.path('ca.pem')}"`);
      const rounds: (readonly [from: number, to: number])[] = [];
      const round = async (act: () => Promise<unknown>): Promise<void> => {
        const from = Date.now();
        await act();
        rounds.push([from, Date.now()]);
      };
      const clock = aheadTo1970();
      {
        await using device = board.start(clock);
        board.proxy.isDown = true;
        await round(() => device.run(script));
        board.proxy.isDown = false;
        board.proxy.loseReplyTo = '/v1/enrolments';
        await round(() => device.wake());
        assert.equal(board.proxy.loseReplyTo, undefined, device.log.join('\n'));
      }
      {
        await using device = board.start(clock);
        await round(() => device.run(script));
        assert.equal((await board.stored()).length, rounds.length, device.log.join('\n'));
        board.proxy.loseReplyTo = '/v1/telemetry';
        await round(() => device.wake());
        board.proxy.isDown = true;
        await round(() => device.wake());
        await round(() => device.wake());
        assert.match(device.log.at(-1) ?? '', /no reply from https?:\/\/localhost.+ Readings stay queued/);
      }
      await using device = board.start();
      await round(() => device.run(script));
      board.proxy.isDown = false;
      await round(() => device.wake());
      assert.equal(device.log.at(-1), 'telltale: recovered');

      const stored = await board.stored();
      assert.deepEqual(
        stored.map(({ name, value, unit }) => [name, value, unit]),
        rounds.map(() => ['temperature', 21.5, 'Cel']),
      );
      for (const [index, [from, to]] of rounds.entries()) assertBetween(stored[index]?.ms, from, to);
      await eventually(async () => {
        detecting.view.clear();
        await detecting.loop.pass(EVERY_SHARD);
        const own = (await describeTransitions(platform.stores.redis)).filter((each) => each.includes(`${board.id} `));
        assert.deepEqual(own, [`raised ${board.id} 1`]);
      });
    });
  }

  test(
    `${python}: an expired certificate, or one of another authority or name, gets no request`,
    { skip },
    async () => {
      for (const [certificate, ca, clock] of [
        ['server', 'stranger', 0],
        ['elsewhere', 'ca', 0],
        ['server', 'stranger', aheadTo1970()],
        ['elsewhere', 'ca', aheadTo1970()],
        ['server', 'ca', 400 * DAY_S],
      ] as const) {
        await using board = await openBoard(python, certificate);
        await using device = await board.boot(clock, `, ca="${certificates.path(`${ca}.pem`)}"`);
        assert.equal(await device.evaluate('d.flush()'), false);
        assert.match(device.log.join(), /the certificate of https:\/\/localhost:\d+ is not trusted/);
        assert.deepEqual(board.proxy.forwarded, []);
      }
    },
  );

  test(`${python}: https on a plain port is explained`, { skip }, async () => {
    await using board = await openBoard(python);
    await using device = board.start();
    const options = `token="${board.token}", ca="${certificates.path('ca.pem')}"`;
    await device.run(`Device("https://localhost:${platform.port}", "${board.id}", ${options}).flush()`);
    assert.match(device.log.join(), /Write http:\/\/ instead/);
  });

  test(`${python}: a device without a clock checks a changed certificate too`, { skip }, async () => {
    await using board = await openBoard(python, 'server');
    await using device = await board.boot(aheadTo1970(), `, ca="${certificates.path('ca.pem')}"`);
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
    const requests = board.proxy.forwarded.length;
    board.proxy.serve(await readCertificate('stranger'));
    assert.deepEqual(await device.evaluate('[d.add("n", 1), d.flush(), d.flush()]'), [null, false, false]);
    assert.equal(board.proxy.forwarded.length, requests);
    board.proxy.serve(await readCertificate('renewed'));
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
  });

  test(`${python}: sends numbers, booleans and text, and drops only what the server refuses`, { skip }, async () => {
    await using board = await openBoard(python);
    await using device = board.start();
    await device.run(`d = Device("http://127.0.0.1:${platform.port}", "${board.id}", token="${board.token}")`);
    const text = 'caña "€"\t\n\\ 🌡';
    await device.run(
      `d.add("a", 1, "m"); d.add("b", -0.25); d.add("door", True); d.add("note", ${JSON.stringify(text)})`,
    );
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
    await eventually(async () => assert.equal((await board.stored()).length, 4));
    // Ingest can name the stored unit only once it is projected.
    await projectNow(platform.stores, createProjector(platform.stores));
    await device.run(`
for n in range(2, 40):
    d.add("a", n, "s"); d.add("c", n, "Celsius"); d.add("b", n); d.add("b", float("nan")); d.add("b", None)`);
    assert.deepEqual(await device.evaluate('[d.flush(), d.flush()]'), [false, true]);
    assert.deepEqual(
      (await board.stored()).map(({ value }) => value),
      [1, -0.25, true, text, ...Array.from({ length: 38 }, (_, index) => index + 2)],
    );
    const [, nan, none, unknownUnit, otherUnit, ...others] = device.log;
    assert.match(`${nan} ${none}`, /b: nan is not a value.+b: None is not a value/);
    assert.match(unknownUnit ?? '', /dropped a reading of c: "[^"]+" is not .*Cel\b/);
    assert.match(otherUnit ?? '', /dropped a reading of a: a is stored in m but was sent in s/);
    assert.deepEqual(others, []);
    await device.run('d.add("c", 70, "degF"); d.flush()');
    assert.match(device.log.at(-1) ?? '', /dropped a reading of c: "degF" is not .+ subtract 32/);
    for (const [call, error] of [
      ['d.add("room temperature", 1)', /ValueError: the metric "room temperature" is not valid: use/],
      ['d.add("a", [1])', /TypeError: the value of a is a list/],
      ['d.add("a", "Cel", 21.5)', /TypeError: the unit of a must be a short text/],
      ['d.add("a", "21.5", "Cel")', /TypeError: .+ use float/],
      ['d.add("a", "x" * 4097)', /ValueError: .+ at most 4096/],
      ['Device("192.168.1.5:8080", "a")', /ValueError: .+ write it like http:/],
      ['Device("http://a/v1/telemetry", "a")', /ValueError: .+ without a path/],
      ['Device("http://a", "a\\r\\nb")', /ValueError: the device id/],
      ['Device("https://a", "a", ca="none.pem")', /ValueError: cannot read none.pem/],
      ['Device("http://a", "other")', /ValueError: telltale.json belongs to py-\d+: give other its own/],
    ] as const) {
      await assert.rejects(device.evaluate(call), error);
    }
  });

  test(`${python}: a full queue drops its oldest readings, and reports how many`, { skip }, async () => {
    await using board = await openBoard(python);
    await using device = await board.boot(0, ', queue_bytes=30_000');
    await device.run('for n in range(2000): d.add("n", n)');
    assert.ok((await stat(board.path('telltale.json.queue'))).size <= 30_000);
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
    const values = (await board.stored()).map(({ name, value }) => (name === 'n' ? value : { [name]: value }));
    const dropped = 2000 - (values.length - 1);
    assert.ok(dropped < 1400);
    const kept = Array.from({ length: 2000 - dropped }, (_, index) => dropped + index);
    assert.deepEqual(values, [...kept, { queue_dropped: dropped }]);
    assert.equal(device.log.filter((line) => line.includes('the queue is full')).length, 1);
  });

  test(`${python}: readings keep their times when the clock is set, wrong or lost`, { skip }, async () => {
    await using board = await openBoard(python);
    const from = Date.now();
    const session = async (clock: number, code: string): Promise<void> => {
      await using device = await board.boot(clock);
      await device.run(code);
    };
    await session(0, 'd.add("n", 1)');
    await session(aheadTo1970() + 50, 'd.add("n", 2)');
    await appendFile(board.path('telltale.json.queue'), '\0\0\0\n0\t17\t"n":"n"\t"v":9');
    await session(aheadTo1970(), `d.add("n", 3); time.step(${DAY_S}); d.add("n", 4); assert d.flush()`);
    for (const step of [20, -200, 400 * DAY_S]) {
      await session(0, `d.add("n", 5); assert d.flush(); time.step(${step}); d.add("n", 6); assert d.flush()`);
    }
    const stored = await board.stored();
    assert.deepEqual(
      stored.map(({ value }) => Number(value)).sort((a, b) => a - b),
      [1, 2, 3, 4, 5, 5, 5, 6, 6, 6],
    );
    // The second is dated a second before the third.
    for (const { ms } of stored) assertBetween(ms, from - 1000, Date.now());
  });

  test(
    `${python}: a refusal is logged with its fix, is not repeated at once, and loses nothing`,
    { skip },
    async () => {
      await using board = await openBoard(python);
      const refusal = async (token: string): Promise<string> => {
        await using device = board.start();
        await device.run(`d = Device("${board.proxy.url}", "${board.id}", token="${token}"); d.add("n", 1)`);
        assert.equal(await device.evaluate('d.flush()'), false);
        const requests = board.proxy.forwarded.length;
        assert.deepEqual([await device.evaluate('d.flush()'), board.proxy.forwarded.length], [false, requests]);
        return device.log.join('\n');
      };
      assert.match(await refusal('te_...'), /^telltale: an enrolment token is needed/);
      assert.match(
        await refusal(`te_${'A'.repeat(43)}`),
        /another device: create a new one.+ \/\S*telltale.json has no enrolled key/,
      );
      const flush = async (): Promise<void> => {
        await using device = await board.boot();
        assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
      };
      await flush();
      assert.equal((await board.stored()).length, 2);
      await change((registry) => registry.disableDevice(board.id));
      // Ingest accepts readings until it has learnt of the change.
      assert.match(await eventually(() => refusal('')), /Enable the device/);
      const before = (await board.stored()).length;
      await change((registry) => registry.enableDevice(board.id));
      await eventually(flush);
      assert.equal((await board.stored()).length, before + 1);

      await writeFile(board.path('telltale.json'), '{"key":"12');
      await using device = board.start();
      await assert.rejects(device.run(`Device("${board.proxy.url}", "${board.id}")`), /telltale.json is damaged/);
    },
  );

  for (const fault of ['fill', 'protect']) {
    const disk = fault === 'fill' ? 'a full disk' : 'a read-only disk';
    test(`${python}: with ${disk}, it logs once, sends everything once, and writes again later`, { skip }, async () => {
      await using board = await openBoard(python);
      const from = Date.now();
      {
        await using device = await board.startWithDisk();
        await device.run(`${board.create}; assert d.flush(); d.add("n", 0)`);
      }
      {
        // This reading has no Unix time yet, and the disk will not take its correction.
        await using device = await board.startWithDisk(aheadTo1970());
        await device.run(`${board.create}; d.add("n", 1)`);
      }
      {
        await using device = await board.startWithDisk(aheadTo1970() - 50);
        await device.run(`disk.${fault}(); ${board.create}; d.add("n", 2); time.step(${DAY_S}); d.add("n", 3)`);
        board.proxy.loseReplyTo = '/v1/telemetry';
        assert.deepEqual(await device.evaluate('[d.flush(), d.add("n", 4), d.flush()]'), [false, null, true]);
        assert.equal(countMatches(device.log, /cannot write .+ wait in memory/), 1, device.log.join('\n'));
        // littlefs keeps a short file in its folder's block, even when it is full.
        await device.run(`disk.${fault}(); d.add("note", "x" * 2000); d.add("n", 5); disk.repair(); d.add("n", 6)`);
        assert.match(device.log.at(-1) ?? '', /can be written again/);
      }
      await using device = await board.startWithDisk();
      await device.run(`${board.create}; assert d.flush()`);
      assert.deepEqual(
        (await board.values()).map(Number).sort((a, b) => a - b),
        upTo(7),
      );
      for (const { ms } of await board.stored()) assertBetween(ms, from - 2000, Date.now());
    });
  }

  test(
    `${python}: the queue in memory is bounded, and no token is spent on a key that is not saved`,
    { skip },
    async () => {
      await using board = await openBoard(python);
      await using device = await board.startWithDisk();
      await device.run(`disk.protect(); ${board.create.replace(/\)$/, ', queue_bytes=25_000)')}`);
      await device.run('for n in range(1000): d.add("n", n)');
      assert.equal(await device.evaluate('d.flush()'), false);
      assert.match(device.log.at(-1) ?? '', /cannot enrol, because the key cannot be saved in telltale.json/);
      assert.ok(!board.proxy.forwarded.includes('/v1/enrolments'));
      await device.run('disk.repair(); assert d.flush()');
      const dropped = Number((await board.values('queue_dropped'))[0]);
      assert.ok(dropped > 200 && dropped < 950, String(dropped));
      assert.deepEqual(await board.values(), upTo(1000, dropped));
    },
  );

  test(`${python}: a queue stays with its device and its folder`, { skip }, async () => {
    await using board = await openBoard(python);
    await mkdir(board.path('elsewhere'));
    const other = 'Device("http://a", "other", state="elsewhere/../telltale.json")';
    {
      await using device = await board.boot();
      await assert.rejects(device.run(other), /telltale.json belongs to py-\d+: give other its own/);
      await device.run(`first = d; first.add("n", 0); ${board.create}; d.add("n", 1); first.add("n", 2)`);
      await device.run('import os; os.chdir("elsewhere"); d.add("n", 3); assert d.flush(); d.add("n", 4)');
      await device.run('assert first.flush(); d.add("lost", 1)');
      await rm(board.path('telltale.json.queue'));
      assert.deepEqual(await device.evaluate('[d.flush(), d.flush(), d.add("n", 5)]'), [false, true, null]);
      assert.match(device.log.join(), /queue was deleted or cut short/);
    }
    assert.deepEqual(await board.values(), upTo(5));
    await rm(board.path('telltale.json'));
    await using device = board.start();
    await assert.rejects(device.run(other), /queue has readings of py-\d+: give other its own state file, or delete/);
    await device.run(board.create);
  });

  test(`${python}: shares its files with release 0.6.0, and warns of other hardware`, { skip }, async () => {
    await using board = await openBoard(python);
    const useOld = await board.installOldClient();
    const session = async (serial: string, code: string, prepare = 'pass'): Promise<string> => {
      await using device = board.start();
      await writeFile(board.path('serial-number'), `${serial}\0`);
      await device.run(`
class Machine:
    unique_id = lambda: b"${serial}"
sys.modules["machine"] = Machine
telltale._SERIAL_NUMBER_FILE = "serial-number"
sys.path.append("")
${prepare}; ${board.create}; ${code}`);
      return device.log.join('\n');
    };
    await session('a', 'd.add("n", 0)', useOld);
    await session('a', 'd.add("n", 1)');
    await session('a', 'assert d.flush(); d.add("n", 2)', useOld);
    const state = await readFile(board.path('telltale.json'));
    await rm(board.path('telltale.json'));
    await assert.rejects(session('a', 'pass'), /queue has readings of an unknown device/);
    await writeFile(board.path('telltale.json'), state);
    assert.equal(await session('a', 'd.add("n", 3)'), '');
    await session('a', 'assert d.flush(); d.add("n", 4)', useOld);
    assert.match(await session('b', 'assert d.flush()'), /^telltale: telltale.json was made on other hardware[^\n]+$/);
    assert.equal(await session('a', 'pass'), '');
    assert.equal(await session('', 'pass'), '');
    assert.deepEqual(await board.values(), upTo(5));
  });
}

test("MicroPython: the queue fits a Pico W's flash, and keeps the newest readings", { skip }, async () => {
  await using board = await openBoard('MicroPython');
  await using device = await board.startWithDisk();
  await device.run(`${board.create}\nfor n in range(600): d.add("n", str(n) + " " * 1000)\nassert d.flush()`);
  assert.equal(countMatches(device.log, /cannot write/), 0);
  const dropped = Number((await board.values('queue_dropped'))[0]);
  assert.ok(dropped < 400, String(dropped));
  assert.deepEqual((await board.values()).map(Number), upTo(600, dropped));
});

for (const [outcome, laterReadings] of [
  ['is sent whole', 1],
  ['shrinks if the outage goes on', 40],
] as const) {
  test(`MicroPython: a queue of 0.6.0 that fills a Pico W's flash ${outcome}`, { skip }, async () => {
    await using board = await openBoard('MicroPython');
    const useOld = await board.installOldClient();
    const add = (from: number, to: number) => `for n in range(${from}, ${to}): d.add("n", str(n) + " " * 1000)`;
    let count: number;
    {
      await using device = await board.startWithDisk();
      await device.run(`${useOld}; ${board.create}; assert d.flush()`);
      await assert.rejects(device.run(add(0, 600)), /OSError: (\[Errno )?28/);
      count = Number(await device.evaluate('n')) + 1;
    }
    await using device = await board.startWithDisk();
    await device.run(`${board.create}\n${add(count, count + laterReadings)}\nassert d.flush()`);
    const dropped = Number((await board.values('queue_dropped'))[0] ?? 0);
    assert.equal(dropped > 0, laterReadings > 1);
    assert.deepEqual((await board.values()).map(Number), upTo(count + laterReadings, dropped));
  });
}

test('MicroPython: takes a DER certificate, and asks for one if it cannot read the file', { skip }, async () => {
  await using board = await openBoard('MicroPython', 'server');
  await writeFile(board.path('ca.der'), new X509Certificate(await readFile(certificates.path('ca.pem'))).raw);
  await using device = await board.boot(0, ', ca="ca.der"');
  assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
  await assert.rejects(device.run('Device("https://a", "a", ca="telltale.json")'), /a file with a DER certificate/);
});

test('a redirect is logged with its address', { skip }, async () => {
  await using board = await openBoard('MicroPython');
  await using device = await board.boot();
  board.proxy.redirectTo = 'https://localhost:8443';
  assert.equal(await device.evaluate('d.flush()'), false);
  assert.match(device.log.join(), /redirects to https:\/\/localhost:8443\. If that is your Telltale, pass it/);
});

test('a device whose key is revoked enrols again, but only with a new token', { skip }, async () => {
  await using board = await openBoard('MicroPython');
  const send = async (token: string) => {
    await using device = board.start();
    await device.run(`d = Device("${board.proxy.url}", "${board.id}", token="${token}"); d.add("n", 1)`);
    return [await device.evaluate('d.flush()'), device.log.join('\n')] as const;
  };
  await send(board.token);
  const key = await readFile(board.path('telltale.json'), 'utf8');
  const replaced = valueOf(await replaceHardware(platform.stores, ADMIN, board.id));
  await projectNow(platform.stores, createProjector(platform.stores));
  await eventually(async () => assert.match((await send(board.token))[1], /pass a new token/));
  assert.equal(await readFile(board.path('telltale.json'), 'utf8'), key);
  const before = (await board.stored()).length;
  const [isAccepted, log] = await send(replaced.result.token);
  assert.equal(isAccepted, true, log);
  assert.equal((await board.stored()).length, before + 2);
  assert.equal(await readFile(board.path('telltale.json.old'), 'utf8'), key);
});

test('an enrolment that is pending while the worker is down completes after a restart', { skip }, async () => {
  await using ingest = await startIngestHere(platform.stores.server.url, { TELLTALE_INGEST_REQUEST_WAIT_S: '0' });
  await using board = await openBoard('MicroPython');
  const flush = async (): Promise<string> => {
    await using device = board.start();
    await device.run(`Device("http://127.0.0.1:${ingest.port}", "${board.id}", token="${board.token}").flush()`);
    return device.log.join('\n');
  };
  await worker[Symbol.asyncDispose]();
  try {
    for (const log of [await flush(), await flush()]) assert.match(log, /has not finished the enrolment yet/);
  } finally {
    worker = startRegistryWorker(platform.stores);
  }
  await eventually(async () => assert.match(await flush(), /^telltale: enrolled as/));
});

test('a run gets past the higher nonces of an earlier one', { skip }, async () => {
  await using board = await openBoard('MicroPython');
  for (const leadS of [300, 0]) {
    await using device = await board.boot();
    await device.run(`d._nonce = ${Math.floor(Date.now() / 1000) + leadS} << 20; d.add("n", 1); assert d.flush()`);
  }
  assert.equal((await board.stored()).length, 2);
});

test('MicroPython: a backlog goes in smaller packs when memory is short', { skip }, async () => {
  await using board = await openBoard('MicroPython');
  await using device = await board.boot();
  await device.run(`
import gc
assert d.flush()
for n in range(100): d.add("n", n)
gc.collect()
ballast = [bytes(200) for _ in range((gc.mem_free() - 24_000) // 270)]`);
  assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
  assert.equal((await board.stored()).length, 100);
  // Without the ballast, the 100 readings fit in two packs.
  assert.ok(board.proxy.forwarded.filter((path) => path === '/v1/telemetry').length > 2);
});

test(
  'MicroPython: the example for boards joins a router that starts late, and sends its backlog',
  { skip },
  async () => {
    await using board = await openBoard('MicroPython');
    await copyFile('tests/support/python/network.py', board.path('network.py'));
    const script = (await readFile('clients/python/examples/thermometer_esp32.py', 'utf8'))
      .replace('http://192.168.1.5:8080', board.proxy.url)
      .replace('"kitchen"', `"${board.id}"`)
      .replace('te_...', board.token);
    await using device = board.start();
    await device.run('sys.path.append(__import__("os").getcwd())');
    board.proxy.isDown = true;
    await device.run(script);
    await device.run('network.is_router_up = True');
    let rounds = 1;
    for (; (await device.evaluate('wifi.isconnected()')) === false; rounds += 1) {
      assert.ok(rounds < 10, 'the board stays offline');
      await device.wake();
    }
    board.proxy.isDown = false;
    await device.wake();
    assert.equal(await device.evaluate('network.attempts'), 2);
    assert.equal((await board.stored()).length, rounds + 1, device.log.join('\n'));
  },
);

test('CPython: only the owner can read the key, and only one program can use it', { skip }, async () => {
  await using board = await openBoard('CPython');
  await using first = await board.boot();
  assert.equal(await first.evaluate('d.flush()'), true);
  assert.equal((await stat(board.path('telltale.json'))).mode & 0o777, 0o600);
  await using second = board.start();
  await assert.rejects(second.run(`Device("${board.proxy.url}", "${board.id}")`), /another program is using/);
});

test('CPython: signs with cryptography, and says so if it is missing', { skip }, async () => {
  await using board = await openBoard('CPython');
  {
    await using device = await board.boot();
    assert.deepEqual(await device.evaluate('[d.flush(), "cryptography" in sys.modules]'), [true, true]);
  }
  await using device = await board.boot();
  await device.run('sys.modules["cryptography"] = None; d.add("n", 1); assert d.flush()');
  assert.match(device.log.join(), /built-in signer.+install "cryptography"/);
});
