import type { Pool } from 'pg';
import { isDelayedEnvelope, isLateReading } from '../../../core/telemetry/reading.ts';
import { CopyRowEncoder, copyRows } from '../../../platform/postgres/copy-rows.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { packIndexOf, readingIndexOf, type OrderedBatch } from './key-order.ts';
import { mergeRollups, RollupAccumulator } from './rollups.ts';

const COLUMNS = 'device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held';
const COPY = `COPY readings (${COLUMNS}) FROM STDIN (FORMAT binary)`;
const FIELDS = 10;
/** Generous estimate of a typical encoded row. */
const BYTES_PER_ROW = 112;
const MINUTE_US = 60_000_000;

/**
 * Inserts a batch with COPY and updates the rollups. Fails if any row exists, so the rollups can be computed from the
 * batch alone.
 */
export async function copyReadings(database: Pool, batch: OrderedBatch): Promise<void> {
  const [minutes, hours] = [new RollupAccumulator(MINUTE_US), new RollupAccumulator(60 * MINUTE_US)];
  const rows = encodeRows(batch, [minutes, hours]);
  await inTransaction(database, async (client) => {
    await copyRows(client, COPY, rows);
    await mergeRollups(client, minutes, hours);
  });
}

function encodeRows({ packs, refs }: OrderedBatch, rollups: readonly RollupAccumulator[]): Buffer {
  const rows = new CopyRowEncoder(refs.length * BYTES_PER_ROW);
  let device = '';
  let deviceBytes = Buffer.alloc(0);
  for (const ref of refs) {
    const resolved = packs[packIndexOf(ref)];
    if (resolved === undefined) continue;
    const { pack, metricIds } = resolved;
    const index = readingIndexOf(ref);
    const timeUs = pack.time_us[index] ?? 0;
    const value = pack.value[index] ?? null;
    const number = typeof value === 'number' ? value : undefined;
    const metricId = metricIds[pack.metric[index] ?? 0] ?? 0;
    const envelope = { createdUs: pack.created_us, receivedUs: pack.received_us };
    if (pack.device !== device) {
      device = pack.device;
      deviceBytes = Buffer.from(device);
    }
    rows.begin(FIELDS);
    rows.text(deviceBytes);
    rows.int2(metricId);
    rows.timestamptz(timeUs);
    rows.float8(number ?? null);
    rows.text(typeof value === 'string' ? Buffer.from(value) : null);
    rows.bool(typeof value === 'boolean' ? value : null);
    rows.float8(pack.sum?.[index] ?? null);
    rows.timestamptz(pack.received_us);
    rows.bool(isLateReading(timeUs, envelope));
    rows.bool(isDelayedEnvelope(envelope));
    for (const each of rollups) each.add(device, metricId, timeUs, number);
  }
  return rows.end();
}
