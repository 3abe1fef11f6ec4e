import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import type { Page } from 'puppeteer-core';
import { serialiseLastSeen } from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import type { ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { median } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { writeRollups } from '../api/seeded-history.ts';
import { readFamilyCpuMs } from '../process-cost.ts';

const WATCHED_DEVICES = 100;
const CONSOLES = 10;
const DEVICES_PER_SITE = 20;
const MAX_SITES = 50;
const METRICS = { temperature: 'Cel', humidity: '%RH', pressure: 'Pa', co2: 'ppm', battery: '%' };
const READINGS_PER_DAY = 288;
/** Reporting period longer than the bench, so that devices stay online without sending. */
const PERIOD_US = 600_000_000;
const SETTLE_MS = 5000;
/** Long enough to contain every poll and the expiry of every cache. */
const WINDOW_MS = 60_000;
const TIMES = 5;

const idOf = (device: number): string => `home-${String(device).padStart(5, '0')}`;
const siteOf = (device: number): string => `Site ${Math.floor(device / DEVICES_PER_SITE) % MAX_SITES}`;

/** Adds online devices with five metrics each, up to this total. Returns their ids. */
async function addSensors({ database, redis }: Stack, first: number, total: number): Promise<readonly string[]> {
  const numbers = Array.from({ length: total - first }, (_, index) => first + index);
  const ids = numbers.map(idOf);
  await database.query(
    `INSERT INTO devices (id, site, registry_version) SELECT id, site, 1 FROM unnest($1::text[], $2::text[]) AS d (id, site)`,
    [ids, numbers.map(siteOf)],
  );
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number) SELECT id, place, name, unit, true
     FROM unnest($1::text[]) id, unnest($2::text[], $3::text[]) WITH ORDINALITY AS m (name, unit, place)`,
    [ids, Object.keys(METRICS), Object.values(METRICS)],
  );
  await database.query('ANALYZE devices, metrics');
  const atUs = Date.now() * 1000;
  const contact = serialiseLastSeen({ atUs, newestUs: atUs, periodUs: PERIOD_US, packs: 10, readings: 50 });
  await redis.hset(redisKeys.contacts(0), Object.fromEntries(ids.map((id) => [id, contact])));
  return ids;
}

async function addDayOfReadings(database: Pool, ids: readonly string[]): Promise<void> {
  const partitions = new PartitionCreator(database);
  for (const table of ['readings', 'readings_minute', 'readings_hour', 'device_hours'] as const) {
    await partitions.ensureFor(table, [(Date.now() - DAY_MS) * 1000, Date.now() * 1000]);
  }
  await database.query(
    `INSERT INTO readings (device_id, metric_id, time, value, received_at, late)
     SELECT device_id, metric_id, time, round((20 + 5 * sin(n / 20.0 + metric_id))::numeric, 1), time, false
     FROM metrics, (SELECT n, now() - n * interval '1 day' / $1 AS time FROM generate_series(0, $1 - 1) n) made`,
    [READINGS_PER_DAY],
  );
  await writeRollups(database, ids);
  await database.query('VACUUM ANALYZE');
}

/** The share of a core that the API, the broadcaster, PostgreSQL and Redis use together. */
async function measureCoreShare(stack: Stack, stop: AbortSignal): Promise<number> {
  const pids = [
    stack.service('api').pid,
    stack.service('broadcaster').pid,
    stack.pidOf('postgres'),
    stack.pidOf('redis'),
  ];
  await delay(SETTLE_MS, undefined, { signal: stop });
  const beforeMs = readFamilyCpuMs(pids);
  await delay(WINDOW_MS, undefined, { signal: stop });
  return (readFamilyCpuMs(pids) - beforeMs) / WINDOW_MS;
}

/** Returns the page's `performance.now()` when its sites first show. */
async function untilSitesShow(page: Page): Promise<number> {
  const isShown = `document.querySelector('.site .status-bar') !== null && performance.now()`;
  return Number(await (await page.waitForFunction(isShown, { polling: 'raf' })).jsonValue());
}

/** What ten open consoles cost with 100 devices, and how soon Home appears once the fleet has grown to `devices`. */
export async function measureHome(stack: Stack, browser: ConsoleBrowser, devices: number, stop: AbortSignal) {
  await addDayOfReadings(stack.database, await addSensors(stack, 0, WATCHED_DEVICES));
  const idle = await measureCoreShare(stack, stop);
  const pages: Page[] = [];
  while (pages.length < CONSOLES) {
    const page = await browser.open(await stack.createSignInLink());
    await untilSitesShow(page);
    pages.push(page);
  }
  const watched = await measureCoreShare(stack, stop);
  await Promise.all(pages.map((page) => page.browserContext().close()));

  await addSensors(stack, WATCHED_DEVICES, devices);
  const page = await browser.open(await stack.createSignInLink());
  await page.waitForSelector('.site .fold');
  const paints: number[] = [];
  while (paints.length < TIMES) {
    await page.goto(new URL(page.url()).origin);
    paints.push(await untilSitesShow(page));
  }
  return { home_paint_ms: Math.round(median(paints)), ten_consoles_core_share: Number((watched - idle).toFixed(3)) };
}
