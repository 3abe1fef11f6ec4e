import type { Pool } from 'pg';
import { isDelayedEnvelope, isLateReading } from '../../../core/telemetry/reading.ts';
import { CopyRowEncoder, copyRows } from '../../../platform/postgres/copy-rows.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { packAt, readingAt, type OrderedBatch } from './key-order.ts';
import { addSums, Sums } from './sums.ts';

const COLUMNS = 'device_id, metric_id, time, value, value_string, value_bool, value_sum, received_at, late, held';
const COPY = `COPY readings (${COLUMNS}) FROM STDIN (FORMAT binary)`;
const FIELDS = 10;
/** Of most rows, with room to spare. */
const BYTES_PER_ROW = 112;
const MINUTE_US = 60_000_000;

/** Fails when any of the rows is there. All of them are new otherwise, so that their sums are known without asking. */
export async function copyReadings(database: Pool, batch: OrderedBatch): Promise<void> {
  const [minutes, hours] = [new Sums(MINUTE_US), new Sums(60 * MINUTE_US)];
  const rows = encodeRows(batch, [minutes, hours]);
  await inTransaction(database, async (client) => {
    await copyRows(client, COPY, rows);
    await addSums(client, minutes, hours);
  });
}

function encodeRows({ packs, places }: OrderedBatch, sums: readonly Sums[]): Buffer {
  const rows = new CopyRowEncoder(places.length * BYTES_PER_ROW);
  let device = '';
  let deviceBytes = Buffer.alloc(0);
  for (const place of places) {
    const numbered = packs[packAt(place)];
    if (numbered === undefined) continue;
    const { pack, metricIds } = numbered;
    const index = readingAt(place);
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
    for (const each of sums) each.add(device, metricId, timeUs, number);
  }
  return rows.end();
}
