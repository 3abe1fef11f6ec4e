import type { PoolClient } from 'pg';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import {
  IS_SIMULATED_ALERT_SQL,
  listDemoRules,
  loadDemoInstallation,
  setDemoState,
  type DemoInstallation,
} from '../../../control/system/demo/demo-manifest.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import type { Stores } from '../../../control/stores.ts';
import { trimDemoAlerts } from './delete-alerts.ts';
import { trimSeries } from './delete-series.ts';
import type { DeviceRemover, Removal } from './device-remover.ts';

const TRIM_INTERVAL_MS = 30_000;
/** Each trim goes back this far, for readings that were stored late. The first one after a start covers everything. */
const TRIM_OVERLAP_MS = 6 * 3_600_000;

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
  return [];
}

/** Caps the demo's data while it is installed, and deletes it once removal is requested. Every step is idempotent. */
export class DemoDataCleaner {
  readonly #stores: Stores;
  readonly #remover: DeviceRemover;
  readonly #capMs: number;
  #trimmedToMs = 0;

  constructor(stores: Stores, remover: DeviceRemover, capMinutes: number) {
    this.#stores = stores;
    this.#remover = remover;
    this.#capMs = capMinutes * 60_000;
  }

  /** Returns true if the demo was being uninstalled. */
  async pass(nowMs: number, signal: AbortSignal): Promise<boolean> {
    const demo = await loadDemoInstallation(this.#stores.database);
    if (demo?.state === 'installed' && demo.devices.length > 0) await this.#trim(demo, nowMs - this.#capMs, signal);
    if (demo?.state === 'removing') await this.#remove(nowMs, signal);
    return demo?.state === 'removing';
  }

  async #trim({ stateChangedAt: installedAt }: DemoInstallation, toMs: number, signal: AbortSignal): Promise<void> {
    if (toMs <= installedAt.getTime() || toMs - this.#trimmedToMs < TRIM_INTERVAL_MS) return;
    const from = new Date(Math.max(installedAt.getTime(), this.#trimmedToMs - TRIM_OVERLAP_MS));
    await trimDemoAlerts(this.#stores, installedAt, new Date(toMs), signal);
    await trimSeries(this.#stores.database, 'TABLE demo_devices', from, new Date(toMs), signal);
    this.#trimmedToMs = toMs;
  }

  async #remove(nowMs: number, signal: AbortSignal): Promise<void> {
    for (const { rule, version, kept } of await listDemoRules(this.#stores.database)) {
      // The deletion is rejected if the rule has just been edited; the next pass retries.
      if (kept === null && !(await deleteRule(this.#stores, SYSTEM_ACTOR, rule, version)).ok) return;
    }
    await this.#remover.advance(DEMO_REMOVAL, nowMs, signal);
  }
}
