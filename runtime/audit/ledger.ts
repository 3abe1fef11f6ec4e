import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { z } from 'zod';

const ledgerLineSchema = z.object({
  device: z.string(),
  metrics: z.array(z.string()),
  /** Each reading is [metric index, Unix microseconds, value]. */
  readings: z.array(z.tuple([z.int(), z.int(), z.number()])),
  outcome: z.enum(['accepted', 'already-delivered']),
});

export interface AcknowledgedReading {
  readonly device: string;
  readonly metric: string;
  readonly timeUs: number;
  readonly value: number;
}

export interface AcknowledgedReadingKeys {
  /** Number of acknowledged readings, including repeats. */
  readonly count: number;
  /** Distinct timestamps (Unix microseconds) by device and metric. */
  readonly keys: ReadonlyMap<string, ReadonlyMap<string, ReadonlySet<number>>>;
  readonly distinct: number;
}

function entryOf<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  const known = map.get(key);
  if (known !== undefined) return known;
  const created = create();
  map.set(key, created);
  return created;
}

export async function* readLedger(path: string): AsyncGenerator<AcknowledgedReading> {
  for await (const text of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) {
    yield* parseLedgerLine(text);
  }
}

export function parseLedgerLine(text: string): readonly AcknowledgedReading[] {
  const { device, metrics, readings } = ledgerLineSchema.parse(JSON.parse(text));
  return readings.map(([metricIndex, timeUs, value]) => {
    const metric = metrics[metricIndex];
    if (metric === undefined) throw new Error(`the ledger names a metric that it does not list: ${text}`);
    return { device, metric, timeUs, value };
  });
}

export async function collectAcknowledgedReadingKeys(
  readings: Iterable<AcknowledgedReading> | AsyncIterable<AcknowledgedReading>,
): Promise<AcknowledgedReadingKeys> {
  const keys = new Map<string, Map<string, Set<number>>>();
  let count = 0;
  let distinct = 0;
  for await (const { device, metric, timeUs } of readings) {
    const ofDevice = entryOf(keys, device, () => new Map<string, Set<number>>());
    const times = entryOf(ofDevice, metric, () => new Set<number>());
    count += 1;
    if (!times.has(timeUs)) distinct += 1;
    times.add(timeUs);
  }
  return { count, keys, distinct };
}
