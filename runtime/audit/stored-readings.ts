import { setTimeout as delay } from 'node:timers/promises';
import pg from 'pg';
import { listSeries } from '../../platform/postgres/readings/read-series.ts';
import { streamReadings } from '../../platform/postgres/readings/stream-readings.ts';
import type { AcknowledgedKeys } from './ledger.ts';

const POLL_MS = 500;

/** Counts the acknowledged readings that are in the database, polling until all are found or the deadline passes. */
export async function countStoredReadings(
  databaseUrl: string,
  acknowledged: AcknowledgedKeys,
  deadlineMs: number,
): Promise<number> {
  const client = new pg.Client({ connectionString: databaseUrl, options: '-c TimeZone=UTC -c jit=off' });
  // A lost connection also fails the next query, which is where it is handled.
  client.on('error', () => undefined);
  await client.connect();
  const deadline = performance.now() + deadlineMs;
  try {
    const missing = new Map(
      [...acknowledged.keys].map(([device, metrics]) => {
        return [device, new Map([...metrics].map(([metric, timesUs]) => [metric, new Set(timesUs)]))];
      }),
    );
    let stored = 0;
    for (;;) {
      stored += await removeStored(client, missing);
      if (stored === acknowledged.distinct || performance.now() > deadline) return stored;
      await delay(POLL_MS);
    }
  } finally {
    await client.end();
  }
}

/** Deletes the timestamps that are stored from `missing`, and returns how many there were. */
async function removeStored(
  client: pg.Client,
  missing: ReadonlyMap<string, ReadonlyMap<string, Set<number>>>,
): Promise<number> {
  const series = (await listSeries(client, [...missing.keys()])).flatMap(({ device, metricId, name }) => {
    const timesUs = missing.get(device)?.get(name);
    if (timesUs === undefined || timesUs.size === 0) return [];
    let [fromUs, toUs] = [Infinity, -Infinity];
    for (const timeUs of timesUs) [fromUs, toUs] = [Math.min(fromUs, timeUs), Math.max(toUs, timeUs + 1)];
    return { device, metricId, fromUs, toUs, timesUs };
  });
  let found = 0;
  for await (const batch of streamReadings(client, series)) {
    for (const reading of batch) if (reading.series.timesUs.delete(reading.timeUs)) found += 1;
  }
  return found;
}
