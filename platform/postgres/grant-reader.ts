import type pg from 'pg';

/** Optional read-only role for dashboards and SQL users. */
const READER_ROLE = 'telltale_reader';

/** Telemetry and alert tables. Excludes credentials and request logs. */
const READABLE_TABLES = [
  'alert_transitions',
  'alerts',
  'device_clocks',
  'device_positions',
  'devices',
  'metrics',
  'newest_positions',
  'readings',
  'readings_hour',
  'readings_minute',
  'rules',
  'security_events',
  'zones',
];

/** Grants SELECT to the reader role, if the role exists. */
export async function grantReader(client: pg.Client): Promise<void> {
  const { rows } = await client.query('SELECT FROM pg_roles WHERE rolname = $1', [READER_ROLE]);
  if (rows.length > 0) await client.query(`GRANT SELECT ON ${READABLE_TABLES.join(', ')} TO ${READER_ROLE}`);
}
