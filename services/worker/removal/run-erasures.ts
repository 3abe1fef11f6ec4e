import type { PoolClient } from 'pg';
import { isAlertOfDeviceSql } from '../../../control/fleet/erasure/erase-device.ts';
import { ERASING_DEVICES_SQL } from '../../../control/fleet/erasure/erased-devices.ts';
import { releaseReferences } from '../../../control/fleet/erasure/release-references.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { DeviceRemover, Removal } from './device-remover.ts';

/** Workers cache these rows until a device signs with another key, which every successor of an erased device does. */
const CACHED_TABLES = ['metrics', 'chunk_ranges'];

/** Advances every unfinished erasure. Returns whether there was one. */
export async function runErasures(
  stores: DatabaseStore,
  remover: DeviceRemover,
  nowMs: number,
  signal: AbortSignal,
): Promise<boolean> {
  const { rows } = await stores.database.query<{ id: string }>(
    'SELECT id FROM erased_devices WHERE finished_at IS NULL ORDER BY id',
  );
  for (const { id } of rows) {
    if (!signal.aborted) await remover.advance(removalOf(stores, BigInt(id)), nowMs, signal);
  }
  return rows.length > 0;
}

function removalOf({ database }: DatabaseStore, erasure: bigint): Removal {
  const devicesSql = `${ERASING_DEVICES_SQL} AND id = ${erasure}`;
  const isOwnAlert = isAlertOfDeviceSql(devicesSql);
  return {
    devicesSql,
    alerts: { condition: isOwnAlert, note: 'The device was erased.' },
    prepare: async () => {
      // Messages that were in the log at the request may have raised more alerts.
      await database.query(
        `UPDATE erased_devices SET alerts = found FROM (SELECT count(*) FROM alerts a WHERE ${isOwnAlert}) own (found)
         WHERE id = ${erasure} AND found > alerts`,
      );
      // An earthquake's evidence also has the waveforms of nearby devices that did not vote.
      await database.query(`DELETE FROM alert_witnesses WHERE device_id IN (${devicesSql})`);
    },
    finish: (client, registryVersion) => finishErasure(client, erasure, registryVersion),
  };
}

async function finishErasure(client: PoolClient, erasure: bigint, registryVersion: string) {
  const { rows } = await client.query<{ device: string }>(
    `UPDATE erased_devices SET finished_at = clock_timestamp() WHERE id = ${erasure} AND finished_at IS NULL
     RETURNING device_id AS device`,
  );
  const device = rows[0]?.device;
  if (device === undefined) return [];
  for (const table of CACHED_TABLES) await client.query(`DELETE FROM ${table} WHERE device_id = $1`, [device]);
  return await releaseReferences(client, device, registryVersion);
}
