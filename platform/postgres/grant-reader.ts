import type pg from 'pg';

/** Optional read-only role for dashboards and SQL users. */
const READER_ROLE = 'telltale_reader';

/** Telemetry and alert tables. Excludes credentials and request logs. */
const READABLE_TABLES = [
  'alert_transitions',
  'alerts',
  'all_minutes',
  'all_readings',
  'chunk_ranges',
  'chunks',
  'device_clocks',
  'device_positions',
  'devices',
  'metrics',
  'minute_parts',
  'newest_positions',
  'packed_readings',
  'readings',
  'readings_hour',
  'readings_minute',
  'rules',
  'security_events',
  'voided_hours',
  'zones',
];

/** What calibrated values need. Excludes certificates, reasons and the names of operators. */
const OFFSET_COLUMNS = 'id, device_id, metric_id, value_offset, in_force_from, replaced_at';
const VOID_COLUMNS = 'device_id, metric_id, from_at, to_at';

/**
 * Grants SELECT to the reader role, if the role exists. Also makes `readings` and `readings_minute` mean their complete
 * views for that role, so that its queries keep seeing everything: PostgreSQL searches the schema named after a role first.
 */
export async function grantSelectToReaderRole(client: pg.Client): Promise<void> {
  const { rows } = await client.query<{ can_add_view: boolean }>(
    `SELECT has_database_privilege(current_database(), 'CREATE') AND NOT EXISTS (
       SELECT FROM pg_namespace WHERE nspname = $1 AND NOT pg_has_role(nspowner, 'USAGE')) AS can_add_view
     FROM pg_roles WHERE rolname = $1`,
    [READER_ROLE],
  );
  if (rows[0] === undefined) return;
  await client.query(`GRANT SELECT ON ${READABLE_TABLES.join(', ')} TO ${READER_ROLE}`);
  await client.query(`GRANT SELECT (${OFFSET_COLUMNS}) ON calibrations TO ${READER_ROLE}`);
  await client.query(`GRANT SELECT (${VOID_COLUMNS}) ON reading_voids TO ${READER_ROLE}`);
  if (!rows[0].can_add_view) return;
  for (const [table, complete] of Object.entries({ readings: 'all_readings', readings_minute: 'all_minutes' })) {
    const view = `${READER_ROLE}.${table}`;
    // CREATE OR REPLACE VIEW would wait for running dashboard queries at every start.
    const missing = await client.query('SELECT WHERE to_regclass($1) IS NULL', [view]);
    if (missing.rowCount !== 0) {
      await client.query(`CREATE SCHEMA IF NOT EXISTS ${READER_ROLE}; CREATE VIEW ${view} AS TABLE ${complete}`);
    }
    await client.query(
      `GRANT USAGE ON SCHEMA ${READER_ROLE} TO ${READER_ROLE}; GRANT SELECT ON ${view} TO ${READER_ROLE}`,
    );
  }
}
