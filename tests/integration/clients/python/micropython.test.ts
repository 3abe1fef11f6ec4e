import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { copyFile, readFile, writeFile } from 'node:fs/promises';
import { after, before, test } from 'node:test';
import { countMatches, openPythonBench, upTo, type PythonBench } from '../../../support/python/bench.ts';
import { lacks } from '../../../support/python/interpreter.ts';

const skip = lacks('MicroPython');

let bench: PythonBench;
before(async () => {
  bench = await openPythonBench();
});
after(() => bench[Symbol.asyncDispose]());

test("MicroPython: the queue fits a Pico W's flash, and keeps the newest readings", { skip }, async () => {
  await using board = await bench.openBoard('MicroPython');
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
    await using board = await bench.openBoard('MicroPython');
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
  await using board = await bench.openBoard('MicroPython', 'server');
  await writeFile(board.path('ca.der'), new X509Certificate(await readFile(bench.certificates.path('ca.pem'))).raw);
  await using device = await board.boot(0, ', ca="ca.der"');
  assert.equal(await device.evaluate('d.flush()'), true, device.log.join('\n'));
  await assert.rejects(device.run('Device("https://a", "a", ca="telltale.json")'), /a file with a DER certificate/);
});

test('MicroPython: a backlog goes in smaller packs when memory is short', { skip }, async () => {
  await using board = await bench.openBoard('MicroPython');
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
    await using board = await bench.openBoard('MicroPython');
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
