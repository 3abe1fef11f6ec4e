import type { retentionSettings } from '../../../platform/config/fragments.ts';

type Setting = keyof typeof retentionSettings;
export type RetentionConfig = Readonly<Record<Setting, number>>;

/** Every table that grows with time, and the setting (or fixed number of days) that bounds it. */
const RETENTION = {
  readings: 'TELLTALE_WORKER_KEEP_READINGS_DAYS',
  chunks: 'TELLTALE_WORKER_KEEP_READINGS_DAYS',
  packed_readings: 'TELLTALE_WORKER_KEEP_READINGS_DAYS',
  device_positions: 'TELLTALE_WORKER_KEEP_POSITIONS_DAYS',
  readings_minute: 'TELLTALE_WORKER_KEEP_MINUTES_DAYS',
  readings_hour: 'TELLTALE_WORKER_KEEP_HOURS_DAYS',
  device_hours: 'TELLTALE_WORKER_KEEP_HOURS_DAYS',
  api_requests: 'TELLTALE_WORKER_KEEP_API_REQUESTS_DAYS',
  audit_entries: 'TELLTALE_WORKER_KEEP_AUDIT_DAYS',
  security_events: 'TELLTALE_WORKER_KEEP_SECURITY_EVENTS_DAYS',
  // Deduplicates redelivered requests, which never stay in their stream this long.
  registry_requests: 30,
  refused_quarters: 'TELLTALE_WORKER_KEEP_SECURITY_EVENTS_DAYS',
  api_visits: 'TELLTALE_WORKER_KEEP_API_REQUESTS_DAYS',
  api_blocks: 'TELLTALE_WORKER_KEEP_API_BLOCKS_DAYS',
  alerts: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  alert_transitions: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  alert_comments: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  alert_witnesses: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  alert_tallies: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  outages: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  outage_devices: 'TELLTALE_WORKER_KEEP_ALERTS_DAYS',
  deliveries: 'TELLTALE_WORKER_KEEP_DELIVERIES_DAYS',
  delivery_attempts: 'TELLTALE_WORKER_KEEP_DELIVERIES_DAYS',
  drills: 'TELLTALE_WORKER_KEEP_DELIVERIES_DAYS',
  drill_people: 'TELLTALE_WORKER_KEEP_DELIVERIES_DAYS',
  fleet_quarters: 'TELLTALE_WORKER_KEEP_STATISTICS_DAYS',
  track_record: 'TELLTALE_WORKER_KEEP_STATISTICS_DAYS',
  detection_periods: 'TELLTALE_WORKER_KEEP_STATISTICS_DAYS',
  storage_samples: 2,
} as const satisfies Record<string, Setting | number>;

export type RetentionTable = keyof typeof RETENTION;
export const RETENTION_TABLES = Object.keys(RETENTION) as RetentionTable[];

/** Days to retain each table. A table without an entry is kept forever. */
export type RetentionDays = { readonly [Table in RetentionTable]?: number | undefined };

export function retentionDaysOf(config: RetentionConfig): RetentionDays {
  const entries = Object.entries(RETENTION).map(([table, policy]) => {
    const days = typeof policy === 'number' ? policy : config[policy];
    return [table, days === 0 ? undefined : days] as const;
  });
  return Object.fromEntries(entries);
}
