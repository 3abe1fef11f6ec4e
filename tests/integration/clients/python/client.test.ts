import assert from 'node:assert/strict';
import { appendFile, mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { replaceHardware } from '../../../../control/fleet/enrolment/replace-hardware.ts';
import { ADMIN, valueOf } from '../../../../testbed/registry/control.ts';
import { describeTransitions } from '../../../support/detecting.ts';
import { eventually } from '../../../support/eventually.ts';
import { EVERY_SHARD } from '../../../support/held.ts';
import { createProjector, projectNow } from '../../../support/projecting.ts';
import { countMatches, openPythonBench, upTo, type PythonBench } from '../../../support/python/bench.ts';
import { lacks, PYTHONS } from '../../../support/python/interpreter.ts';
import { startIngestHere } from '../../../support/running-ingest.ts';

const DAY_S = 86_400;
/** The client's estimate of the server's time can be off by half a round trip, which is long on a busy machine. */
const TIME_TOLERANCE_MS = 1000;

const aheadTo1970 = (): number => 100 - Math.floor(Date.now() / 1000);

function assertBetween(ms: number | undefined, from: number, to: number): void {
  assert.ok(ms !== undefined && ms > from - TIME_TOLERANCE_MS && ms < to + TIME_TOLERANCE_MS, `${from} ${ms} ${to}`);
}

let bench: PythonBench;
before(async () => {
  bench = await openPythonBench();
});
after(() => bench[Symbol.asyncDispose]());

for (const python of PYTHONS) {
  const skip = lacks(python);

  for (const scheme of ['http', 'https']) {
    test(`${python}, ${scheme}: the manual's script alerts, and loses and doubles nothing`, { skip }, async () => {
      await using board = await bench.openBoard(python, scheme === 'https' ? 'server' : undefined);
      const manual = await readFile('docs/build-a-sensor.md', 'utf8');
      const script = (/```python\n(.+?)```/s.exec(manual)?.[1] ?? '')
        .replace('http://192.168.1.5:8080', board.proxy.url)
        .replace('"kitchen"', `"${board.id}"`)
        .replace('"te_..."', `"${board.token}", ca="${bench.certificates.path('ca.pem')}"`);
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
        bench.detecting.view.clear();
        await bench.detecting.loop.pass(EVERY_SHARD);
        const own = (await describeTransitions(bench.platform.stores.redis)).filter((each) =>
          each.includes(`${board.id} `),
        );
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
        await using board = await bench.openBoard(python, certificate);
        await using device = await board.boot(clock, `, ca="${bench.certificates.path(`${ca}.pem`)}"`);
        assert.equal(await device.evaluate('d.flush()'), false);
        assert.match(device.log.join(), /the certificate of https:\/\/localhost:\d+ is not trusted/);
        assert.deepEqual(board.proxy.forwarded, []);
      }
    },
  );

  test(`${python}: https on a plain port is explained`, { skip }, async () => {
    await using board = await bench.openBoard(python);
    await using device = board.start();
    const options = `token="${board.token}", ca="${bench.certificates.path('ca.pem')}"`;
    await device.run(`Device("https://localhost:${bench.platform.port}", "${board.id}", ${options}).flush()`);
    assert.match(device.log.join(), /Write http:\/\/ instead/);
  });

  test(`${python}: a device without a clock checks a changed certificate too`, { skip }, async () => {
    await using board = await bench.openBoard(python, 'server');
    await using device = await board.boot(aheadTo1970(), `, ca="${bench.certificates.path('ca.pem')}"`);
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
    const requests = board.proxy.forwarded.length;
    board.proxy.serve(await bench.readCertificate('stranger'));
    assert.deepEqual(await device.evaluate('[d.add("n", 1), d.flush(), d.flush()]'), [null, false, false]);
    assert.equal(board.proxy.forwarded.length, requests);
    board.proxy.serve(await bench.readCertificate('renewed'));
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
  });

  test(`${python}: sends numbers, booleans and text, and drops only what the server refuses`, { skip }, async () => {
    await using board = await bench.openBoard(python);
    await using device = board.start();
    await device.run(`d = Device("http://127.0.0.1:${bench.platform.port}", "${board.id}", token="${board.token}")`);
    const text = 'caña "€"\t\n\\ 🌡';
    await device.run(
      `d.add("a", 1, "m"); d.add("b", -0.25); d.add("door", True); d.add("note", ${JSON.stringify(text)})`,
    );
    assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
    await eventually(async () => assert.equal((await board.stored()).length, 4));
    // Ingest can name the stored unit only once it is projected.
    await projectNow(bench.platform.stores, createProjector(bench.platform.stores));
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
    await using board = await bench.openBoard(python);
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
    await using board = await bench.openBoard(python);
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
      await using board = await bench.openBoard(python);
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
      await bench.change((registry) => registry.disableDevice(board.id));
      // Ingest accepts readings until it has learnt of the change.
      assert.match(await eventually(() => refusal('')), /Enable the device/);
      const before = (await board.stored()).length;
      await bench.change((registry) => registry.enableDevice(board.id));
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
      await using board = await bench.openBoard(python);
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
      await using board = await bench.openBoard(python);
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
    await using board = await bench.openBoard(python);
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
    await using board = await bench.openBoard(python);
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

  test(`${python}: a redirect is logged with its address`, { skip }, async () => {
    await using board = await bench.openBoard(python);
    await using device = await board.boot();
    board.proxy.redirectTo = 'https://localhost:8443';
    assert.equal(await device.evaluate('d.flush()'), false);
    assert.match(device.log.join(), /redirects to https:\/\/localhost:8443\. If that is your Telltale, pass it/);
  });

  test(`${python}: a device whose key is revoked enrols again, but only with a new token`, { skip }, async () => {
    await using board = await bench.openBoard(python);
    const send = async (token: string) => {
      await using device = board.start();
      await device.run(`d = Device("${board.proxy.url}", "${board.id}", token="${token}"); d.add("n", 1)`);
      return [await device.evaluate('d.flush()'), device.log.join('\n')] as const;
    };
    await send(board.token);
    const key = await readFile(board.path('telltale.json'), 'utf8');
    const replaced = valueOf(await replaceHardware(bench.platform.stores, ADMIN, board.id));
    await projectNow(bench.platform.stores, createProjector(bench.platform.stores));
    await eventually(async () => assert.match((await send(board.token))[1], /pass a new token/));
    assert.equal(await readFile(board.path('telltale.json'), 'utf8'), key);
    const before = (await board.stored()).length;
    const [isAccepted, log] = await send(replaced.result.token);
    assert.equal(isAccepted, true, log);
    assert.equal((await board.stored()).length, before + 2);
    assert.equal(await readFile(board.path('telltale.json.old'), 'utf8'), key);
  });

  test(
    `${python}: an enrolment that is pending while the worker is down completes after a restart`,
    { skip },
    async () => {
      await using ingest = await startIngestHere(bench.platform.stores.server.url, {
        TELLTALE_INGEST_REQUEST_WAIT_S: '0',
      });
      await using board = await bench.openBoard(python);
      const flush = async (): Promise<string> => {
        await using device = board.start();
        await device.run(`Device("http://127.0.0.1:${ingest.port}", "${board.id}", token="${board.token}").flush()`);
        return device.log.join('\n');
      };
      await bench.whileWorkerIsDown(async () => {
        for (const log of [await flush(), await flush()]) assert.match(log, /has not finished the enrolment yet/);
      });
      await eventually(async () => assert.match(await flush(), /^telltale: enrolled as/));
    },
  );

  test(`${python}: a run gets past the higher nonces of an earlier one`, { skip }, async () => {
    await using board = await bench.openBoard(python);
    for (const leadS of [300, 0]) {
      await using device = await board.boot();
      await device.run(`d._nonce = ${Math.floor(Date.now() / 1000) + leadS} << 20; d.add("n", 1); assert d.flush()`);
    }
    assert.equal((await board.stored()).length, 2);
  });
}

test('CPython: only the owner can read the key, and only one program can use it', async () => {
  await using board = await bench.openBoard('CPython');
  await using first = await board.boot();
  assert.equal(await first.evaluate('d.flush()'), true);
  assert.equal((await stat(board.path('telltale.json'))).mode & 0o777, 0o600);
  await using second = board.start();
  await assert.rejects(second.run(`Device("${board.proxy.url}", "${board.id}")`), /another program is using/);
});

test('CPython: signs with cryptography, and says so if it is missing', async () => {
  await using board = await bench.openBoard('CPython');
  {
    await using device = await board.boot();
    assert.deepEqual(await device.evaluate('[d.flush(), "cryptography" in sys.modules]'), [true, true]);
  }
  await using device = await board.boot();
  await device.run('sys.modules["cryptography"] = None; d.add("n", 1); assert d.flush()');
  assert.match(device.log.join(), /built-in signer.+install "cryptography"/);
});
