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

interface NewMetric {
  readonly device: string;
  readonly name: string;
  readonly unit: string | null;
  readonly isNumber: boolean;
}

/** Cache limit per storage lane; each metric takes about 150 bytes. */
const MAX_DEVICES = 100_000;

/** Assigns and caches metric ids per device, in order of first appearance. A metric's first reading sets its unit. */
export class MetricIdResolver {
  readonly #database: Pool;
  /** Cached metrics by device, then by name or `formerUnitKey`. */
  readonly #known = new Map<string, Map<string, KnownMetric>>();
  /** The key that signed each device's last pack. */
  readonly #signers = new Map<string, string>();

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Returns the ids of a pack's metrics, or the reason why the pack cannot be stored. Call `register` first. */
  idsOf({ device, metrics, units }: AdmittedPack): readonly number[] | 'too-many-metrics' | 'unit-conflict' {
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

  /** Clears the cache. Call after a failure: the database may have been replaced. */
  clearCache(): void {
    this.#known.clear();
    this.#signers.clear();
  }

  /** Loads the metrics of these packs into the cache, adding new ones to the registry. */
  async register(packs: readonly AdmittedPack[]): Promise<void> {
    if (this.#known.size > MAX_DEVICES) this.clearCache();
    this.#forgetRekeyed(packs);
    const unknown = new Map<string, NewMetric>();
    const corrected = new Set<string>();
    for (const { device, metrics, units, metric, value } of packs) {
      const ofDevice = this.#known.get(device);
      for (const [index, name] of metrics.entries()) {
        const unit = units[index] ?? null;
        const known = find(ofDevice, name, unit);
        if (known !== undefined && known.unit !== unit) corrected.add(device);
        if (known !== undefined) continue;
        const key = `${device}\n${name}`;
        if (unknown.has(key)) continue;
        // A metric without single readings is in a chunk, which holds only numbers.
        const isNumber = metric.includes(index) ? typeof value[metric.indexOf(index)] === 'number' : true;
        unknown.set(key, { device, name, unit, isNumber });
      }
    }
    if (unknown.size > 0) await this.#insert([...unknown.values()]);
    if (corrected.size > 0) await this.#load([...corrected]);
  }

  /** Another key may belong to a new device with the id of an erased one, whose own keys are never accepted again. */
  #forgetRekeyed(packs: readonly AdmittedPack[]): void {
    for (const { device, key } of packs) {
      if (this.#signers.get(device) === key) continue;
      this.#signers.set(device, key);
      this.#known.delete(device);
    }
  }

  async #insert(unknown: readonly NewMetric[]): Promise<void> {
    const devices = unknown.map(({ device }) => device);
    const columns = [devices, unknown.map(({ name }) => name), unknown.map(({ unit }) => unit)];
    const areNumbers = unknown.map(({ isNumber }) => isNumber);
    await inTransaction(this.#database, async (client) => {
      // A device at its metric limit must not bump the registry version with every new name: that invalidates all
      // caches.
      const missing = await client.query(
        `SELECT 1 FROM unnest($1::text[], $2::text[]) AS w (device_id, name)
         WHERE NOT EXISTS (SELECT 1 FROM metrics m WHERE m.device_id = w.device_id AND m.name = w.name)
           AND (SELECT count(*) FROM metrics m WHERE m.device_id = w.device_id) < $3 LIMIT 1`,
        [...columns.slice(0, 2), MAX_METRICS_PER_DEVICE],
      );
      if (missing.rowCount === 0) return;
      // The registry version lock stops two workers from assigning ids for the same device concurrently.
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
      if (original !== undefined) ofDevice.set(formerUnitKey(original, row.unit), metric);
    }
  }
}

/**
 * Looks up a cached metric. After `register`, undefined means that the device is at its metric limit.
 *
 * @param unit the readings' unit: those in flight during a unit correction belong to the former metric
 */
function find(
  ofDevice: ReadonlyMap<string, KnownMetric> | undefined,
  name: string,
  unit: string | null,
): KnownMetric | undefined {
  const known = ofDevice?.get(name);
  if (known?.unit === unit) return known;
  return ofDevice?.get(formerUnitKey(name, unit)) ?? known;
}

function formerUnitKey(name: string, unit: string | null): string {
  return `${name}\n${unit ?? ''}`;
}
