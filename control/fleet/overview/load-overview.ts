import type { Pool } from 'pg';
import type { Monitors, Overview, SetupProgress } from '../../../contracts/api/overview.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { IS_USED_BY_ROUTE } from '../../notifications/channels/channel-scope.ts';
import { IS_DEMO_LIMIT_SQL, IS_OFFLINE_SWITCH_SQL } from '../../system/demo/demo-belongings.ts';
import { hasOnlyDemo, isAllDemo } from '../../system/demo/demo-manifest.ts';
import type { DeviceDetailStores } from '../devices/load-device-details.ts';
import type { WaitingSensorCounter } from '../gateways/new-sensors.ts';
import type { FleetRoster, RosterDevice } from './fleet-roster.ts';
import { loadMonitors } from './monitors.ts';
import type { StatusSpanReader } from './status-hours.ts';

export interface OverviewStores extends DeviceDetailStores {
  readonly roster: FleetRoster;
  readonly spans: StatusSpanReader;
}

/** What kind of fleet the actor has, and how far the installation is set up. */
export async function loadOverview(
  { database, roster, rules }: OverviewStores,
  waiting: WaitingSensorCounter,
  actor: Actor,
): Promise<Overview> {
  const devices = await roster.read(actor.zones);
  const count = (wanted: RosterDevice['kind']): number => devices.filter(({ kind }) => kind === wanted).length;
  const [stations, sensors, unreported] = [count('station'), count('sensor'), count('unreported')];
  const stationIds = devices.filter(({ kind }) => kind === 'station').map(({ id }) => id);
  // A zone without stations must not learn that another zone detects earthquakes.
  const quorums = actor.zones === null || stations > 0 ? await rules.quorums() : [];
  const earthquakeRuleIds = quorums.filter(({ quorum }) => isEarthquakeRule(quorum)).map(({ quorum }) => quorum.id);
  const hasNetwork = stations > 0 || earthquakeRuleIds.length > 0;
  const monitors = await loadMonitors(database);
  // The rest of the overview must not fail with Redis.
  const newSensors = hasRole(actor, 'operator') && actor.zones === null ? await waiting.count().catch(() => 0) : 0;
  return {
    stations,
    sensors,
    unreported,
    mobile: devices.filter(({ is_mobile: isMobile }) => isMobile).length,
    detects_earthquakes: earthquakeRuleIds.length > 0,
    ...(actor.zones === null && (await hasOnlyDemo(database)) && { only_demo: true }),
    ...(hasNetwork && (await isAllDemo(database, stationIds, earthquakeRuleIds)) && { only_demo_network: true }),
    ...(monitors !== undefined && { monitors }),
    ...(newSensors > 0 && { new_sensors: newSensors }),
    setup: actor.role === 'admin' && actor.zones === null ? await loadSetupProgress(database, monitors) : null,
  };
}

const step = (isDone: string, isBegun: string): string =>
  `CASE WHEN EXISTS (${isDone}) THEN 'done' WHEN EXISTS (${isBegun}) THEN 'pending' ELSE 'todo' END`;

const SELECT_SETUP = `
  WITH own_devices AS NOT MATERIALIZED (
      SELECT id FROM devices d WHERE retired_at IS NULL AND NOT EXISTS (SELECT FROM demo_devices WHERE device_id = d.id)),
    own_rules AS (
      SELECT enabled, stored_definition->>'emits' AS emits FROM current_rules r
      WHERE NOT EXISTS (SELECT FROM demo_rules WHERE rule_id = r.id)
        AND NOT ${IS_OFFLINE_SWITCH_SQL} AND NOT ${IS_DEMO_LIMIT_SQL}),
    routed AS (
      SELECT id, name FROM channels c
      WHERE NOT disabled AND EXISTS (SELECT FROM routes r WHERE NOT r.disabled AND ${IS_USED_BY_ROUTE}))
  SELECT
    ${step('SELECT FROM own_devices d JOIN metrics m ON m.device_id = d.id', 'SELECT FROM own_devices')} AS device,
    ${step(`SELECT FROM own_rules WHERE enabled AND emits IS DISTINCT FROM 'trigger'`, 'SELECT FROM own_rules')} AS rule,
    ${step('SELECT FROM routed', 'SELECT FROM channels')} AS channel,
    CASE WHEN EXISTS (
      SELECT FROM deliveries WHERE state = 'delivered' AND purpose = 'test'
        AND channel_id IN (SELECT id FROM routed)) THEN 'done' ELSE 'todo' END AS test_alert,
    (SELECT coalesce(json_agg(routed ORDER BY name), '[]') FROM routed) AS channels`;

async function loadSetupProgress(database: Pool, monitors: Monitors | undefined): Promise<SetupProgress | null> {
  const [setup = null] = (await database.query<SetupProgress>(SELECT_SETUP)).rows;
  if (setup === null || monitors !== 'cold-store') return setup;
  const { rowCount } = await database.query('SELECT FROM report_schedules LIMIT 1');
  return { ...setup, report: rowCount === 1 ? 'done' : 'todo' };
}
