import type { PoolClient } from 'pg';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import {
  IS_SIMULATED_ALERT_SQL,
  loadDemoInstallation,
  setDemoState,
  type DemoInstallation,
} from '../../../control/system/demo/demo-manifest.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { deleteZone } from '../../../control/fleet/zones/delete-zone.ts';
import type { Stores } from '../../../control/stores.ts';
import { listRulesOfRemoval, listSitesOfRemoval } from '../../../control/system/demo/removal-lists.ts';
import { DEMO_HISTORY_MS, DEMO_SENSOR_IDS } from '../../../core/demo/demo-sensors.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { trimDemoAlerts } from './delete-alerts.ts';
import { trimSeries } from './delete-series.ts';
import type { DeviceRemover, Removal } from './device-remover.ts';
import { followMonitors } from './follow-monitors.ts';

const TRIM_INTERVAL_MS = 30_000;
/** Each trim goes back this far, for readings that were stored late. The first one after a start covers everything. */
const TRIM_OVERLAP_MS = 6 * HOUR_MS;
/** The sensors keep what Home shows of them, in whole hours. They send little. */
const MIN_SENSOR_CAP_MS = DEMO_HISTORY_MS + HOUR_MS;
const SENSOR_IDS_SQL = DEMO_SENSOR_IDS.map((id) => `'${id}'`).join(', ');

/** Totals name no device, so only the quarter hours in which the demo's devices were the only ones can be deleted. */
const IN_DEMO_ONLY_QUARTER = `
  time + interval '15 minutes' > (SELECT min(created_at) FROM devices WHERE id IN (TABLE demo_devices))
  AND time + interval '15 minutes' <= (SELECT coalesce(min(created_at), 'infinity') FROM devices WHERE id NOT IN (TABLE demo_devices))`;

const DEMO_REMOVAL: Removal = {
  devicesSql: `SELECT device_id FROM demo_devices, demo WHERE state = 'removing'`,
  alerts: { condition: IS_SIMULATED_ALERT_SQL, note: 'The demo was removed.' },
  finish: finishRemoval,
};

/** `metrics` rows stay: workers cache metric numbers by signing key, and the demo can return with the same keys. */
async function finishRemoval(client: PoolClient) {
  if ((await loadDemoInstallation(client))?.state !== 'removing') return [];
  for (const table of ['fleet_quarters', 'refused_quarters'])
    await client.query(`DELETE FROM ${table} WHERE ${IN_DEMO_ONLY_QUARTER}`);
  await client.query(
    `UPDATE metrics SET label = NULL, hidden = false, merged_into = NULL, merged_at = NULL
     WHERE device_id IN (TABLE demo_devices)`,
  );
  await client.query('DELETE FROM demo_rules');
  await setDemoState(client, 'removed');
  await client.query('UPDATE demo SET has_sites = false');
  return [];
}

/** Caps the demo's data while it is installed, and deletes it once removal is requested. Every step is idempotent. */
export class DemoDataCleaner {
  readonly #stores: Stores;
  readonly #remover: DeviceRemover;
  readonly #capMs: number;
  #trimmedAtMs = 0;

  constructor(stores: Stores, remover: DeviceRemover, capMinutes: number) {
    this.#stores = stores;
    this.#remover = remover;
    this.#capMs = capMinutes * 60_000;
  }

  /** Returns true if the demo was being uninstalled or changed. */
  async pass(nowMs: number, signal: AbortSignal): Promise<boolean> {
    const demo = await loadDemoInstallation(this.#stores.database);
    if (demo?.state === 'installed' && demo.devices.length > 0) {
      const isChanging = await followMonitors(this.#stores, new Date(nowMs), signal);
      await this.#trim(demo, nowMs, signal);
      return isChanging;
    }
    if (demo?.state === 'removing') await this.#remove(nowMs, signal);
    return demo?.state === 'removing';
  }

  async #trim({ stateChangedAt }: DemoInstallation, nowMs: number, signal: AbortSignal): Promise<void> {
    if (nowMs - this.#trimmedAtMs < TRIM_INTERVAL_MS) return;
    const installedMs = stateChangedAt.getTime();
    const groups = [
      { filter: `NOT IN (${SENSOR_IDS_SQL})`, sinceMs: installedMs, capMs: this.#capMs },
      {
        filter: `IN (${SENSOR_IDS_SQL})`,
        sinceMs: installedMs - MIN_SENSOR_CAP_MS,
        capMs: Math.max(this.#capMs, MIN_SENSOR_CAP_MS),
      },
    ];
    for (const { filter, sinceMs, capMs } of groups) {
      const to = new Date(nowMs - capMs);
      if (to.getTime() <= sinceMs) continue;
      const from = new Date(Math.max(sinceMs, this.#trimmedAtMs - capMs - TRIM_OVERLAP_MS));
      await trimDemoAlerts(this.#stores, `a.subject ${filter}`, new Date(sinceMs), to, signal);
      const devicesSql = `SELECT device_id FROM demo_devices WHERE device_id ${filter}`;
      await trimSeries(this.#stores.database, devicesSql, from, to, signal);
    }
    this.#trimmedAtMs = nowMs;
  }

  async #remove(nowMs: number, signal: AbortSignal): Promise<void> {
    for (const { rule, version, kept } of await listRulesOfRemoval(this.#stores)) {
      // The deletion is rejected if the rule has just been edited; the next pass retries.
      if (kept === null && !(await deleteRule(this.#stores, SYSTEM_ACTOR, rule, version)).ok) return;
    }
    for (const { id } of await listSitesOfRemoval(this.#stores)) {
      if (!(await deleteZone(this.#stores, SYSTEM_ACTOR, id)).ok) return;
    }
    await this.#remover.advance(DEMO_REMOVAL, nowMs, signal);
  }
}
