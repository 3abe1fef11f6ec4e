import pg from 'pg';
import type { LedgerReading } from '../load/chaos-load-ledger.ts';

export interface ReadingAuditResult {
  /** Distinct acknowledged readings. */
  readonly acknowledged: number;
  /** Acknowledged readings found in the database, with any value. */
  readonly stored: number;
  readonly lost: number;
  readonly altered: number;
  /** Timestamp of the oldest lost reading, in Unix microseconds. */
  readonly oldestLostUs: number | null;
  /** Total mismatch between rollup counts and stored readings, over the entire database. */
  readonly duplicated: number;
  /** Rows of the table `chunks`, over the entire database. */
  readonly chunks: number;
}

const BATCH_SIZE = 20_000;

const COMPARE = `
  SELECT (SELECT count(*)::int FROM chunks) AS chunks, count(*)::int AS acknowledged, count(stored.time)::int AS stored,
         count(*) FILTER (WHERE stored.time IS NULL)::int AS lost,
         count(*) FILTER (WHERE stored.value IS DISTINCT FROM acknowledged.value AND stored.time IS NOT NULL)::int AS altered,
         (extract(epoch FROM min(acknowledged.time) FILTER (WHERE stored.time IS NULL)) * 1000000)::float8 AS "oldestLostUs"
    FROM acknowledged
    LEFT JOIN (SELECT device_id AS device, metrics.name AS metric, readings.time, readings.value
                 FROM all_readings AS readings JOIN metrics USING (device_id, metric_id)) AS stored
      ON stored.device = acknowledged.device AND stored.metric = acknowledged.metric AND stored.time = acknowledged.time`;

/** Checks both rollups, so an error that affects both counts twice. */
const MISCOUNTED = ['minute', 'hour']
  .map(
    (unit) => `
  SELECT coalesce(sum(abs(coalesce(rolled.readings, 0) - coalesce(counted.readings, 0))), 0)::int AS miscounted
    FROM readings_${unit} AS rolled
    FULL JOIN (SELECT device_id, metric_id, date_bin('1 ${unit}', time, timestamptz 'epoch') AS time,
                      count(*) AS readings
                 FROM all_readings GROUP BY 1, 2, 3) AS counted
      USING (device_id, metric_id, time)`,
  )
  .join(' UNION ALL ');

/** Checks that the database holds every acknowledged reading unaltered and that the rollups match. */
export async function auditReadings(
  databaseUrl: string,
  readings: readonly LedgerReading[],
): Promise<ReadingAuditResult> {
  const client = new pg.Client({ connectionString: databaseUrl, options: '-c TimeZone=UTC' });
  await client.connect();
  try {
    // On the embedded database all clients share a session, so the table may already exist.
    await client.query('DROP TABLE IF EXISTS pg_temp.acknowledged');
    await client.query(
      'CREATE TEMP TABLE acknowledged (device text, metric text, time timestamptz, value double precision)',
    );
    for (let start = 0; start < readings.length; start += BATCH_SIZE) {
      await insert(client, readings.slice(start, start + BATCH_SIZE));
    }
    await client.query('ANALYZE acknowledged');
    const { rows } = await client.query<Omit<ReadingAuditResult, 'duplicated'>>(COMPARE);
    const [verdict] = rows;
    if (verdict === undefined) throw new Error('an aggregate without a row');
    const miscounted = await client.query<{ miscounted: number }>(MISCOUNTED);
    return { ...verdict, duplicated: miscounted.rows.reduce((sum, row) => sum + row.miscounted, 0) };
  } finally {
    await client.end();
  }
}

async function insert(client: pg.Client, batch: readonly LedgerReading[]): Promise<void> {
  await client.query(
    `INSERT INTO acknowledged
     SELECT device, metric, timestamptz 'epoch' + time_us * interval '1 microsecond', value
       FROM unnest($1::text[], $2::text[], $3::bigint[], $4::float8[]) AS a (device, metric, time_us, value)`,
    [
      batch.map(({ device }) => device),
      batch.map(({ metric }) => metric),
      batch.map(({ timeUs }) => timeUs),
      batch.map(({ value }) => value),
    ],
  );
}
