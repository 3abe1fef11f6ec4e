import type { Pool, PoolClient } from 'pg';
import type { DemoState } from '../../../contracts/api/demo.ts';
import { IS_DEMO_DEVICE_LIMIT_SQL, IS_OFFLINE_SWITCH_SQL } from './demo-belongings.ts';

type Queryable = Pick<Pool, 'query'>;

export interface DemoInstallation {
  readonly state: DemoState;
  readonly stateChangedAt: Date;
  readonly devices: readonly string[];
}

/** Undefined if the demo was never installed. */
export async function loadDemoInstallation(database: Queryable): Promise<DemoInstallation | undefined> {
  const { rows } = await database.query<DemoInstallation>(
    `SELECT state, state_changed_at AS "stateChangedAt", ARRAY(SELECT device_id FROM demo_devices ORDER BY 1) AS devices FROM demo`,
  );
  return rows[0];
}

/** Whether the demo is installed, and the user has no device or rule of their own. The offline switch does not count. */
export async function hasOnlyDemo(database: Queryable): Promise<boolean> {
  const { rowCount } = await database.query(
    `SELECT FROM demo WHERE state = 'installed' AND EXISTS (TABLE demo_devices)
       AND NOT EXISTS (SELECT FROM devices WHERE retired_at IS NULL AND id NOT IN (TABLE demo_devices))
       AND NOT EXISTS (SELECT FROM current_rules WHERE id NOT IN (SELECT rule_id FROM demo_rules)
         AND NOT ${IS_OFFLINE_SWITCH_SQL} AND NOT ${IS_DEMO_DEVICE_LIMIT_SQL})`,
  );
  return rowCount === 1;
}

/** Whether each of these devices and rules is the demo's. */
export async function isAllDemo(
  database: Queryable,
  devices: readonly string[],
  rules: readonly string[],
): Promise<boolean> {
  // Compared here, because a real network has thousands of stations to send.
  const { rows } = await database.query<{ devices: string[]; rules: string[] }>(
    'SELECT ARRAY(TABLE demo_devices) AS devices, ARRAY(SELECT rule_id FROM demo_rules) AS rules',
  );
  const [demo = { devices: [], rules: [] }] = rows;
  return devices.every((id) => demo.devices.includes(id)) && rules.every((id) => demo.rules.includes(id));
}

export async function setDemoState(client: PoolClient, state: DemoState): Promise<void> {
  await client.query(
    `INSERT INTO demo (state) VALUES ($1)
     ON CONFLICT (singleton) DO UPDATE SET state = $1, state_changed_at = now() WHERE demo.state <> $1`,
    [state],
  );
}

export interface DemoRule {
  readonly rule: string;
  readonly version: number;
  readonly enabled: boolean;
  /** Why the rule now belongs to the user; null while it is the demo's. */
  readonly kept: 'edited' | 'in-use' | null;
}

/** The demo's rules that still exist, quorums before their triggers. Muting or disabling a rule is not an edit. */
export async function listDemoRules(database: Queryable): Promise<readonly DemoRule[]> {
  const { rows } = await database.query<DemoRule>(
    `WITH newest AS (
       SELECT r.*, m.rule_id IS NOT NULL AS is_listed,
              coalesce(r.definition - 'mutes' = m.definition - 'mutes', false) AS is_original
       FROM current_rules r LEFT JOIN demo_rules m ON m.rule_id = r.id)
     SELECT id AS rule, version, enabled, CASE
       WHEN NOT is_original THEN 'edited'
       WHEN EXISTS (SELECT FROM newest other WHERE NOT other.is_original AND other.definition->'triggers' ? r.id) THEN 'in-use'
       END AS kept
     FROM newest r WHERE is_listed ORDER BY kind <> 'quorum', id`,
  );
  return rows;
}

/** SQL: the devices that contributed to `alerts a`, namely its subject and the triggered stations of every version. */
const ALERT_SOURCES = `
  SELECT id AS device FROM devices WHERE id = a.subject
  UNION ALL SELECT reading->>'device'
  FROM alert_transitions t, jsonb_array_elements(t.evidence->'readings') reading WHERE t.alert_id = a.id`;

const testSources = (aggregate: 'bool_and' | 'bool_or'): string =>
  `(SELECT ${aggregate}(device IN (TABLE demo_devices)) IS TRUE FROM (${ALERT_SOURCES}) sources)`;

export const IS_SIMULATED_ALERT_SQL = testSources('bool_and');
/** SQL: at least one demo device contributed to `alerts a`. */
export const INVOLVES_DEMO_DEVICE_SQL = testSources('bool_or');
