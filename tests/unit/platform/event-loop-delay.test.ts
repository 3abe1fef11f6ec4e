import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { createMetricsRegistry } from '../../../platform/metrics/registry.ts';
import { sumMetric } from '../../../runtime/terminal/read-metrics.ts';

/** The monitor samples every 10 ms. Two turns of the event loop contain a whole pass over the timers that are due. */
async function untilSampled(): Promise<void> {
  await delay(25);
  await nextTurn();
  await nextTurn();
}

test('the first scrape has a delay of the event loop, and the next one shows a stall in between', async () => {
  const registry = createMetricsRegistry('test');
  assert.ok(sumMetric(await registry.metrics(), 'nodejs_eventloop_lag_p99_seconds') > 0.001);
  await untilSampled();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
  await untilSampled();
  assert.ok(sumMetric(await registry.metrics(), 'nodejs_eventloop_lag_max_seconds') >= 0.1);
});
