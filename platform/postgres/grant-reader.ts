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
  'zones',
];

/** What calibrated values need. Excludes certificates, reasons and the names of operators. */
const OFFSET_COLUMNS = 'id, device_id, metric_id, value_offset, in_force_from, replaced_at';
const VOID_COLUMNS = 'device_id, metric_id, from_at, to_at';

/** Quoted names of the roles that may read hourly rollups, but not yet what voids leave of them. */
const ROLES_WITHOUT_VOIDS = `
  SELECT DISTINCT CASE granted.grantee WHEN 0 THEN 'PUBLIC' ELSE granted.grantee::regrole::text END AS name
  FROM pg_class hours, aclexplode(hours.relacl) granted, pg_class voided
  WHERE hours.oid = to_regclass('readings_hour') AND granted.privilege_type = 'SELECT'
    AND voided.oid = to_regclass('voided_hours') AND pg_has_role(voided.relowner, 'USAGE')
    AND granted.grantee NOT IN (SELECT voided.relowner UNION SELECT grantee FROM aclexplode(voided.relacl))`;

/** Lets the reader role read what dashboards need, and keeps the SQL functions working for the roles that an operator has set up. */
export async function grantSelectToReaderRole(client: pg.Client): Promise<void> {
  await grantReadableTables(client);
  for (const { name } of (await client.query<{ name: string }>(ROLES_WITHOUT_VOIDS)).rows) {
    await client.query(
      `GRANT SELECT (${VOID_COLUMNS}) ON reading_voids TO ${name}; GRANT SELECT ON voided_hours TO ${name}`,
    );
  }
}

/**
 * Grants SELECT to the reader role, if the role exists. Also makes `readings` and `readings_minute` mean their complete
 * views for that role, so that its queries keep seeing everything: PostgreSQL searches the schema named after a role first.
 */
async function grantReadableTables(client: pg.Client): Promise<void> {
  const { rows } = await client.query<{ can_add_view: boolean }>(
    `SELECT has_database_privilege(current_database(), 'CREATE') AND NOT EXISTS (
       SELECT FROM pg_namespace WHERE nspname = $1 AND NOT pg_has_role(nspowner, 'USAGE')) AS can_add_view
     FROM pg_roles WHERE rolname = $1`,
    [READER_ROLE],
  );
  if (rows[0] === undefined) return;
  await client.query(`GRANT SELECT ON ${READABLE_TABLES.join(', ')} TO ${READER_ROLE}`);
  await client.query(`GRANT SELECT (${OFFSET_COLUMNS}) ON calibrations TO ${READER_ROLE}`);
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
