import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { MAX_METRICS_PER_DEVICE } from '../../../core/telemetry/reading.ts';
import { archivedMetricName } from '../../../core/telemetry/archived-metric.ts';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

interface KnownMetric {
  readonly metricId: number;
  readonly unit: string | null;
}

interface Wanted {
  readonly device: string;
  readonly name: string;
  readonly unit: string | null;
  readonly isNumber: boolean;
}

/** With about 150 bytes for each metric, for each persist lane. */
const MAX_DEVICES = 100_000;

/** Numbers the metrics of each device, in the order in which they are first seen; the first reading sets the unit. */
export class MetricDirectory {
  readonly #database: Pool;
  /** By device, and by name or what `nameBefore` makes of it. */
  readonly #known = new Map<string, Map<string, KnownMetric>>();

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Of its metrics, in their order; or why it has no place among the readings. */
  numberOf({ device, metrics, units }: AdmittedPack): readonly number[] | 'too-many-metrics' | 'unit-conflict' {
    const ofDevice = this.#known.get(device);
    const ids: number[] = [];
    for (let index = 0; index < metrics.length; index += 1) {
      const unit = units[index] ?? null;
      const known = find(ofDevice, metrics[index] ?? '', unit);
      if (known === undefined) return 'too-many-metrics';
      if (known.unit !== unit) return 'unit-conflict';
      ids.push(known.metricId);
    }
    return ids;
  }

  /** After a failure: the database may be another one now. */
  forget(): void {
    this.#known.clear();
  }

  /** Makes the metrics of these packs known, adding new ones to the registry. */
  async learn(packs: readonly AdmittedPack[]): Promise<void> {
    if (this.#known.size > MAX_DEVICES) this.#known.clear();
    const wanted = new Map<string, Wanted>();
    const corrected = new Set<string>();
    for (const { device, metrics, units, metric, value } of packs) {
      const ofDevice = this.#known.get(device);
      for (const [index, name] of metrics.entries()) {
        const unit = units[index] ?? null;
        const known = find(ofDevice, name, unit);
        if (known !== undefined && known.unit !== unit) corrected.add(device);
        if (known !== undefined) continue;
        const key = `${device}\n${name}`;
        if (wanted.has(key)) continue;
        const isNumber = typeof value[metric.indexOf(index)] === 'number';
        wanted.set(key, { device, name, unit, isNumber });
      }
    }
    if (wanted.size > 0) await this.#register([...wanted.values()]);
    if (corrected.size > 0) await this.#load([...corrected]);
  }

  async #register(wanted: readonly Wanted[]): Promise<void> {
    const devices = wanted.map(({ device }) => device);
    const columns = [devices, wanted.map(({ name }) => name), wanted.map(({ unit }) => unit)];
    const areNumbers = wanted.map(({ isNumber }) => isNumber);
    await inTransaction(this.#database, async (client) => {
      // A full device that goes on sending new metrics must not move the registry's version: every cache hangs on it.
      const missing = await client.query(
        `SELECT 1 FROM unnest($1::text[], $2::text[]) AS w (device_id, name)
         WHERE NOT EXISTS (SELECT 1 FROM metrics m WHERE m.device_id = w.device_id AND m.name = w.name)
           AND (SELECT count(*) FROM metrics m WHERE m.device_id = w.device_id) < $3 LIMIT 1`,
        [...columns.slice(0, 2), MAX_METRICS_PER_DEVICE],
      );
      if (missing.rowCount === 0) return;
      // The lock on the registry's version keeps two workers from numbering the metrics of one device at once.
      const version = await bumpRegistryVersion(client);
      await client.query(
        `WITH fresh AS (
           SELECT w.device_id, w.name, w.unit, w.is_number, row_number() OVER (PARTITION BY w.device_id ORDER BY w.at)
             + coalesce((SELECT max(m.metric_id) FROM metrics m WHERE m.device_id = w.device_id), 0) AS metric_id
           FROM unnest($1::text[], $2::text[], $3::text[], $5::boolean[]) WITH ORDINALITY
             AS w (device_id, name, unit, is_number, at)
           WHERE NOT EXISTS (SELECT 1 FROM metrics m WHERE m.device_id = w.device_id AND m.name = w.name))
         INSERT INTO metrics (device_id, metric_id, name, unit, is_number)
         SELECT device_id, metric_id, name, unit, is_number FROM fresh WHERE metric_id <= $4`,
        [...columns, MAX_METRICS_PER_DEVICE, areNumbers],
      );
      await client.query('UPDATE devices SET registry_version = $1 WHERE id = ANY($2)', [
        version,
        [...new Set(devices)],
      ]);
    });
    await this.#load([...new Set(devices)]);
  }

  async #load(devices: readonly string[]): Promise<void> {
    const { rows } = await this.#database.query<{
      device_id: string;
      name: string;
      metric_id: number;
      unit: string | null;
    }>('SELECT device_id, name, metric_id, unit FROM metrics WHERE device_id = ANY($1)', [devices]);
    for (const row of rows) {
      const metric = { metricId: row.metric_id, unit: row.unit };
      let ofDevice = this.#known.get(row.device_id);
      if (ofDevice === undefined) this.#known.set(row.device_id, (ofDevice = new Map<string, KnownMetric>()));
      ofDevice.set(row.name, metric);
      const original = archivedMetricName.originalOf(row.name);
      if (original !== undefined) ofDevice.set(nameBefore(original, row.unit), metric);
    }
  }
}

/**
 * Undefined when the device has as many metrics as it may have.
 *
 * @param unit in which the readings are: those that were on their way when the unit was corrected belong to the metric from before
 */
function find(
  ofDevice: ReadonlyMap<string, KnownMetric> | undefined,
  name: string,
  unit: string | null,
): KnownMetric | undefined {
  const known = ofDevice?.get(name);
  if (known?.unit === unit) return known;
  return ofDevice?.get(nameBefore(name, unit)) ?? known;
}

function nameBefore(name: string, unit: string | null): string {
  return `${name}\n${unit ?? ''}`;
}
