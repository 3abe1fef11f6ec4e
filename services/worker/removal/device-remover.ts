import type { PoolClient } from 'pg';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { changeRegistry } from '../../../control/change-registry.ts';
import type { AuditEvent } from '../../../control/security/audit/audit-entry.ts';
import type { Stores } from '../../../control/stores.ts';
import { successResult } from '../../../core/result.ts';
import { removeAlerts, type AlertSelection } from './delete-alerts.ts';
import { deleteLiveState } from './delete-live-state.ts';
import { deleteAllSeries } from './delete-series.ts';
import { PipelineDrain } from './pipeline-drain.ts';

export interface Removal {
  /**
   * SQL that selects the `device_id` of devices in `REMOVED_DEVICES_SQL`, and none once the removal is finished. Every
   * statement asks it again, so that a worker that has lost its lease cannot delete a new device's readings.
   */
  readonly devicesSql: string;
  readonly alerts: AlertSelection;
  /** Runs once no more readings or alerts can arrive, before any is deleted. */
  readonly prepare?: () => Promise<unknown>;
  /** Runs in the transaction that deletes the devices, while they still exist. */
  readonly finish: (client: PoolClient, registryVersion: string) => Promise<readonly AuditEvent[]>;
}

/** The small tables whose rows are not deleted by a cascade from `devices`. */
const DEVICE_TABLES = [
  'api_keys',
  'device_keys',
  'enrolment_tokens',
  'device_clocks',
  'newest_positions',
  'refused_quarters',
  'packed_ranges',
  'station_codes',
  'reading_voids',
  'counter_restarts',
  'voided_hours',
];

/** Deletes retired devices from every store. Every step is idempotent, so a removal can stop anywhere. */
export class DeviceRemover {
  readonly #stores: Stores;
  readonly #shards: readonly number[];
  readonly #drain: PipelineDrain;

  constructor(stores: Stores, shards: readonly number[]) {
    this.#stores = stores;
    this.#shards = shards;
    this.#drain = new PipelineDrain(stores, shards);
  }

  /** Takes a removal as far as it can go without waiting. Call it again until `finish` has run. */
  async advance(removal: Removal, nowMs: number, signal: AbortSignal): Promise<void> {
    const stores = this.#stores;
    const { devicesSql } = removal;
    if (!(await this.#drain.isDrained(await listDevices(stores.database, devicesSql)))) return;
    await removal.prepare?.();
    if (!(await removeAlerts(stores, removal.alerts, new Date(nowMs), signal))) return;
    await deleteAllSeries(stores.database, devicesSql, signal);
    if (signal.aborted) return;
    await deleteLiveState(stores.redis, this.#shards, await listDevices(stores.database, devicesSql));
    // Devices go last, so that their ids cannot be reused while their data is being deleted.
    await changeRegistry(stores, SYSTEM_ACTOR, { needs: 'admin', revokesAccess: true }, async (client, version) => {
      const devices = await listDevices(client, devicesSql);
      const audit = await removal.finish(client, version);
      await deleteDevices(client, devices, version);
      return successResult({ result: {}, audit });
    });
  }
}

async function listDevices(database: Pick<PoolClient, 'query'>, devicesSql: string): Promise<string[]> {
  return (await database.query<{ device_id: string }>(devicesSql)).rows.map((row) => row.device_id);
}

async function deleteDevices(client: PoolClient, devices: readonly string[], registryVersion: string): Promise<void> {
  // A gateway learns of a change from the newest version of its devices, which must therefore not fall back.
  await client.query(
    `UPDATE devices SET registry_version = $2 WHERE id IN (
       SELECT other.device_id FROM gateway_devices own JOIN gateway_devices other USING (gateway_id) WHERE own.device_id = ANY($1))`,
    [devices, registryVersion],
  );
  for (const table of DEVICE_TABLES) await client.query(`DELETE FROM ${table} WHERE device_id = ANY($1)`, [devices]);
  await client.query('DELETE FROM enrolment_tokens WHERE used_by = ANY($1)', [devices]);
  await client.query('DELETE FROM devices WHERE id = ANY($1)', [devices]);
}
