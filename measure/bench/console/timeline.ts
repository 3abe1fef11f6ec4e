import { randomUUID } from 'node:crypto';
import type { Pool } from 'pg';
import type { Page } from 'puppeteer-core';
import { AlertStore, type StoredTransition } from '../../../control/alerting/alerts/alert-store.ts';
import { DAY_US, HOUR_US } from '../../../core/time/units.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import type { ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { median } from '../../../testbed/report/statistics.ts';
import type { Stack } from '../../../testbed/stack/stack.ts';

export const INCIDENTS = 10_000;
const PERIOD_US = 29 * DAY_US;
const SEVERITIES = ['Severe', 'Moderate', 'Minor'] as const;
const SITES = 5;
const BATCH_SIZE = 1000;
const TIMES = 5;
/** In the small fleet every lane is crowded, and in the large one every incident has its own. */
const FLEETS = { small: 50, large: 10_000 };

const idOf = (device: number): string => `cold-${String(device).padStart(5, '0')}`;

/** The raise and the recovery of the nth incident of the month. */
function transitionsOf(index: number, devices: number, nowUs: number): StoredTransition[] {
  const id = randomUUID();
  const device = idOf(index % devices);
  const sinceUs = nowUs - HOUR_US - Math.round((PERIOD_US * (index + 1)) / INCIDENTS);
  const peak = { metric: 'temperature', value: 12, time_us: sinceUs };
  return (['raised', 'cleared'] as const).map((kind, step) => {
    const atUs = sinceUs + step * HOUR_US;
    const readings = [{ device, metric: 'temperature', time_us: atUs, value: kind === 'raised' ? 12 : 5 }];
    const { transition } = transitionRequest(kind, index, {
      rule: 'too-warm',
      headline: 'Too warm',
      status: 'Actual',
      severity: SEVERITIES[index % SEVERITIES.length] ?? 'Minor',
      subject: device,
      at_us: atUs,
      evidence: { rule_version: 1, limit: 8, unit: 'Cel', side: 'above', since_us: sinceUs, peak, readings },
    });
    return {
      cursor: randomUUID(),
      transition: { ...transition, alert_id: id, incident: id, version: step + 1, decided_us: atUs },
    };
  });
}

async function storeMonth(database: Pool, devices: number): Promise<void> {
  await database.query('TRUNCATE alerts CASCADE');
  await database.query(
    `INSERT INTO devices (id, site, registry_version)
     SELECT id, 'Site ' || n % ${SITES}, 1 FROM unnest($1::text[]) WITH ORDINALITY AS d (id, n) ON CONFLICT DO NOTHING`,
    [Array.from({ length: devices }, (_, device) => idOf(device))],
  );
  const store = new AlertStore(database);
  const nowUs = Date.now() * 1000;
  for (let first = 0; first < INCIDENTS; first += BATCH_SIZE) {
    const batch = Array.from({ length: BATCH_SIZE }, (_, index) => transitionsOf(first + index, devices, nowUs));
    await store.store(batch.flat());
  }
  // Otherwise the worker would catch up on a month of evidence during the measurement.
  await database.query(`UPDATE alerts SET evidence = 'kept', excursion_due_at = NULL`);
  await database.query('VACUUM ANALYZE');
}

/** Returns the page's `performance.now()` when it first shows bars, and has counted every incident. */
async function untilBarsShow(page: Page): Promise<number> {
  const isShown = `document.querySelector('.incident-bar') !== null
    && document.querySelector('.timeline-totals dd').firstChild.data.replace(/\\D/g, '') === '${INCIDENTS}'
    && performance.now()`;
  return Number(await (await page.waitForFunction(isShown, { polling: 'raf' })).jsonValue());
}

/** How soon the timeline of a busy month appears after the browser is sent to its address, and its elements. */
export async function measureTimeline(stack: Stack, browser: ConsoleBrowser) {
  const page = await browser.open(await stack.createSignInLink());
  const address = new URL('/alerts?range=month', page.url()).href;
  const measure = async (devices: number) => {
    await page.goto('about:blank');
    await storeMonth(stack.database, devices);
    const paints: number[] = [];
    while (paints.length < TIMES) {
      await page.goto(address);
      paints.push(await untilBarsShow(page));
    }
    const elements = Number(await page.evaluate(`document.querySelectorAll('.timeline-panel *').length`));
    return { devices, paint_ms: Math.round(median(paints)), slowest_ms: Math.round(Math.max(...paints)), elements };
  };
  return { small: await measure(FLEETS.small), large: await measure(FLEETS.large) };
}
