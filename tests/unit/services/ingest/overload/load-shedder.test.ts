import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DetectionLag } from '../../../../../contracts/redis/detection-lag.ts';
import { createLogger } from '../../../../../platform/log/logger.ts';
import { LoadShedder } from '../../../../../services/ingest/overload/load-shedder.ts';

const LOOK_EVERY_MS = 100;
const PACK_BYTES = 5000;
const IDLE = { busy: 0, packUs: new Map<string, number>() };

/** Ten packs a second and device, while detection reports what it is told to; answers how many were refused. */
async function refusedWhile(reportAt: (nowMs: number) => DetectionLag, seconds: number): Promise<number> {
  let nowMs = 0;
  const overload = new LoadShedder(
    { read: () => Promise.resolve(new Map([[0, reportAt(nowMs)]])) },
    1,
    createLogger('test', 'silent'),
  );
  let refused = 0;
  for (; nowMs < seconds * 1000; nowMs += LOOK_EVERY_MS) {
    for (const device of ['a', 'b', 'c']) if (!overload.admits(device, PACK_BYTES, nowMs)) refused += 1;
    await overload.poll(nowMs);
  }
  return refused;
}

test('detection that is behind and goes on is a reason to refuse what is too much', async () => {
  const refused = await refusedWhile((nowMs) => ({ ms: 800 + (nowMs % 7), oldest: `${nowMs}-0`, ...IDLE }), 10);
  assert.ok(refused > 20, `${refused} were refused`);
});

test('detection that stands still is none: load is not why', async () => {
  const stoodMs = 5000;
  const report = (nowMs: number): DetectionLag =>
    nowMs < stoodMs ? { ms: 0, oldest: undefined, ...IDLE } : { ms: nowMs - stoodMs, oldest: '5000-0', ...IDLE };
  assert.equal(await refusedWhile(report, 20), 0);
});

test('a worker that says nothing new changes nothing', async () => {
  const diedMs = 5000;
  const report = (nowMs: number): DetectionLag => {
    const saidMs = Math.min(nowMs, diedMs);
    return { ms: 100 + (saidMs % 7), oldest: `${saidMs}-0`, ...IDLE };
  };
  assert.equal(await refusedWhile(report, 7), 0);
});

test('an entry that rules have worked on for long is no standstill', async () => {
  const report = (nowMs: number): DetectionLag => ({
    ms: 800 + (nowMs % 1000),
    oldest: `${Math.floor(nowMs / 1000)}-0`,
    busy: 0.95,
    packUs: new Map(),
  });
  const refused = await refusedWhile(report, 10);
  assert.ok(refused > 20, `${refused} were refused`);
});

test('who gives rules much to do by small packs is refused, and who gives them little by large ones is not', async () => {
  const packUs = new Map([['dear', 150_000]]);
  const usOf = { dear: 150_000, cheap: 500 };
  const bytesOf = { dear: 1000, cheap: 4000 };
  const refused = { dear: 0, cheap: 0 };
  /** What rules have not done yet, microseconds. */
  let waitingUs = 0;
  let turn = 0;
  const report = (): DetectionLag => ({ ms: waitingUs / 1000, oldest: `${turn}-0`, busy: 1, packUs });
  const overload = new LoadShedder(
    { read: () => Promise.resolve(new Map([[0, report()]])) },
    1,
    createLogger('test', 'silent'),
  );
  let longestUs = 0;
  for (; turn < 600; turn += 1) {
    const nowMs = turn * LOOK_EVERY_MS;
    for (const device of ['dear', 'cheap'] as const) {
      if (overload.admits(device, bytesOf[device], nowMs)) waitingUs += usOf[device];
      else refused[device] += 1;
    }
    waitingUs = Math.max(0, waitingUs - LOOK_EVERY_MS * 1000);
    longestUs = Math.max(longestUs, waitingUs);
    await overload.poll(nowMs);
  }
  assert.equal(refused.cheap, 0);
  assert.ok(refused.dear > 100, `${refused.dear} packs were refused`);
  assert.ok(longestUs < 2e6, `the lag grew to ${longestUs / 1e6} s`);
});

test('at twice the load, with devices that resend their backlog, the lag stays below a second', async () => {
  const [capacityPerS, stepMs, overloadFromMs, endMs] = [100, 10, 10_000, 60_000];
  const devices = Array.from({ length: 2 * capacityPerS }, (_, index) => ({
    id: `sensor-${index}`,
    fromMs: index < 0.7 * capacityPerS ? 0 : overloadFromMs,
    phaseMs: ((index * 37) % 100) * stepMs,
    backlog: 0,
    retryAtMs: 0,
  }));
  /** Admission times of the packs that await detection. */
  const queue: number[] = [];
  let report: DetectionLag = { ms: 0, oldest: undefined, ...IDLE };
  const shedder = new LoadShedder(
    { read: () => Promise.resolve(new Map([[0, report]])) },
    1,
    createLogger('test', 'silent'),
  );
  let [maxLagMs, evaluated, rejections, smallRejections] = [0, 0, 0, 0];
  for (let nowMs = 0; nowMs < endMs; nowMs += stepMs) {
    for (const device of devices) {
      if (nowMs >= device.fromMs && nowMs % 1000 === device.phaseMs) device.backlog += 1;
      if (device.backlog === 0 || nowMs < device.retryAtMs) continue;
      if (shedder.admits(device.id, PACK_BYTES, nowMs)) {
        device.backlog -= 1;
        queue.push(nowMs);
      } else {
        rejections += 1;
        device.retryAtMs = nowMs + 1000 * (1 + (rejections % 5));
      }
    }
    if (nowMs % 1000 === 0 && !shedder.admits('thermometer', 100, nowMs)) smallRejections += 1;
    if (queue.shift() !== undefined && nowMs >= overloadFromMs) evaluated += 1;
    const lagMs = nowMs - (queue[0] ?? nowMs);
    maxLagMs = Math.max(maxLagMs, lagMs);
    if (nowMs % LOOK_EVERY_MS !== 0) continue;
    await shedder.poll(nowMs);
    report = { ms: lagMs, oldest: `${nowMs}-0`, busy: 1, packUs: new Map() };
  }
  assert.ok(maxLagMs < 1000, `the lag grew to ${maxLagMs} ms`);
  assert.ok(evaluated > (0.95 * capacityPerS * (endMs - overloadFromMs)) / 1000, `only ${evaluated} were evaluated`);
  assert.equal(smallRejections, 0);
});
