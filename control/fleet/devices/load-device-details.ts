import type { Device } from '../../../contracts/api/devices.ts';
import { POSITION_METRIC } from '../../../core/detection/state/reading-evaluation.ts';
import { successResult } from '../../../core/result.ts';
import { isAssumedInterval } from '../../../core/sensor-health/report-interval.ts';
import { MINUTE_MS } from '../../../core/time/units.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { ActiveRuleCache, ApplicableRules } from '../../alerting/rules/active-rules.ts';
import { findStale } from '../readings/find-stale.ts';
import type { DeviceStores } from './presence.ts';
import { toApiSensorHealth, readSensorState } from './sensor-health.ts';
import { withFirstContact } from './first-contact.ts';
import { findDeviceRecord } from './device-directory.ts';
import {
  toDeviceListItems,
  DEVICE_CLOCK_COLUMNS,
  DEVICE_SUMMARY_COLUMNS,
  DEVICE_ZONES_COLUMN,
  type DeviceListRow,
} from './device-summary.ts';
import { deviceZonesSql } from '../zones/device-in-zone.ts';

export interface DeviceDetailStores extends DeviceStores {
  readonly rules: ActiveRuleCache;
}

export interface VersionedDevice {
  readonly device: Device;
  /** Version to send with the next update (optimistic locking). */
  readonly version: number;
}

interface DetailRow extends DeviceListRow {
  readonly created_at: Date;
  readonly replaced_at: Date | null;
  /** Uptime over the last 30 days, from 0 to 1. */
  readonly availability: number | null;
  readonly all_zones: readonly string[];
  /** Readings per second, by metric. */
  readonly per_s: Readonly<Record<string, number>> | null;
}

const AVAILABILITY_MS = 30 * 86_400_000;

/** Readings per second from $3 to $4. The first minute with readings may be partial, so it is left out. */
const RATES = `(SELECT jsonb_object_agg(name, readings / minutes / 60) FROM (
    SELECT m.name, sum(r.readings)::float8 - (array_agg(r.readings ORDER BY r.time))[1] AS readings,
           (extract(epoch FROM $4::timestamptz - min(r.time)) / 60 - 1)::float8 AS minutes
    FROM metrics m JOIN readings_minute r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
      AND r.time >= $3 AND r.time < $4
    WHERE m.device_id = d.id GROUP BY m.name) rates WHERE readings > 0)`;

export async function loadDeviceDetails(
  stores: DeviceDetailStores,
  actor: Actor,
  id: string,
  corrected = false,
): Promise<Outcome<VersionedDevice>> {
  const { database, redis, contacts, rules } = stores;
  const known = await findDeviceRecord(stores, actor, id, corrected);
  if (!known.ok) return known;
  const minuteMs = Math.floor(Date.now() / MINUTE_MS) * MINUTE_MS;
  const { rows } = await database.query<DetailRow>(
    `SELECT ${DEVICE_SUMMARY_COLUMNS}, ${DEVICE_CLOCK_COLUMNS}, ${DEVICE_ZONES_COLUMN},
       d.created_at, d.replaced_at, ${RATES} AS per_s,
       ${deviceZonesSql()} AS all_zones,
       (SELECT sum(heard)::float8 / nullif(sum(samples), 0) FROM device_hours
        WHERE device_id = d.id AND time > $5) AS availability
     FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id WHERE d.id = $2`,
    [actor.zones, id, new Date(minuteMs - 11 * MINUTE_MS), new Date(minuteMs), new Date(Date.now() - AVAILABILITY_MS)],
  );
  const [fleet, sensor] = await Promise.all([contacts.read(), readSensorState(redis, id)]);
  const [listed] = await toDeviceListItems(redis, fleet, rows);
  const periodUs = fleet.find(id)?.periodUs;
  const learnedUs = periodUs !== undefined && isAssumedInterval(periodUs, sensor?.cadence) ? undefined : periodUs;
  const [details] = rows;
  if (listed === undefined || details === undefined) throw new Error('a device is never deleted');
  const { owner, keys, api_keys: apiKeys, metrics, alt_m: altitude, retired_at: retiredAt, version } = known.value;
  const { merges } = known.value;
  const applicable = await rules.applicableTo({ device: id, zones: details.all_zones, tags: details.tags }, [
    ...[...metrics, ...(merges ?? [])].map(({ metric }) => metric),
    POSITION_METRIC,
  ]);
  const shown = metrics.map(({ metric: name, time: at, ...rest }) => ({ name, at, ...rest }));
  const stale = await findStale(
    stores,
    fleet,
    shown.map((metric) => ({ ...metric, device: id })),
  );
  return successResult({
    version,
    device: {
      ...withFirstContact(
        listed,
        metrics.flatMap(({ time }) => time ?? []),
      ),
      altitude_m: altitude,
      owner,
      station_code: known.value.station_code,
      ...(known.value.gateway !== null && { gateway: known.value.gateway }),
      created_at: details.created_at.toISOString(),
      retired_at: retiredAt,
      ...(details.replaced_at && { replaced_at: details.replaced_at.toISOString() }),
      keys: keys.map((key) => ({ ...key })),
      api_keys: apiKeys.map((key) => ({ ...key })),
      metrics: shown.map((metric, index) => ({
        ...metric,
        stale: stale[index] ?? true,
        per_s: details.per_s?.[metric.name] ?? null,
      })),
      ...(merges && { merges: [...merges] }),
      rules: named(applicable),
      availability: details.availability,
      report_interval_s: known.value.report_interval_s,
      learned_interval_s: learnedUs === undefined ? null : learnedUs / 1e6,
      ...(sensor && { health: toApiSensorHealth(sensor) }),
    },
  });
}

const named = ({ rules }: ApplicableRules): Device['rules'] => rules.map(({ id, headline }) => ({ id, headline }));
