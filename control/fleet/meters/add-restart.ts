import type { AddedRestart, NewRestart } from '../../../contracts/api/consumption.ts';
import type { RateSample } from '../../../core/detection/kinds/rate-samples.ts';
import { findJumpUs, restartsOf, toMeterSamples } from '../../../core/records/meter-total.ts';
import { successResult } from '../../../core/result.ts';
import { displayUnitOf } from '../../../core/telemetry/value-unit.ts';
import { MINUTE_US } from '../../../core/time/units.ts';
import { readSeries } from '../../../platform/postgres/readings/read-series.ts';
import { formatTimestamptz, type Queryable } from '../../../platform/postgres/readings/series-query.ts';
import type { Actor } from '../../actor.ts';
import { changeRegistry, type RegistryWriteResult } from '../../change-registry.ts';
import { errorOutcome, fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import { deviceAuditSubject } from '../../security/audit/audit-entry.ts';
import type { DatabaseStore } from '../../stores.ts';
import { touchDevices } from '../devices/write-devices.ts';
import type { ConfiguredSeries } from '../metrics/metric-settings.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import { findMeter, type MeterAddress } from './find-meter.ts';
import { loadRestarts } from './restarts.ts';

/** On each side of the given time: an hour of readings at one a second. */
const NEARBY_READINGS = 3600;
/** Every restart is in the device's registry record. */
const MAX_RESTARTS = 200;

/** Records a new meter. Few people know between which two readings they changed it, so a jump near the time they give counts. */
export async function addRestart(
  stores: DatabaseStore,
  actor: Actor,
  address: MeterAddress,
  { at }: NewRestart,
): Promise<Outcome<RegistryWriteResult<AddedRestart>>> {
  const nowUs = Date.now() * 1000;
  const givenUs = at === undefined ? nowUs : Date.parse(at) * 1000;
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const found = await findMeter(client, actor, address);
    if (!found.ok) return found;
    if (givenUs > nowUs + MINUTE_US)
      return fieldErrorOutcome('at', 'is in the future: record the meter once it is changed');
    const { meter } = found.value;
    const { device, metricId, name: metric, unit } = meter;
    const samples = await readNearby(client, meter, givenUs);
    const known = restartsOf(metric, { restarts: (await loadRestarts(client, [device])).get(device) });
    // Before the new meter has reported, the largest step is a real burst.
    const atUs = at === undefined ? nowUs : (findJumpUs(samples, known, givenUs) ?? givenUs);
    const { rowCount } = await client.query(
      `INSERT INTO counter_restarts SELECT $1, $2, $3, false
       WHERE (SELECT count(*) FROM counter_restarts WHERE device_id = $1 AND metric_id = $2) < ${MAX_RESTARTS}
       ON CONFLICT (device_id, metric_id, at) DO UPDATE SET at = excluded.at`,
      [device, metricId, formatTimestamptz(atUs)],
    );
    if (rowCount === 0)
      return fieldErrorOutcome(
        'metric',
        `has had ${MAX_RESTARTS} meters, which is the limit: send it under a new name`,
      );
    await touchDevices(client, [device], version);
    const after = {
      metric,
      at: formatTimestamptz(atUs),
      old_meter: toApiReading(samples.findLast(([timeUs]) => timeUs < atUs)),
      new_meter: toApiReading(samples.find(([timeUs]) => timeUs >= atUs)),
    };
    return successResult({
      result: { device, unit, display_unit: displayUnitOf(meter) ?? undefined, ...after },
      audit: [{ action: 'metric.restart', subject: deviceAuditSubject(device), before: null, after }],
    });
  });
}

/** Removes what `addRestart` has recorded, so that its step counts again. */
export async function undoRestart(
  stores: DatabaseStore,
  actor: Actor,
  address: MeterAddress,
  at: string,
): Promise<Outcome<RegistryWriteResult<null>>> {
  return await changeRegistry(stores, actor, { needs: 'operator' }, async (client, version) => {
    const found = await findMeter(client, actor, address);
    if (!found.ok) return found;
    const { device, metricId, name: metric } = found.value.meter;
    const { rowCount } = await client.query(
      'DELETE FROM counter_restarts WHERE device_id = $1 AND metric_id = $2 AND at = $3 AND NOT is_replacement',
      [device, metricId, at],
    );
    if (rowCount === 0)
      return errorOutcome(
        'not-found',
        `${metric} has no new meter at ${at}: give the exact time of its reply or audit entry`,
      );
    await touchDevices(client, [device], version);
    const event = {
      action: 'metric.undo-restart',
      subject: deviceAuditSubject(device),
      before: { metric, at },
      after: null,
    } as const;
    return successResult({ result: null, audit: [event] });
  });
}

function toApiReading(sample: RateSample | undefined) {
  return sample === undefined ? null : { at: formatTimestamptz(sample[0]), value: sample[1] };
}

/** The readings around a time, without those of dropouts. */
async function readNearby(database: Queryable, meter: ConfiguredSeries, atUs: number): Promise<readonly RateSample[]> {
  const series = await loadSeriesAs(database, [meter], 'kept');
  const filter = { numbersOnly: true, limit: NEARBY_READINGS };
  const [before = []] = await readSeries(database, series, { ...filter, toUs: atUs, newest: true });
  const [after = []] = await readSeries(database, series, { ...filter, fromUs: atUs });
  return toMeterSamples([...before, ...after].map(({ timeUs, value }) => ({ timeUs, value: Number(value) }))).samples;
}
