import { z } from 'zod';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { ExpectedReporting } from '../../core/telemetry/last-seen.ts';
import { IngestDowntime } from '../../core/telemetry/downtime.ts';
import { readIngestUptime } from './ingest-heartbeat.ts';
import type { Redis } from './open-redis.ts';

const intervalsSchema = z.array(z.tuple([z.string(), z.number()]));

/** The report intervals that operators have set, by device. */
export async function readReportIntervalsUs(redis: Redis): Promise<ReadonlyMap<string, number>> {
  const intervals = intervalsSchema.parse(JSON.parse((await redis.get(redisKeys.reportIntervals)) ?? '[]'));
  return new Map(intervals.map(([device, seconds]) => [device, seconds * 1e6]));
}

/**
 * Returns each device's expected report interval and past ingest outages, which decide whether it is offline. An
 * ongoing outage is excluded: no device is online while ingest is down.
 */
export async function loadExpectedReportingLookup(redis: Redis): Promise<(device: string) => ExpectedReporting> {
  const [intervals, { outages }] = await Promise.all([readReportIntervalsUs(redis), readIngestUptime(redis)]);
  const learned = { downtime: new IngestDowntime(outages) };
  const set = new Map([...intervals].map(([device, intervalUs]) => [device, { ...learned, intervalUs }]));
  return (device) => set.get(device) ?? learned;
}
