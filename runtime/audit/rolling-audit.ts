import { setTimeout as delay } from 'node:timers/promises';
import type pg from 'pg';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { listSeries } from '../../platform/postgres/readings/read-series.ts';
import { streamReadings } from '../../platform/postgres/readings/stream-readings.ts';
import { type AcknowledgedReadingKeys, collectAcknowledgedReadingKeys, parseLedgerLine } from './ledger.ts';
import type { RunCounts } from './run-summary.ts';
import { PrimaryClient } from '../../platform/postgres/primary-client.ts';
import { loadSeriesAs } from '../../control/fleet/readings/series-views.ts';

const POLL_MS = 500;

/** Counts the acknowledged readings that are in the database, polling until all are found or the deadline passes. */
export async function pollStoredReadingCount(
  databaseUrl: string,
  acknowledged: AcknowledgedReadingKeys,
  deadlineMs: number,
): Promise<number> {
  const client = new PrimaryClient({ connectionString: databaseUrl, options: '-c TimeZone=UTC -c jit=off' });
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
  for await (const batch of streamReadings(client, await loadSeriesAs(client, series, 'stored'))) {
    for (const reading of batch) if (reading.series.timesUs.delete(reading.timeUs)) found += 1;
  }
  return found;
}

/** The audit must run well within the shortest demo retention, so that it checks readings before they expire. */
const AUDIT_INTERVAL_MS = 20_000;
const STORED_DEADLINE_MS = 60_000;

export type ReadingCounts = Pick<RunCounts, 'accepted' | 'stored' | 'duplicates' | 'lost'>;
export const ZERO_READING_COUNTS: ReadingCounts = { accepted: 0, stored: 0, duplicates: 0, lost: 0 };

/** Checks during a run that acknowledged readings reach the database. Memory use does not grow with the run's length. */
export class DataLossChecker implements AsyncDisposable {
  readonly #databaseUrl: string;
  readonly #loop: RunLoop;
  readonly #unchecked: string[] = [];
  readonly #counts = { ...ZERO_READING_COUNTS };

  constructor(databaseUrl: string) {
    this.#databaseUrl = databaseUrl;
    const log = createLogger('audit', 'silent');
    this.#loop = new RunLoop({ name: 'audit', log, pauseMs: AUDIT_INTERVAL_MS, pass: () => this.#check() });
  }

  add(ledgerLine: string): void {
    this.#unchecked.push(ledgerLine);
    this.#loop.start();
  }

  async finish(): Promise<ReadingCounts> {
    await this.#loop.close();
    await this.#check();
    return this.#counts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#loop.close();
  }

  async #check(): Promise<void> {
    const lineCount = this.#unchecked.length;
    const acknowledged = await collectAcknowledgedReadingKeys(this.#unchecked.flatMap(parseLedgerLine));
    const stored = await pollStoredReadingCount(this.#databaseUrl, acknowledged, STORED_DEADLINE_MS);
    this.#unchecked.splice(0, lineCount);
    this.#counts.accepted += acknowledged.count;
    this.#counts.stored += stored;
    this.#counts.duplicates += acknowledged.count - acknowledged.distinct;
    this.#counts.lost += acknowledged.distinct - stored;
  }
}
