import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { z } from 'zod';
import { START_DEMO_QUAKE_COMMAND } from '../../contracts/redis/demo.ts';
import { redisChannels } from '../../contracts/redis/redis-keys.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { isPortFree } from '../../runtime/process/free-port.ts';
import { scrapeMetricsText, sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { assertNoStack } from '../support/assert-nothing-unusual.ts';
import { eventually } from '../support/eventually.ts';
import { findPlatformPorts, PLATFORM_PORTS } from '../support/platform-ports.ts';
import { startProgram, type ServiceSettings } from '../support/process.ts';

/** The combined rate of the demo's 50 accelerometers. */
const READINGS_PER_S = 50 * 30;
/** Devices learn for ten seconds what is quiet. */
const QUAKE_AFTER_S = 11;
const READY_DEADLINE_MS = 120_000;
const summarySchema = z.strictObject({
  accepted: z.int(),
  stored: z.int(),
  duplicates: z.int(),
  rejected: z.int(),
  alerts: z.int(),
  delivered: z.int(),
  lost: z.int(),
  console: z.url(),
  console_ready_s: z.number(),
});

/** As somebody in the console who does not wait for the next one. */
async function shakeNow(folder: string): Promise<void> {
  const redis = new Redis((await loadLocalRuntimeInfo(folder))?.redis_url ?? '');
  await redis.publish(redisChannels.demo, START_DEMO_QUAKE_COMMAND);
  redis.disconnect();
}

async function untilMetric(adminPort: string | undefined, name: string, least: number): Promise<void> {
  await eventually(async () => {
    const value = sumMetric(await scrapeMetricsText(Number(adminPort), undefined, name), name);
    assert.ok(value >= least, `${name} is ${value}`);
  }, READY_DEADLINE_MS);
}

/** What a command says that refuses to start. */
async function refusal(settings: ServiceSettings): Promise<string> {
  await using second = await startProgram('scripts/start.js', [], settings);
  assert.deepEqual(await second.running.exited, { code: 1, signal: null });
  const lines = second.running.lastLines();
  assertNoStack('start', lines);
  return lines.join('\n');
}

test('one command runs the whole platform, stores what it acknowledged, raises alerts and leaves nothing behind', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-start-'));
  try {
    const settings: ServiceSettings = { ...(await findPlatformPorts()), TELLTALE_DEV_DIR: folder };
    // With `--exit-after`, a run without readings or alerts fails. The test ends it as soon as it has both.
    const args = ['--exit-after', '600', '--json'];
    await using start = await startProgram('scripts/start.js', args, settings);
    const { running } = start;
    await eventually(() => assert.match(running.lastLines().join('\n'), /Telltale is ready/), READY_DEADLINE_MS);

    const port = settings.TELLTALE_INGEST_PORT ?? '';
    assert.match(await refusal(settings), new RegExp(`^Port ${port} \\(TELLTALE_INGEST_PORT\\) is in use`));
    const elsewhere = { ...(await findPlatformPorts()), TELLTALE_DEV_DIR: folder };
    assert.match(await refusal(elsewhere), new RegExp(`^Another Telltale \\(process ${running.pid}\\) uses ${folder}`));

    await untilMetric(settings.TELLTALE_INGEST_ADMIN_PORT, 'ingest_readings_total', QUAKE_AFTER_S * READINGS_PER_S);
    await shakeNow(folder);
    await untilMetric(settings.TELLTALE_BROADCASTER_ADMIN_PORT, 'ws_alerts_published_total', 1);
    const { code } = await running.stop(READY_DEADLINE_MS, 'SIGINT');
    const lines = running.lastLines(Infinity);
    assert.equal(code, 0, lines.join('\n'));
    assertNoStack('start', lines);
    const summary = summarySchema.parse(JSON.parse(running.result));
    const { accepted, stored, alerts, delivered, console: _link, console_ready_s: consoleReadyS, ...nothing } = summary;
    assert.ok(
      consoleReadyS > 0 && consoleReadyS * 1000 < READY_DEADLINE_MS,
      `the console was ready after ${consoleReadyS} s`,
    );
    assert.deepEqual(nothing, { duplicates: 0, rejected: 0, lost: 0 });
    assert.equal(stored, accepted);
    assert.ok(accepted >= READINGS_PER_S, `${accepted} readings`);
    assert.ok(alerts > 0 && delivered >= alerts, `${alerts} alerts, ${delivered} delivered`);
    for (const name of PLATFORM_PORTS)
      assert.ok(await isPortFree('127.0.0.1', Number(settings[name])), `${name} is in use`);
  } finally {
    await rm(folder, { recursive: true });
  }
});
