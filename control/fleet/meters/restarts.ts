import type { Restart } from '../../../core/records/meter-total.ts';
import { unixMicrosecondsSql, type Queryable } from '../../../platform/postgres/readings/series-query.ts';

/** Replaced hardware may go on sending until the device has a newer key. */
const RESTARTS = `
  SELECT r.device_id AS device, m.name AS metric, ${unixMicrosecondsSql('r.at')} AS from_us,
    ${unixMicrosecondsSql('coalesce(renewed.at, r.at)')} AS to_us
  FROM counter_restarts r JOIN metrics m USING (device_id, metric_id)
  CROSS JOIN LATERAL (SELECT min(created_at) AS at FROM device_keys k
                      WHERE r.is_replacement AND k.device_id = r.device_id AND k.created_at > r.at) renewed
  WHERE r.device_id = ANY($1) ORDER BY r.at, r.metric_id`;

/** The changes of meter of these devices, by device. */
export async function loadRestarts(database: Queryable, devices: readonly string[]): Promise<Map<string, Restart[]>> {
  const { rows } = await database.query<Restart & { device: string }>(RESTARTS, [devices]);
  const restarts = new Map<string, Restart[]>();
  for (const { device, ...restart } of rows) restarts.set(device, [...(restarts.get(device) ?? []), restart]);
  return restarts;
}

/** Includes the metrics that are no counters, because somebody may mark them later. */
export async function restartAllCounters(client: Queryable, device: string): Promise<void> {
  await client.query(
    `INSERT INTO counter_restarts SELECT device_id, metric_id, now(), true FROM metrics
     WHERE device_id = $1 AND is_number IS NOT false ON CONFLICT DO NOTHING`,
    [device],
  );
}
