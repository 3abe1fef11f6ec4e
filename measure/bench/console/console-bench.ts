import type { Redis } from 'ioredis';
import type { Pool } from 'pg';
import type { Page } from 'puppeteer-core';
import { serialiseLastSeen } from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { openChromium } from '../../../testbed/browser/chromium.ts';
import { ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { AlertGenerator } from '../../../testbed/load/alert-source.ts';
import { pace } from '../../../testbed/load/timing.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { median, percentile } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { reportFields } from '../report-fields.ts';
import { selectCases } from '../select-cases.ts';
import { measureHome } from './home.ts';
import { INCIDENTS, measureTimeline } from './timeline.ts';
import { measureTraceAge } from './trace-age.ts';

/** Reporting period longer than the bench, so that devices stay online without sending. */
const PERIOD_US = 600_000_000;
const OFFLINE_EVERY = 50;
const SEVERITIES = ['Severe', 'Moderate', 'Minor'] as const;

const idOf = (device: number): string => `map-${String(device).padStart(5, '0')}`;
/** Clusters the devices into towns. */
const positionOf = (device: number): { readonly lat: number; readonly lon: number } => {
  const [town, turn, far] = [device % 97, device * 2.4, Math.sqrt((device * 0.618) % 1)];
  return {
    lat: 15 + (town * 7) / 97 + far * Math.sin(turn),
    lon: -104 + ((town * 31) % 97) / 8 + far * Math.cos(turn),
  };
};

async function registerConsoleFleet(database: Pool, redis: Redis, count: number): Promise<void> {
  const devices = Array.from({ length: count }, (_, device) => ({ id: idOf(device), ...positionOf(device) }));
  await database.query(
    `INSERT INTO devices (id, position, registry_version)
     SELECT id, ST_SetSRID(ST_MakePoint(lon, lat), 4326)::geography, 1
     FROM unnest($1::text[], $2::float8[], $3::float8[]) AS device (id, lon, lat)`,
    [devices.map(({ id }) => id), devices.map(({ lon }) => lon), devices.map(({ lat }) => lat)],
  );
  await database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit, is_number) SELECT id, 1, 'acc_z', 'm/s2', true FROM devices`,
  );
  await database.query('ANALYZE devices, metrics');
  const atUs = Date.now() * 1000;
  const contact = serialiseLastSeen({ atUs, newestUs: atUs, periodUs: PERIOD_US, packs: 10, readings: 300 });
  const online = devices.filter((_, device) => device % OFFLINE_EVERY !== 0).flatMap(({ id }) => [id, contact]);
  await redis.hset(redisKeys.contacts(0), online);
}

/** The nth alert of the storm, about one of the fleet's devices. */
function stormAlert(alert: number): Parameters<AlertGenerator['raise']>[0] {
  const device = alert * 7;
  const reading = { device: idOf(device), metric: 'acc_z', time_us: Date.now() * 1000, value: 0.4 };
  return {
    subject: idOf(device),
    severity: SEVERITIES[alert % SEVERITIES.length] ?? 'Minor',
    status: 'Actual',
    headline: 'Strong ground motion',
    position: positionOf(device),
    zones: [],
    evidence: { rule_version: 1, limit: 0.3, readings: [reading] },
  };
}

export const DEVICES = 10_000;
export const ALERTS_PER_S = 60;
const STORM_S = 15;
/** Target time from navigation to first meaningful paint. */
const MAX_PAINT_SIGNATURES = referenceSignatures(2000);
/** Longer frames are perceived as a freeze. */
const MAX_FRAME_SIGNATURES = referenceSignatures(200);
/** Maximum age of the newest sample on screen, not counting the interval between a station's messages. */
const MAX_TRACE_SIGNATURES = referenceSignatures(1000);
/** What ten open consoles may cost the server each second: a tenth of the reference core. */
const MAX_CONSOLES_SIGNATURES = referenceSignatures(100);
const MESSAGE_INTERVAL_MS = 1000;
const TIMES = 3;
const MAX_TIMELINE_MS = 2000;

/** Starts what the console needs, and returns its origin. */
async function startConsoleServices(stack: Stack): Promise<string> {
  await stack.start('broadcaster');
  return (await stack.start('api')).url;
}

async function runHome(context: BenchContext) {
  await using stack = await openBenchStack(context, { services: ['worker'] });
  const origin = await startConsoleServices(stack);
  await using browser = new ConsoleBrowser(await openChromium(), origin, 'full');
  return { ...(await measureHome(stack, browser, DEVICES, context.stop)), faults: browser.faults };
}

async function runTimeline(context: BenchContext): Promise<Report> {
  await using stack = await openBenchStack(context, { services: ['worker'] });
  const origin = await startConsoleServices(stack);
  await using browser = new ConsoleBrowser(await openChromium(), origin, 'full');
  const timeline = { incidents: INCIDENTS, ...(await measureTimeline(stack, browser)) };
  const limit = { atMost: MAX_TIMELINE_MS };
  return reportFields(
    { fields: { timeline }, problems: browser.faults },
    { information: { 'timeline.small.paint_ms': limit, 'timeline.large.paint_ms': limit } },
  );
}

export async function runConsole(context: BenchContext): Promise<Report> {
  const cases = selectCases(['overview', 'timeline'], context.only);
  const reports: Report[] = [];
  if (cases.includes('overview')) reports.push(await runOverview(context));
  if (cases.includes('timeline')) reports.push(await runTimeline(context));
  return mergeReports(reports);
}

async function runOverview(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const calibration = Calibration.measure();
  const home = await runHome(context);
  progress(`Home after ${home.home_paint_ms} ms; ten consoles take ${home.ten_consoles_core_share} of a core`);
  await using stack = await openBenchStack(context, { services: ['worker'] });
  const origin = await startConsoleServices(stack);
  await registerConsoleFleet(stack.database, stack.redis, DEVICES);

  await using browser = new ConsoleBrowser(await openChromium(), origin, 'full');
  const page = await browser.open(await stack.createSignInLink());
  await untilUseful(page);
  const paints: number[] = [];
  for (let time = 0; time < TIMES; time += 1) {
    await page.goto(origin);
    paints.push(await untilUseful(page));
  }
  const paintMs = Math.round(median(paints));
  progress(`first useful paint after ${paints.map(Math.round).join(', ')} ms`);

  await page.waitForSelector('.status-indicator[data-state=live]');
  await page.evaluate(`(() => {
    window.frames_ms = [];
    let before = performance.now();
    const next = (now) => { window.frames_ms.push(now - before); before = now; requestAnimationFrame(next); };
    requestAnimationFrame(next);
  })()`);
  const storm = new AlertGenerator(stack.redis, 'strong-motion');
  for await (const index of pace({ count: STORM_S * ALERTS_PER_S, everyMs: 1000 / ALERTS_PER_S, stop })) {
    await storm.raise(stormAlert(index + 1));
  }
  const frames = (await page.evaluate('window.frames_ms')) as number[];
  const [longestMs, medianMs] = [Math.round(percentile(frames, 100)), Math.round(median(frames))];
  // A hundred stations send, of which the page shows the first.
  await page.goto(`${origin}/?text=${idOf(0).slice(0, -2)}#traces`);
  const stations = Array.from({ length: 100 }, (_, device) => idOf(device));
  const traceAgeMs = await measureTraceAge(page, stack.redis, stations, stop);
  const faults = [...home.faults, ...browser.faults];
  const fields = {
    devices: DEVICES,
    ...home,
    first_useful_paint_ms: paintMs,
    alerts: storm.raisedAtMs.size,
    alerts_per_s: ALERTS_PER_S,
    longest_frame_ms: longestMs,
    median_frame_ms: medianMs,
    trace_age_ms: traceAgeMs,
    faults,
    first_useful_paint_signatures: calibration.toSignatures(paintMs),
    longest_frame_signatures: calibration.toSignatures(longestMs),
    ...calibration.fields,
  };
  const information = {
    ten_consoles_core_share: { atMost: Math.floor(calibration.toMs(MAX_CONSOLES_SIGNATURES)) / 1000 },
    first_useful_paint_signatures: { atMost: MAX_PAINT_SIGNATURES },
    longest_frame_signatures: { atMost: MAX_FRAME_SIGNATURES },
    'trace_age_ms.max': { atMost: MESSAGE_INTERVAL_MS + Math.floor(calibration.toMs(MAX_TRACE_SIGNATURES)) },
  };
  const regression = { first_useful_paint_ms: {}, 'trace_age_ms.median': {} };
  return reportFields({ fields, problems: faults }, { regression, information });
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
