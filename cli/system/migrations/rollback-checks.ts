import { IS_CALL_SQL } from '../../../control/notifications/channels/configuration.ts';
import {
  DEMO_ONLY_SITES_SQL,
  IDLE_OFFLINE_SWITCH_SQL,
  IS_DEMO_DEVICE_LIMIT_SQL,
  IS_OFFLINE_SWITCH_SQL,
} from '../../../control/system/demo/demo-belongings.ts';
import { ROLLBACK_TARGETS, type RollbackTarget } from '../../../platform/postgres/rollback-target.ts';
import { FIRST_GROUPED_CROSSING } from '../../../core/alerts/recurrence.ts';
import { COMMON_UNITS } from '../../../core/telemetry/unit-conversion.ts';
import { KEEP_AS_TEXT } from '../../../core/telemetry/state-texts.ts';

export interface RollbackCheck {
  /** The migration that `sql` needs, without `.sql`. The check is skipped on a database that lacks it. */
  readonly migration?: string;
  /** Selects a text column `object`, such as `site "North"`, with one row for each finding. */
  readonly sql: string;
}

/** Data that an earlier release would misread. */
interface RollbackBlocker extends RollbackCheck {
  /** What the operator must do with each object, such as `delete it with "telltale zones delete"`. */
  readonly remedy: string;
}

interface RollbackLoss extends RollbackCheck {
  /** Deletes the objects, where no down migration does. */
  readonly deletion?: string;
}

/** See "Change stored data" in CONTRIBUTING.md. */
interface ReleaseChecks {
  /** These prevent a rollback. */
  readonly blockers: readonly RollbackBlocker[];
  /** Data that a rollback drops with a warning. */
  readonly losses: readonly RollbackLoss[];
  /** These prevent a rollback too, because a release refuses to start with a setting that it does not know. */
  readonly unknownSettings: readonly string[];
}

/** Stands in for the view, which a database of 0.7.0 lacks. */
const WITH_CURRENT_RULES = `WITH current_rules AS (
  SELECT DISTINCT ON (id) id, enabled, definition AS stored_definition FROM rules ORDER BY id, version DESC)`;

/** Release 0.6.0 reads such a limit as an ordinary rule for that device, whose alerts are exercises. */
const IS_HARMLESS_LIMIT = `(${IS_DEMO_DEVICE_LIMIT_SQL} AND NOT ${IS_OFFLINE_SWITCH_SQL} AND NOT stored_definition ? 'exempt')`;

const IS_EXEMPTION = `stored_definition @> '{"exempt": true}'`;

const MAX_NAMED_ALERTS = 10;

/** Names the devices that have an active alert of the rule `newest`. Empty if there are none. */
const ACTIVE_ALERTS = `coalesce((
  SELECT ' (active alerts: ' || array_to_string((array_agg(subject ORDER BY subject))[:${MAX_NAMED_ALERTS}], ', ')
    || CASE WHEN count(*) > ${MAX_NAMED_ALERTS} THEN ' and ' || count(*) - ${MAX_NAMED_ALERTS} || ' more' ELSE '' END || ')'
  FROM alerts WHERE rule_id = newest.id AND state = 'active' HAVING count(*) > 0), '')`;

/** Selects the limits and offline switches that block a rollback and meet the condition. Both arguments are SQL. */
const blockingLimitsSql = (name: string, condition: string): string => `${WITH_CURRENT_RULES}
  SELECT ${name} || ${ACTIVE_ALERTS} AS object
  FROM current_rules newest
  WHERE (stored_definition ? 'limit_for' OR ${IS_OFFLINE_SWITCH_SQL}) AND ${condition}
    AND NOT ${IS_HARMLESS_LIMIT} AND id NOT IN (${IDLE_OFFLINE_SWITCH_SQL}) ORDER BY id`;

const BLOCKERS_OF_0_7: readonly RollbackBlocker[] = [
  {
    // Without renewals, ntfy would report that Telltale has stopped.
    sql: `SELECT 'the dead man''s switch of the channel ' || id AS object FROM channels
          WHERE NOT disabled AND settings @> '{"dead_man_switch": true}' ORDER BY id`,
    remedy: 'turn dead_man_switch off, and let this release run for another minute, in which it cancels the message',
  },
  {
    // The unit of a formula's result is only a label.
    sql: `${WITH_CURRENT_RULES} SELECT DISTINCT 'rule ' || id || ', in ' || (unit #>> '{}') AS object FROM current_rules,
          jsonb_path_query(stored_definition, CASE WHEN stored_definition ? 'formula' THEN '$.inputs.*.unit' ELSE '$.unit' END::jsonpath) unit
          WHERE NOT '${JSON.stringify(COMMON_UNITS)}'::jsonb @> unit ORDER BY 1`,
    remedy: 'save it in another unit of that quantity, such as a SenML unit',
  },
  {
    sql: `${WITH_CURRENT_RULES} SELECT 'the limit on consumption ' || id AS object FROM current_rules
          WHERE stored_definition ? 'per' ORDER BY id`,
    remedy: 'remove it with "telltale limits unset" or "telltale rules delete"',
  },
  {
    sql: `SELECT 'channel ' || id || ', which calls' AS object FROM channels c WHERE ${IS_CALL_SQL} ORDER BY id`,
    remedy: 'set "call" to false with "telltale channels set", so that it sends an SMS instead, or remove it',
  },
  {
    sql: `SELECT 'the field ' || entry.key || ' of ' || a.device_id AS object
          FROM gateway_devices a JOIN devices d ON d.id = a.device_id, jsonb_each(a.fields) entry
          WHERE d.retired_at IS NULL AND (entry.value->>1 = '${KEEP_AS_TEXT}' OR entry.value->>1 ~* '(^|,)\\s*ignore\\s*=') ORDER BY 1`,
    remedy: 'adopt its sensor again with a mapping that neither keeps a text nor has "ignore="',
  },
  {
    migration: '0103_own_phones_and_addresses',
    sql: `SELECT 'the allowed address ' || host(address) || ', port ' || port AS object FROM allowed_addresses ORDER BY 1`,
    remedy:
      'name it in TELLTALE_NOTIFIER_ALLOWED_NETWORKS, so that its channels keep working, and remove it under Settings > Setup',
  },
];

const LOSSES_OF_0_7: readonly RollbackLoss[] = [
  {
    sql: `SELECT 'remind_min_severity of the route ' || id || ', so alerts of every severity get its reminders' AS object
          FROM routes WHERE definition ? 'remind_min_severity' AND definition ? 'remind_every_s' ORDER BY id`,
    deletion: `UPDATE routes SET definition = definition - 'remind_min_severity' WHERE definition ? 'remind_min_severity'`,
  },
  {
    migration: '0104_route_accounts',
    sql: `SELECT 'that the zones of the account ' || handle || ' follow its routes' AS object
          FROM accounts JOIN route_accounts ON account_id = id WHERE follows_routes ORDER BY handle`,
  },
  {
    migration: '0095_value_units',
    sql: `SELECT 'the units that were chosen for showing values' AS object WHERE EXISTS (SELECT FROM metrics WHERE display_unit IS NOT NULL)`,
  },
  {
    migration: '0098_recurrences',
    sql: `SELECT 'the open outages and the values that keep crossing, with their acknowledgements, so phones will get single alerts and earlier all-clears: wait for their end if you can' AS object
          WHERE EXISTS (SELECT FROM outages WHERE ended_at IS NULL) OR EXISTS (
            SELECT FROM alerts WHERE crossing >= ${FIRST_GROUPED_CROSSING} AND (state = 'active' OR settles_at > now()))`,
  },
  {
    migration: '0101_sent_labels',
    sql: `SELECT 'the labels that sensors gave their values' AS object WHERE EXISTS (SELECT FROM sent_labels)`,
  },
  {
    migration: '0102_meters',
    sql: `SELECT 'which values were marked as counters, and the times of new meters' AS object
          WHERE EXISTS (SELECT FROM metrics WHERE counter IS NOT NULL) OR EXISTS (SELECT FROM counter_restarts WHERE NOT is_replacement)`,
  },
  {
    migration: '0103_own_phones_and_addresses',
    sql: `SELECT 'that the channel ' || id || ' is the phone of ' || owner || ', so it no longer changes or stops with that account' AS object
          FROM channels WHERE owner IS NOT NULL ORDER BY id`,
  },
];

const BLOCKERS_OF_0_6: readonly RollbackBlocker[] = [
  {
    migration: '0087_erased_devices',
    sql: `SELECT 'the unfinished erasure of ' || device_id AS object FROM erased_devices WHERE finished_at IS NULL ORDER BY id`,
    remedy: 'run a worker of this release until "telltale devices list --retired" no longer lists the device',
  },
  {
    sql: `${WITH_CURRENT_RULES} SELECT 'rule ' || id AS object FROM current_rules
          WHERE stored_definition->>'formula' ~ '\\mmod\\s*\\(' ORDER BY id`,
    remedy: 'write mod(x, y) in its formula as (x % y + y) % y, or delete the rule',
  },
  {
    sql: blockingLimitsSql(`'limit ' || id`, `enabled AND NOT ${IS_OFFLINE_SWITCH_SQL} AND NOT ${IS_EXEMPTION}`),
    remedy:
      'make it an ordinary rule, and keep its id, so that its alerts and acknowledgements stay: remove "limit_for" and "overrides" from its JSON, select its devices by id or tag instead of by site, and run "telltale rules apply". Deleting it would end its alerts',
  },
  {
    sql: blockingLimitsSql(
      `'rule ' || id || ', an offline switch'`,
      `enabled AND ${IS_OFFLINE_SWITCH_SQL} AND NOT ${IS_EXEMPTION}`,
    ),
    remedy:
      'add an absence rule that names the metrics of its devices, wait for its "absent_s" to pass, and only then delete the switch with "telltale rules delete". Its alerts end, and those of the new rule need their own acknowledgement',
  },
  {
    sql: blockingLimitsSql(`'limit ' || id || ', an exemption'`, `enabled AND ${IS_EXEMPTION}`),
    remedy:
      'leave its devices out of the rules that replace the other limits, then delete it with "telltale rules delete"',
  },
  {
    sql: blockingLimitsSql(
      `'rule ' || id || ', a disabled ' || CASE WHEN ${IS_OFFLINE_SWITCH_SQL} THEN 'offline switch' ELSE 'limit' END`,
      'NOT enabled',
    ),
    remedy: 'delete it with "telltale rules delete"',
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
    sql: `${WITH_CURRENT_RULES} SELECT 'site ' || id AS object FROM zones
          WHERE is_site AND id NOT IN (SELECT id FROM (${DEMO_ONLY_SITES_SQL}) demo_sites) ORDER BY id`,
    remedy: 'delete it with "telltale zones delete"; its devices keep its name as a label',
  },
];

const LOSSES_OF_0_6: readonly RollbackLoss[] = [
  {
    migration: '0089_installation',
    sql: `${WITH_CURRENT_RULES} SELECT 'the sites of the demo' AS object WHERE EXISTS (${DEMO_ONLY_SITES_SQL})`,
    deletion: `${WITH_CURRENT_RULES} DELETE FROM zones WHERE id IN (SELECT id FROM (${DEMO_ONLY_SITES_SQL}) demo_sites)`,
  },
  {
    sql: `${WITH_CURRENT_RULES} SELECT 'the offline switch ' || id || ', which watches only the demo' AS object FROM (${IDLE_OFFLINE_SWITCH_SQL}) idle`,
    deletion: `${WITH_CURRENT_RULES} DELETE FROM rules WHERE id IN (${IDLE_OFFLINE_SWITCH_SQL})`,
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

/** For each release, what the one after it has added. */
export const ROLLBACK_CHECKS: Record<RollbackTarget['release'], ReleaseChecks> = {
  '0.7.0': {
    blockers: BLOCKERS_OF_0_7,
    losses: LOSSES_OF_0_7,
    unknownSettings: [
      'TELLTALE_DEV_BACKUP_DIR',
      'TELLTALE_IMAGE',
      'TELLTALE_NOTIFIER_OUTAGE_SETTLE_S',
      'TELLTALE_WORKER_RECURRENCE_WINDOW_S',
    ],
  },
  '0.6.0': { blockers: BLOCKERS_OF_0_6, losses: LOSSES_OF_0_6, unknownSettings: ['TELLTALE_INGEST_LINGER_MS'] },
};

/** The checks of the target, and of every release that a rollback passes on its way there. */
export function checksUpTo(target: RollbackTarget): readonly ReleaseChecks[] {
  const passed = ROLLBACK_TARGETS.slice(0, ROLLBACK_TARGETS.indexOf(target) + 1);
  return passed.map(({ release }) => ROLLBACK_CHECKS[release]);
}
