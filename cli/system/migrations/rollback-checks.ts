import {
  DEMO_ONLY_SITES_SQL,
  IDLE_OFFLINE_SWITCH_SQL,
  IS_DEMO_DEVICE_LIMIT_SQL,
  IS_OFFLINE_SWITCH_SQL,
} from '../../../control/system/demo/demo-belongings.ts';

export interface RollbackCheck {
  /** The migration that `sql` needs, without `.sql`. The check is skipped on a database that lacks it. */
  readonly migration?: string;
  /** Selects a text column `object`, such as `site "North"`, with one row for each finding. */
  readonly sql: string;
}

/** Data that the previous release would misread. */
interface RollbackBlocker extends RollbackCheck {
  /** What the operator must do with each object, such as `delete it with "telltale zones delete"`. */
  readonly remedy: string;
}

/** The previous release reads such a limit as an ordinary rule for that device, whose alerts are exercises. */
const IS_HARMLESS_LIMIT = `(${IS_DEMO_DEVICE_LIMIT_SQL} AND NOT ${IS_OFFLINE_SWITCH_SQL} AND NOT definition ? 'exempt')`;

/** These prevent a rollback. See "Change stored data" in CONTRIBUTING.md. */
export const ROLLBACK_BLOCKERS: readonly RollbackBlocker[] = [
  {
    migration: '0087_erased_devices',
    sql: `SELECT 'the unfinished erasure of ' || device_id AS object FROM erased_devices WHERE finished_at IS NULL ORDER BY id`,
    remedy: 'run a worker of this release until "telltale devices list --retired" no longer lists the device',
  },
  {
    sql: `SELECT 'rule ' || id AS object FROM (SELECT DISTINCT ON (id) id, definition FROM rules ORDER BY id, version DESC) newest
          WHERE definition->>'formula' ~ '\\mmod\\s*\\(' ORDER BY id`,
    remedy: 'write mod(x, y) in its formula as (x % y + y) % y, or delete the rule',
  },
  {
    sql: `SELECT 'limit ' || id AS object FROM (SELECT DISTINCT ON (id) id, definition FROM rules ORDER BY id, version DESC) newest
          WHERE (definition ? 'limit_for' OR ${IS_OFFLINE_SWITCH_SQL})
            AND NOT ${IS_HARMLESS_LIMIT} AND id NOT IN (${IDLE_OFFLINE_SWITCH_SQL}) ORDER BY id`,
    remedy: 'add an ordinary rule that watches its devices, then delete it with "telltale rules delete"',
  },
  {
    migration: '0085_reading_voids',
    sql: `SELECT 'void ' || id || ' of the device ' || device_id AS object FROM reading_voids ORDER BY id`,
    remedy: 'undo it with "telltale voids undo", as its readings would count again without a trace in reports',
  },
  {
    migration: '0084_report_schedule_sites',
    sql: `SELECT 'the report schedule for ' || array_to_string(sites, ', ') AS object FROM report_schedules
          WHERE sites <> '{}' ORDER BY created_at`,
    remedy: 'choose devices or tags instead of its sites, or delete it, under Devices > Records',
  },
  {
    // The query also reads the sites of report schedules.
    migration: '0084_report_schedule_sites',
    sql: `SELECT 'site ' || id AS object FROM zones
          WHERE is_site AND id NOT IN (SELECT id FROM (${DEMO_ONLY_SITES_SQL}) demo_sites) ORDER BY id`,
    remedy: 'delete it with "telltale zones delete"; its devices keep its name as a label',
  },
];

interface RollbackLoss extends RollbackCheck {
  /** Deletes the objects, where no down migration does. */
  readonly deletion?: string;
}

/** Data that a rollback drops with a warning. */
export const ROLLBACK_LOSSES: readonly RollbackLoss[] = [
  {
    migration: '0089_installation',
    sql: `SELECT 'the sites of the demo' AS object WHERE EXISTS (${DEMO_ONLY_SITES_SQL})`,
    deletion: `DELETE FROM zones WHERE id IN (SELECT id FROM (${DEMO_ONLY_SITES_SQL}) demo_sites)`,
  },
  {
    sql: `SELECT 'the offline switch ' || id || ', which watches only the demo' AS object FROM (${IDLE_OFFLINE_SWITCH_SQL}) idle`,
    deletion: `DELETE FROM rules WHERE id IN (${IDLE_OFFLINE_SWITCH_SQL})`,
  },
  {
    migration: '0089_installation',
    sql: `SELECT 'the choice of what is monitored' AS object FROM installation`,
  },
  {
    migration: '0088_ignored_sensors',
    sql: `SELECT 'which sensors of the gateway ' || id || ' are ignored' AS object FROM gateways
          WHERE ignored_sensors <> '{}' ORDER BY id`,
  },
  {
    migration: '0087_erased_devices',
    sql: `SELECT 'the records of erased devices, which reports list, and the ban on their keys' AS object
          WHERE EXISTS (SELECT FROM erased_devices)`,
  },
  {
    migration: '0081_incidents',
    sql: `SELECT 'the links between the alerts of each incident, and their end reasons' AS object
          WHERE EXISTS (SELECT FROM alerts WHERE follows IS NOT NULL OR end_reason IS NOT NULL)`,
  },
  {
    migration: '0086_metric_settings',
    sql: `SELECT 'the labels and merges of metrics, and which of them are hidden' AS object
          WHERE EXISTS (SELECT FROM metrics WHERE label IS NOT NULL OR hidden OR merged_into IS NOT NULL)`,
  },
];

/** Settings that are new since the previous release. They prevent a rollback, because it refuses to start with them. */
export const ROLLBACK_UNKNOWN_SETTINGS: readonly string[] = ['TELLTALE_INGEST_LINGER_MS'];
