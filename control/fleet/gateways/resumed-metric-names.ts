import type { PoolClient } from 'pg';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';

/**
 * Adds the renames that keep a resumed device's metrics under their stored names. A gateway names a sensor's only probe
 * `temperature` and keeps that name when a second one appears; its replacement sees both, and names the first
 * `library_temperature`. Only unambiguous cases are renamed.
 */
export async function withStoredMetricNames(
  client: PoolClient,
  device: string,
  heard: HeardSensor | undefined,
  fields: FieldMapping | null,
): Promise<FieldMapping | null> {
  if (heard?.suggested_names === undefined) return fields;
  const { rows: stored } = await client.query<{ name: string; unit: string | null }>(
    'SELECT name, unit FROM metrics WHERE device_id = $1',
    [device],
  );
  const renames = new Map(Object.entries(fields ?? {}));
  const storedNameOf = (metric: string): string => renames.get(metric)?.[0] ?? metric;
  for (const { name, unit } of stored) {
    if (heard.values.some(({ metric }) => storedNameOf(metric) === name)) continue;
    const [only, ...others] = heard.values.filter(
      (value) =>
        value.unit === unit &&
        value.metric.endsWith(`_${name}`) &&
        !stored.some((each) => each.name === storedNameOf(value.metric)),
    );
    if (only !== undefined && others.length === 0) renames.set(only.metric, [name, null]);
  }
  return renames.size === 0 ? fields : Object.fromEntries(renames);
}
