/** Stores and loads what `displayUnitOf` chooses from. */
import type { Pool } from 'pg';
import { MAX_METRICS_PER_DEVICE, parseMetricName } from '../../../core/telemetry/reading.ts';
import { isKnownUnit } from '../../../core/telemetry/unit-conversion.ts';
import { displayUnitOf, type UnitChoices } from '../../../core/telemetry/value-unit.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

export const TEMPERATURE_UNIT_SQL = `(SELECT settings->>'temperature_unit' FROM public_page)`;

const describedUnitSql = (condition = 'true'): string =>
  `(SELECT u.unit FROM metric_descriptions u WHERE u.device_id = m.device_id AND u.metric = m.name AND ${condition})`;

/** The unit that the sensor of the metric `m` states, or null. */
export const STATED_UNIT_SQL = describedUnitSql('u.is_stated');

/** Selects `UnitChoices` from `metrics m`. */
export const UNIT_CHOICE_COLUMNS = `m.display_unit AS "chosenUnit", ${TEMPERATURE_UNIT_SQL} AS "temperatureUnit",
  ${describedUnitSql()} AS "describedUnit"`;

export interface SeriesUnits {
  readonly device: string;
  readonly name: string;
  /** The stored unit. */
  readonly unit: string;
  readonly statedUnit: string | null;
  readonly displayUnit: string;
}

/** The units of each metric of these devices that has one. */
export async function loadValueUnits(database: Queryable, devices: readonly string[]): Promise<SeriesUnits[]> {
  const { rows } = await database.query<Omit<SeriesUnits, 'displayUnit'> & UnitChoices>(
    `SELECT m.device_id AS device, m.name, m.unit, ${STATED_UNIT_SQL} AS "statedUnit", ${UNIT_CHOICE_COLUMNS}
     FROM metrics m WHERE m.device_id = ANY($1) AND m.unit IS NOT NULL ORDER BY m.device_id, m.metric_id`,
    [devices],
  );
  return rows.map((row) => {
    const { device, name, unit, statedUnit } = row;
    return { device, name, unit, statedUnit, displayUnit: displayUnitOf(row) ?? unit };
  });
}

/** Returns a lookup of the display units of these devices' metrics. */
export async function loadDisplayUnits(
  database: Queryable,
  devices: readonly string[],
): Promise<(device: string, metric: string | null) => string | undefined> {
  const all = devices.length === 0 ? [] : await loadValueUnits(database, devices);
  const units = new Map(all.map(({ device, name, displayUnit }) => [`${device}\n${name}`, displayUnit]));
  return (device, metric) => units.get(`${device}\n${metric ?? ''}`);
}

export interface MetricDescription {
  readonly device: string;
  readonly metric: string;
  readonly unit: string;
  /** False for a familiar unit, which replaces no other description. */
  readonly isStated: boolean;
  /** Set if it comes from a gateway's report. Only that knows `counter`, and so may change it. */
  readonly isAnnounced?: boolean;
  readonly counter?: boolean | undefined;
}

/** A gateway could name metrics without end. Some descriptions outlast a mapping, or never get a reading. */
const MAX_DESCRIPTIONS_PER_DEVICE = 4 * MAX_METRICS_PER_DEVICE;

const NEW_DESCRIPTIONS = `
  SELECT DISTINCT ON (device, metric) device, metric, given.unit, "isStated", CASE WHEN "isAnnounced" THEN given.counter
    ELSE (SELECT u.counter FROM metric_descriptions u WHERE u.device_id = device AND u.metric = given.metric) END
  FROM jsonb_to_recordset($1) AS given (device text, metric text, unit text, "isStated" boolean, "isAnnounced" boolean, counter boolean)
  WHERE EXISTS (SELECT FROM devices WHERE id = device) AND NOT EXISTS (
    SELECT FROM metric_descriptions u WHERE u.device_id = device AND u.metric = given.metric
      AND (NOT "isStated" OR u.is_stated AND u.unit = given.unit
        AND ("isAnnounced" IS NOT true OR u.counter IS NOT DISTINCT FROM given.counter)))
    AND (SELECT count(*) FROM metric_descriptions u WHERE u.device_id = device AND u.metric <> given.metric) < ${MAX_DESCRIPTIONS_PER_DEVICE}
  ORDER BY device, metric, "isStated" DESC`;

/** Leaves out what a gateway has made up, or knows from a later release. */
const toJson = (descriptions: readonly MetricDescription[]): string =>
  JSON.stringify(descriptions.filter(({ metric, unit }) => parseMetricName(metric) !== undefined && isKnownUnit(unit)));

/** Call under the registry lock. */
export async function writeDescriptions(
  client: Queryable,
  descriptions: readonly MetricDescription[],
  registryVersion: string,
): Promise<void> {
  await client.query(
    `WITH written AS (
       INSERT INTO metric_descriptions (device_id, metric, unit, is_stated, counter) ${NEW_DESCRIPTIONS}
       ON CONFLICT (device_id, metric) DO UPDATE SET unit = excluded.unit, is_stated = true, counter = excluded.counter
       RETURNING device_id)
     UPDATE devices SET registry_version = $2 WHERE id IN (TABLE written)`,
    [toJson(descriptions), registryVersion],
  );
}

/** Stores what devices and gateways report. Repeating a description changes nothing, not even the registry version. */
export async function saveDescriptions(database: Pool, descriptions: readonly MetricDescription[]): Promise<void> {
  if (descriptions.length === 0) return;
  const { rowCount } = await database.query(`${NEW_DESCRIPTIONS} LIMIT 1`, [toJson(descriptions)]);
  if (rowCount === 0) return;
  await inTransaction(database, async (client) => {
    await writeDescriptions(client, descriptions, await bumpRegistryVersion(client));
  });
}
