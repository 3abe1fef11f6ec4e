import type { Device } from '../../../contracts/api/devices.ts';
import { POSITION } from '../../../core/detection/engine/reading-evaluation.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { RulesInForce, WatchingRules } from '../../alerting/rules/rules-in-force.ts';
import type { DeviceStores } from './contacts.ts';
import { describeHealth } from './describe-health.ts';
import { findKnownDevice } from './device-directory.ts';
import { describeListed, LISTED, type ListedRow } from './device-summary.ts';
import { readSensorState } from './sensor-health.ts';

export interface DetailStores extends DeviceStores {
  readonly rules: RulesInForce;
}

export interface DescribedDevice {
  readonly device: Device;
  /** To be named by whoever changes it. */
  readonly version: number;
}

interface FiguresRow extends ListedRow {
  readonly created_at: Date;
  /** Of the last thirty days. */
  readonly availability: number | null;
  readonly all_zones: readonly string[];
  /** By metric. */
  readonly per_s: Readonly<Record<string, number>> | null;
}

/** Of the minutes that are over, as many as there are since it sends. */
const RATES = `(SELECT jsonb_object_agg(name, readings / minutes / 60) FROM (
    SELECT m.name, sum(r.readings)::float8 AS readings,
           greatest(1, extract(epoch FROM date_trunc('minute', now()) - min(r.time)) / 60)::float8 AS minutes
    FROM metrics m JOIN readings_minute r ON r.device_id = m.device_id AND r.metric_id = m.metric_id
      AND r.time >= date_trunc('minute', now()) - interval '10 minutes' AND r.time < date_trunc('minute', now())
    WHERE m.device_id = d.id GROUP BY m.name) rates)`;

/** One device with all that is known of it. */
export async function describeDevice(
  stores: DetailStores,
  actor: Actor,
  id: string,
): Promise<Outcome<DescribedDevice>> {
  const { database, redis, contacts, rules } = stores;
  const known = await findKnownDevice(stores, actor, id);
  if (!known.ok) return known;
  const { rows } = await database.query<FiguresRow>(
    `SELECT ${LISTED}, d.created_at, ${RATES} AS per_s,
       ARRAY(SELECT z.id FROM zones z WHERE ST_Covers(z.area, d.position::geometry)) AS all_zones,
       (SELECT sum(heard)::float8 / nullif(sum(samples), 0) FROM device_hours
        WHERE device_id = d.id AND time > now() - interval '30 days') AS availability
     FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id WHERE d.id = $2`,
    [actor.zones, id],
  );
  const [fleet, sensor] = await Promise.all([contacts.read(), readSensorState(redis, id)]);
  const [listed] = await describeListed(redis, fleet, rows);
  const learnedUs = fleet.find(id)?.periodUs;
  const [figures] = rows;
  if (listed === undefined || figures === undefined) throw new Error('a device is never deleted');
  const {
    site,
    owner,
    keys,
    api_keys: apiKeys,
    metrics,
    alt_m: altitude,
    retired_at: retiredAt,
    version,
  } = known.value;
  const watching = await rules.watching({ device: id, zones: figures.all_zones, tags: figures.tags }, [
    ...metrics.map(({ metric }) => metric),
    POSITION,
  ]);
  return accept({
    version,
    device: {
      ...listed,
      altitude_m: altitude,
      site,
      owner,
      created_at: figures.created_at.toISOString(),
      retired_at: retiredAt,
      keys: keys.map((key) => ({ ...key })),
      api_keys: apiKeys.map((key) => ({ ...key })),
      metrics: metrics.map(({ metric: name, unit, time: at, value }) => {
        return { name, unit, at, value, per_s: figures.per_s?.[name] ?? null };
      }),
      rules: named(watching),
      availability: figures.availability,
      report_interval_s: known.value.report_interval_s,
      learned_interval_s: learnedUs === undefined ? null : learnedUs / 1e6,
      ...(sensor && { health: describeHealth(sensor) }),
    },
  });
}

const named = ({ rules }: WatchingRules): Device['rules'] => rules.map(({ id, headline }) => ({ id, headline }));
