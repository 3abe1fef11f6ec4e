import type { Redis } from 'ioredis';
import type { Page } from 'puppeteer-core';
import { ADMITTED_PACK_FIELD } from '../../../contracts/redis/admitted-pack.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { DEFAULT_SHARD_COUNT, shardOf } from '../../../contracts/redis/shard.ts';
import { pace } from '../../../testbed/load/timing.ts';
import { encodePack, numberReading } from '../../../testbed/readings/packs.ts';
import { median, percentile } from '../../../testbed/report/statistics.ts';

const RATE_HZ = 25;
const WARM_UP_S = 4;
const MEASURED_S = 10;

/** Records the age of the newest sample in each row of the page, ten times a second. */
const RECORD_AGES = `{
  window.ages_ms = [];
  setInterval(() => {
    for (const row of document.querySelectorAll('.trace-row[data-newest]')) ages_ms.push(Date.now() - Date.parse(row.dataset.newest));
  }, 100);
}`;

/**
 * Appends one message a second per station to the log, and measures how old the newest sample on screen is. The age
 * includes the up to one second for which a station collects samples.
 */
export async function measureTraceAge(page: Page, redis: Redis, stations: readonly string[], stop: AbortSignal) {
  await page.waitForSelector('.trace-row');
  const count = (WARM_UP_S + MEASURED_S) * stations.length;
  for await (const sent of pace({ count, everyMs: 1000 / stations.length, stop })) {
    if (sent === WARM_UP_S * stations.length) await page.evaluate(RECORD_AGES);
    const [device = '', nowUs] = [stations[sent % stations.length], Date.now() * 1000];
    const readings = Array.from({ length: RATE_HZ }, (_, index) =>
      numberReading('acc_z', nowUs - ((RATE_HZ - 1 - index) * 1e6) / RATE_HZ, 9.81 + 0.004 * Math.random()),
    );
    const stream = redisKeys.readings(shardOf(device, DEFAULT_SHARD_COUNT));
    await redis.xadd(stream, '*', ADMITTED_PACK_FIELD, encodePack({ device, readings }));
  }
  const ages = (await page.evaluate('ages_ms')) as number[];
  return { median: median(ages), max: percentile(ages, 100) };
}
