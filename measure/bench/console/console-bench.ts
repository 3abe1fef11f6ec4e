import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Page } from 'puppeteer-core';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { endPostgres, openPostgres } from '../../../platform/postgres/open-postgres.ts';
import { openRedis } from '../../../platform/redis/open-redis.ts';
import { openSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { makeWelcomeLink } from '../../../runtime/terminal/welcome-link.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { openConsoleBrowser } from '../../../tests/support/console-browser.ts';
import type { Bench, BenchContext, BenchReport } from '../bench.ts';
import { createBenchDatabase, openBenchCluster } from '../private-database.ts';
import { openPrivateRedis } from '../private-redis.ts';
import { startPrivateService } from '../private-service.ts';
import { AlertStorm, registerConsoleFleet } from './watched-fleet.ts';

const DEVICES = 10_000;
const ALERTS_PER_S = 60;
const STORM_S = 15;
/** Target time from navigation to first meaningful paint. */
const PAINT_TARGET_MS = 2000;
/** Longer frames are perceived as a freeze. */
const FRAME_TARGET_MS = 200;
const TIMES = 3;

async function runConsole({ guard, folder, progress, stop, durable }: BenchContext): Promise<BenchReport> {
  const own = join(folder, 'console');
  await mkdir(own);
  await using redis = await openPrivateRedis(join(own, 'redis'), 'always', guard);
  await using cluster = await openBenchCluster({ guard, durable });
  const people = { keyRing: KeyRing.createKey('bench'), tokensFolder: join(own, 'tokens'), hasOwnDatabase: true };
  await openSigningKeys(people.tokensFolder, false);
  const stores = { redisUrl: redis.url, databaseUrl: await createBenchDatabase(cluster, 'console'), people };
  const [port, alertsPort] = [await findFreePort(), await findFreePort()];
  const alertsUrl = { TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${alertsPort}` };
  await using worker = await startPrivateService({ name: 'worker', stores, folder: own, guard });
  await using broadcaster = await startPrivateService({
    ...{ name: 'broadcaster', stores, folder: own, guard, port: alertsPort },
  });
  await using api = await startPrivateService({ name: 'api', stores, folder: own, guard, port, settings: alertsUrl });
  await Promise.all([worker.untilReady(), broadcaster.untilReady(), api.untilReady()]);
  const log = createLogger('bench', 'silent');
  const database = openPostgres({ url: stores.databaseUrl, name: 'bench', maxConnections: 1 }, log);
  await registerConsoleFleet(database, redis.client, DEVICES);
  await endPostgres(database);

  const origin = `http://127.0.0.1:${port}`;
  await using browser = await openConsoleBrowser(origin, 'full');
  const page = await browser.open(await makeWelcomeLink(stores, origin));
  await untilUseful(page);
  const paints: number[] = [];
  for (let time = 0; time < TIMES; time += 1) {
    await page.goto(origin);
    paints.push(await untilUseful(page));
  }
  const paintMs = Math.round([...paints].sort((a, b) => a - b)[Math.floor(TIMES / 2)] ?? Infinity);
  progress(`first useful paint after ${paints.map(Math.round).join(', ')} ms`);

  await page.waitForSelector('.status-indicator[data-state=live]');
  await page.evaluate(`(() => {
    window.frames_ms = [];
    let before = performance.now();
    const next = (now) => { window.frames_ms.push(now - before); before = now; requestAnimationFrame(next); };
    requestAnimationFrame(next);
  })()`);
  const alerts = openRedis({ url: redis.url, name: 'bench', mode: 'offline-queue' }, log);
  const storm = new AlertStorm(alerts);
  const startMs = performance.now();
  while (performance.now() - startMs < STORM_S * 1000) {
    const due = Math.floor(((performance.now() - startMs) / 1000) * ALERTS_PER_S);
    while (storm.count < due) await storm.raise();
    await delay(5);
    stop.throwIfAborted();
  }
  alerts.disconnect();
  const frames = ((await page.evaluate('window.frames_ms')) as number[]).sort((a, b) => a - b);
  const longestMs = Math.round(frames.at(-1) ?? Infinity);
  const medianMs = Math.round(frames[Math.floor(frames.length / 2)] ?? Infinity);
  return {
    fields: {
      devices: DEVICES,
      first_useful_paint_ms: paintMs,
      alerts: storm.count,
      alerts_per_s: ALERTS_PER_S,
      longest_frame_ms: longestMs,
      median_frame_ms: medianMs,
      faults: browser.faults,
    },
    lines: [
      `${DEVICES} devices: first useful paint after ${paintMs} ms (target ${PAINT_TARGET_MS})`,
      `${ALERTS_PER_S} alerts a second: longest frame ${longestMs} ms (target ${FRAME_TARGET_MS}), median ${medianMs} ms`,
    ],
    problems: [
      ...(paintMs <= PAINT_TARGET_MS ? [] : [`the first useful paint came after ${paintMs} ms`]),
      ...(longestMs <= FRAME_TARGET_MS ? [] : [`a frame took ${longestMs} ms`]),
      ...browser.faults,
    ],
  };
}

/**
 * Waits until the overview shows the alert list and the device map. Returns the page's `performance.now()` at that
 * point.
 */
async function untilUseful(page: Page): Promise<number> {
  const isUseful = `document.querySelector('.attention .foot summary') !== null
    && document.querySelector('.map')?.getAttribute('aria-busy') === 'false' && performance.now()`;
  const found = await page.waitForFunction(isUseful, { polling: 'raf' });
  return Number(await found.jsonValue());
}

export const consoleBench: Bench = {
  name: 'console',
  description: `the first page with ${DEVICES} devices, and what ${ALERTS_PER_S} alerts a second do to its frames, in Chromium`,
  run: runConsole,
};
