import type { PoolClient } from 'pg';
import type { Calibration, NewCalibration } from '../../../contracts/api/calibrations.ts';
import { isLargeOffset, isMotionOrPosition } from '../../../core/records/calibration.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { listDeviceLimits } from '../../alerting/rules/device-limits.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { findDeviceAndCheckVersion } from '../devices/change-device.ts';
import { rejectRetiredDevice } from '../devices/stored-device.ts';
import { touchDevices } from '../devices/write-devices.ts';
import { listCalibrations } from './list-calibrations.ts';

/** The first whole minute that is at least 5 s away, so that detection has a change before it applies. */
const NEXT_MINUTE = `date_trunc('minute', statement_timestamp() + interval '65 seconds')`;
/** A larger offset is a typing error or a broken probe. */
const MAX_OFFSETS: Readonly<Record<string, number>> = { Cel: 10, K: 10, '%RH': 20 };
const MAX_OTHER_OFFSET = 100_000;

interface Metric {
  readonly metric_id: number;
  readonly name: string;
  readonly unit: string | null;
  readonly is_number: boolean | null;
}

const isProbe = (metric: Metric): boolean => metric.is_number !== false && !isMotionOrPosition(metric);

/** Records a calibration. It is never backdated, so past alerts and reports do not change. */
export async function recordCalibration(
  stores: DatabaseStore,
  actor: Actor,
  id: string,
  input: NewCalibration,
): Promise<Outcome<RegistryWriteResult<Calibration & { warnings?: string[] }>>> {
  const limits = await listDeviceLimits(stores, actor, id);
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const known = await findDeviceAndCheckVersion(client, actor, id);
    if (!known.ok) return known;
    if (known.value.is_retired) return rejectRetiredDevice(known.value);
    const { rows } = await client.query<Metric>('SELECT * FROM metrics WHERE device_id = $1 ORDER BY metric_id', [id]);
    const metric = rows.find(({ name }) => name === input.metric);
    if (metric === undefined || !isProbe(metric)) {
      const cause = metric
        ? 'cannot be calibrated, as it is a waveform, a position or not a number'
        : 'has no readings';
      const probes = rows.flatMap((each) => (isProbe(each) ? each.name : [])).join(', ');
      const fix = probes === '' ? `${id} has not sent a metric that can be calibrated` : `choose one of ${probes}`;
      return fieldErrorOutcome('metric', `${input.metric} ${cause}: ${fix}`);
    }
    const max = MAX_OFFSETS[metric.unit ?? ''] ?? MAX_OTHER_OFFSET;
    if (Math.abs(input.offset) > max) {
      const limit = `${max} ${metric.unit ?? ''}`.trim();
      return fieldErrorOutcome(
        'offset',
        `must be within ±${limit}: use the reference value minus the probe's reading, and check its unit`,
      );
    }
    await client.query(
      `INSERT INTO calibrations (device_id, metric_id, value_offset, calibrated_on, certificate, due_on, recorded_by,
         recorded_at, in_force_from) VALUES ($1, $2, $3, $4, $5, $6, $7, statement_timestamp(), ${NEXT_MINUTE})`,
      [id, metric.metric_id, input.offset, input.calibrated_on, input.certificate, input.due_on, actor.name],
    );
    await touchDevices(client, [id], version);
    const result = (await listCalibrations(client, [id])).at(-1);
    if (result === undefined) throw new Error('the calibration was not stored');
    const after = { ...input, in_force_from: result.in_force_from };
    const band = limits.ok ? limits.value.items.find((each) => each.metric === input.metric)?.band : null;
    const warnings = ['the offset is large for the limits of this probe, and could hide an excursion'];
    return successResult({
      result: isLargeOffset(input.offset, metric.unit, band ?? null) ? { ...result, warnings } : result,
      audit: [{ action: 'device.calibrate', subject: deviceAuditSubject(id), before: null, after }],
    });
  });
}

/** Ends the calibrations of a device whose hardware is replaced. The caller raises the device's registry version. */
export async function endCalibrations(client: PoolClient, id: string): Promise<void> {
  await client.query(
    `UPDATE calibrations SET replaced_at = ${NEXT_MINUTE} WHERE device_id = $1 AND replaced_at IS NULL`,
    [id],
  );
}
