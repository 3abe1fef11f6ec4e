import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { buildCProgram, cSourcesIn } from '../../../support/c-build.ts';

const run = promisify(execFile);
const MODELS = cSourcesIn('clients/c/ports/linux/models');
const SENSORS = [
  { name: 'ADXL355', lsm6dso: 0, rateHz: 62.5, overrunMs: 700 },
  { name: 'LSM6DSO', lsm6dso: 1, rateHz: 1e6 / 19_200, overrunMs: 11_000 },
];

let program: Promise<string> | undefined;

/** Runs node-scenario.c. Faults strike after 20 s. Fails if the node invents, repeats or reorders a sample. */
async function simulate(options: Readonly<Record<string, number>>) {
  program ??= buildCProgram(['tests/integration/clients/c/node-scenario.c', ...MODELS], {
    libraries: ['-Wl,--wrap=telltale_add_waveform'],
  });
  const args = Object.entries({ seconds: 26, ...options }).map(([name, value]) => `${name}=${value}`);
  const lines = (await run(await program, args, { maxBuffer: 1e8 })).stdout.split('\n');
  const linesOf = (kind: string) => lines.filter((line) => line.startsWith(kind)).map((line) => line.slice(2));
  const fieldsOf = (kind: string) => linesOf(kind).map((line) => line.split(' '));

  const produced = new Map(
    fieldsOf('P').map(([time, value], index) => [value, { index, trueMs: Number(time) / 1000 }]),
  );
  const queued = fieldsOf('Q').map(([time, value]) => ({
    timeMs: Number(time) / 1000,
    ...(produced.get(value) ?? assert.fail(`the sensor never produced ${value}`)),
  }));
  const steps = queued.slice(1).map((sample, at) => ({
    ms: sample.timeMs - (queued[at]?.timeMs ?? 0),
    missing: sample.index - (queued[at]?.index ?? 0) - 1,
    trueMs: sample.trueMs - (queued[at]?.trueMs ?? 0),
  }));
  if (options['freeze'] === undefined) assert.ok(steps.every(({ ms, missing }) => ms > 0 && missing >= 0));
  const [ok, rateMhz = 0, overruns, errors] = (fieldsOf('S')[0] ?? []).map(Number);
  return {
    queued,
    steps,
    gapsMs: steps.filter(({ trueMs }) => trueMs > 25).map(({ ms }) => ms),
    blocksMs: linesOf('B').map((time) => Number(time) / 1000),
    log: linesOf('L'),
    status: { ok, overruns, errors },
    rateHz: rateMhz / 1000,
    unsent: produced.size - 1 - (queued.at(-1)?.index ?? 0),
    worstErrorMs: (fromMs = 0) =>
      Math.max(...queued.filter(({ trueMs }) => trueMs >= fromMs).map((each) => Math.abs(each.timeMs - each.trueMs))),
  };
}

function assertBelow(value: number, limit: number): void {
  assert.ok(value < limit, `${value} is not below ${limit}`);
}

for (const { name, lsm6dso, rateHz, overrunMs } of SENSORS) {
  test(`${name}: timestamps follow a sample clock that is up to 4 % off, on SPI and I2C`, async () => {
    for (const [index, error] of [-0.04, -0.013, 0, 0.021, 0.04].entries()) {
      const result = await simulate({ lsm6dso, i2c: index % 2, clock_error: error, jitter_ms: 20 });
      assert.deepEqual([result.status, result.log, result.gapsMs], [{ ok: 1, overruns: 0, errors: 0 }, [], []]);
      assertBelow(result.queued[0]?.trueMs ?? Infinity, 1500);
      assertBelow(result.unsent, 3);
      assertBelow(result.worstErrorMs(), 10);
      assertBelow(result.worstErrorMs(10_000), 3);
      assertBelow(Math.abs(result.rateHz / rateHz - 1 - error), 0.0002);
      assertBelow(Math.max(...result.steps.map(({ ms, trueMs }) => Math.abs(ms / trueMs - 1))), 0.025);
    }
  });

  test(`${name}: timestamps follow a drift of 300 ppm a minute`, async () => {
    const result = await simulate({ lsm6dso, seconds: 180, drift_per_s: 5e-6, jitter_ms: 5 });
    assert.deepEqual(result.gapsMs, []);
    assertBelow(result.worstErrorMs(10_000), 3);
  });

  test(`${name}: signing stalls of 400 ms lose nothing`, async () => {
    const result = await simulate({ lsm6dso, clock_error: 0.03, signing_ms: 400 });
    assert.deepEqual([result.status, result.gapsMs], [{ ok: 1, overruns: 0, errors: 0 }, []]);
    assertBelow(result.worstErrorMs(), 15);
  });

  test(`${name}: sends two to four messages a second`, async () => {
    for (const [messages, low, high] of [
      [0, 3.7, 4.01],
      [2, 1.99, 2.1],
      [3, 2.8, 3.01],
    ] as const) {
      const blocksMs = (await simulate({ lsm6dso, messages, clock_error: -0.04 })).blocksMs.slice(0, -1);
      const rate = ((blocksMs.length - 1) * 1000) / ((blocksMs.at(-1) ?? 0) - (blocksMs[0] ?? 0));
      assert.ok(rate > low && rate < high, `${rate} messages a second instead of ${messages}`);
    }
  });

  test(`${name}: changes its sample rate and send interval, and refuses what it cannot do`, async () => {
    for (const factor of [0.5, 2]) {
      const result = await simulate({
        lsm6dso,
        seconds: 45,
        rate_mhz: (lsm6dso ? 52_000 : 62_500) * factor,
        interval_ms: 500,
      });
      assert.deepEqual([result.status, result.log], [{ ok: 1, overruns: 0, errors: 0 }, []]);
      assertBelow(Math.abs(result.rateHz / rateHz / factor - 1), 0.001);
      assertBelow(result.worstErrorMs(35_000), 5);
      assertBelow(Math.abs(((result.blocksMs.at(-2) ?? 0) - (result.blocksMs.at(-22) ?? 0)) / 20 - 500), 20);
    }
    for (const refused of [{ rate_mhz: 80_000 }, { interval_ms: 99 }, { interval_ms: 1300 }]) {
      const result = await simulate({ lsm6dso, ...refused });
      assert.deepEqual([result.log, result.gapsMs], [['refused'], []]);
    }
  });

  test(`${name}: an overrun before or during a read leaves a gap, with correct times on both sides`, async () => {
    for (const at of [0, 1, 2]) {
      const result = await simulate({ lsm6dso, seconds: 35, stall_ms: overrunMs, fault_at_transfer: at });
      assert.deepEqual(result.status, { ok: 1, overruns: 1, errors: 0 });
      assert.deepEqual(result.log, [`${name}: FIFO overrun; the data has a gap`]);
      assert.equal(result.gapsMs.length, 1);
      assertBelow(overrunMs, result.gapsMs[0] ?? 0);
      assertBelow(result.worstErrorMs(), 10);
    }
  });

  test(`${name}: a failed transfer costs less than 0.2 s`, async () => {
    for (const at of [0, 1, 2, 3, 4]) {
      const result = await simulate({ lsm6dso, i2c: 1, failed_transfer: 1, fault_at_transfer: at });
      assert.deepEqual(result.status, { ok: 1, overruns: 0, errors: 1 });
      assertBelow(Math.max(...result.gapsMs), 200);
      assertBelow(result.worstErrorMs(), 10);
    }
  });

  test(`${name}: a power cut or brown-out is logged and leaves a gap`, async () => {
    for (const fault of [{ power_cut_ms: 1500 }, { power_cut_ms: 1500, i2c: 1 }, { brown_out: 1 }]) {
      for (const at of [0, 2]) {
        const result = await simulate({ lsm6dso, ...fault, fault_at_transfer: at });
        assert.match(result.log[0] ?? '', /lost its configuration|bus transfer failed/);
        assert.deepEqual([result.log.at(-1), result.status.ok, result.gapsMs.length], [`${name}: recovered`, 1, 1]);
        assertBelow(result.worstErrorMs(), 10);
      }
    }
  });

  test(`${name}: a broken sensor is logged once and sends nothing`, async () => {
    for (const [fault, message, lastMs] of [
      [{ wrong_chip: 1 }, /wrong identity/, 0],
      [{ clock_error: 0.2 }, /sample rate is more than 10 % off/, 0],
      [{ stop_clock: 1 }, /delivers no samples/, 20_100],
      [{ freeze: 1 }, /output is frozen/, 20_300],
    ] as const) {
      const result = await simulate({ lsm6dso, ...fault });
      assert.equal(result.log.length, 1, result.log.join('\n'));
      assert.match(result.log.join(), message);
      assert.equal(result.status.ok, 0);
      assertBelow(result.queued.at(-1)?.timeMs ?? -1, lastMs);
    }
  });
}

test('ADXL355: a FIFO that does not start at an x is resynchronised without mixing axes', async () => {
  for (const lost of [1, 2]) {
    const result = await simulate({ lost_entries: lost, fault_at_transfer: 1 });
    assert.deepEqual([result.status, result.gapsMs.length], [{ ok: 1, overruns: 1, errors: 0 }, 1]);
    assertBelow(result.worstErrorMs(), 10);
  }
});

test('a message rate outside 2 to 4 is refused', async () => {
  for (const messages of [1, 5]) await assert.rejects(simulate({ messages }), { code: 3 });
});

test('the spidev and i2c-dev buses carry both drivers', async () => {
  const sources = ['tests/integration/clients/c/kernel-buses.c', 'clients/c/ports/linux/node/hardware.c', ...MODELS];
  const { stdout } = await run(await buildCProgram(sources, { libraries: ['-Wl,--wrap=ioctl'] }));
  assert.equal(stdout, 'ADXL355 62 1.0 -2.0 9.8\n'.repeat(2) + 'LSM6DSO 52 1.0 -2.0 9.8\n'.repeat(2));
});
