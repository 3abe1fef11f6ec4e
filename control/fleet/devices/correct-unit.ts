import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { familiarUnitOf } from '../../../core/telemetry/value-unit.ts';
import { successResult } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { Actor } from '../../actor.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDeviceAndCheckVersion } from './change-device.ts';
import { touchDevices } from './write-devices.ts';
import { changeRegistryAndWarn, warningsOf, type Warned } from '../../alerting/rules/unwatched-values.ts';
import { warnOfUnitlessLimits } from '../gateways/unitless-limits.ts';

export interface CorrectedUnit {
  readonly device: string;
  readonly metric: string;
  readonly unit: string | null;
  readonly unit_before: string | null;
  /** Metric name under which the earlier readings remain, with their original unit. */
  readonly stored_before_is_now: string;
  /** True if an archived metric with this unit was restored to the original name. */
  readonly is_back: boolean;
}

/**
 * Changes a metric's unit for future readings. Stored and in-flight readings keep their value and unit under an archive
 * name, because only the device knows what they meant. Bumping the trust version stops ingest from validating against
 * the old unit. The label stays with the name, and merges with the stored readings.
 * @param unit primary SenML unit
 */
export async function correctMetricUnit(
  stores: DatabaseStore,
  actor: Actor,
  device: string,
  metric: string,
  unit: string | null,
): Promise<Outcome<RegistryWriteResult<Warned<CorrectedUnit>>>> {
  const options = { needs: 'operator', revokesAccess: true, devices: [device] } as const;
  return await changeRegistryAndWarn(stores, actor, options, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, device);
    if (!known.ok) return known;
    const { rows } = await client.query<{ metric_id: number; name: string; unit: string | null }>(
      'SELECT metric_id, name, unit FROM metrics WHERE device_id = $1 ORDER BY metric_id',
      [device],
    );
    const current = rows.find(({ name }) => name === metric);
    if (current === undefined) return errorOutcome('metric-unknown', `${device} has no metric ${metric}`);
    if (current.unit === unit) return errorOutcome('unit-unchanged', `${metric} of ${device} already has this unit`);
    const names = new Set(rows.map(({ name }) => name));
    const earlier = rows.find((row) => row.unit === unit && archivedMetricName.originalOf(row.name) === metric);
    const lastId = rows.at(-1)?.metric_id ?? 0;
    if (earlier === undefined && lastId >= MAX_METRICS_PER_DEVICE) {
      const detail = `${device} has reached its metric limit, and its earlier readings need a separate metric name`;
      return errorOutcome('too-many-metrics', detail);
    }
    const archiveName = archivedMetricName.next(metric, names);
    const rename = 'UPDATE metrics SET name = $3 WHERE device_id = $1 AND metric_id = $2';
    await client.query(rename, [device, current.metric_id, archiveName]);
    if (earlier !== undefined) await client.query(rename, [device, earlier.metric_id, metric]);
    else {
      await client.query('INSERT INTO metrics (device_id, metric_id, name, unit) VALUES ($1, $2, $3, $4)', [
        device,
        lastId + 1,
        metric,
        unit,
      ]);
    }
    await client.query(
      `UPDATE metrics m SET label = CASE WHEN m.name = $2 THEN old.label END, hidden = old.hidden FROM metrics old
       WHERE m.device_id = $1 AND m.name IN ($2, $3) AND old.device_id = $1 AND old.name = $3`,
      [device, metric, archiveName],
    );
    await client.query('UPDATE metrics SET display_unit = NULL WHERE device_id = $1 AND name = $2', [device, metric]);
    await client.query('DELETE FROM metric_descriptions WHERE device_id = $1 AND metric = $2', [device, metric]);
    await touchDevices(client, [device], version);
    const [before, after] = [{ unit: current.unit }, { unit, metric, stored_before_is_now: archiveName }];
    const stated = new Map(unit === null ? [] : [[metric, familiarUnitOf(unit, metric)]]);
    return successResult({
      result: {
        ...warningsOf({ warnings: await warnOfUnitlessLimits(client, device, stated) }),
        device,
        metric,
        unit,
        unit_before: current.unit,
        stored_before_is_now: archiveName,
        is_back: earlier !== undefined,
      },
      audit: [{ action: 'metric.correct-unit', subject: deviceAuditSubject(device), before, after }],
    });
  });
}

/** Deletes the unit that ingest recorded in Redis when it first saw the metric. Call after the change is projected. */
export async function clearFirstSeenUnit(redis: Redis, device: string, metric: string): Promise<void> {
  const shards = Number(await redis.get(redisKeys.shardCount));
  if (shards > 0) await redis.hdel(redisKeys.metrics(shardOf(device, shards), device), metric);
}
