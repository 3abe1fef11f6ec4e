/** A metric's label is the one that a person has given it, or else its sensor's own text: the sent label. */
import type { Pool } from 'pg';
import { MAX_METRIC_LABEL_LENGTH, metricChangeSchema } from '../../../contracts/api/metrics.ts';
import type { FieldMapping, HeardSensor } from '../../../contracts/protocol/gateway.ts';
import { mappedNameOf } from '../../../core/telemetry/mapped-units.ts';
import { MAX_METRICS_PER_DEVICE, parseMetricName } from '../../../core/telemetry/reading.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { bumpRegistryVersion } from '../../../platform/postgres/registry-version.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';

/** The sent label of the metric `m`, or null. */
export const SENT_LABEL_SQL = '(SELECT l.shown FROM sent_labels l WHERE l.device_id = m.device_id AND l.name = m.name)';

/** The label of the metric `m`, or null. */
export const LABEL_SQL = `coalesce(m.label, ${SENT_LABEL_SQL})`;

export interface MetricLabel {
  readonly device: string;
  readonly metric: string;
  readonly label: string;
}

/** The labels of these devices' metrics that have a sent label, also before their first reading. */
export async function loadSensorLabels(database: Queryable, devices: readonly string[]): Promise<MetricLabel[]> {
  const { rows } = await database.query<MetricLabel>(
    `SELECT m.device_id AS device, m.name AS metric, ${LABEL_SQL} AS label
     FROM (sent_labels LEFT JOIN metrics USING (device_id, name)) m WHERE m.device_id = ANY($1) AND m.shown IS NOT NULL`,
    [devices],
  );
  return rows;
}

/** White space, control characters, lone surrogates, and characters that change the direction of text. */
const SEPARATORS = /[\s\p{Cc}\p{Cs}\p{Bidi_Control}]+/gu;
/** A long text keeps its end too, which often tells it from the sensor's other texts. */
const KEPT_END_LENGTH = 20;

/** Null if the text has no visible character. */
function toShownLabel(text: string): string | null {
  const line = text.replace(SEPARATORS, ' ').trim();
  const start = line.slice(0, MAX_METRIC_LABEL_LENGTH - KEPT_END_LENGTH - 1);
  const short = line.length > MAX_METRIC_LABEL_LENGTH ? `${start}…${line.slice(-KEPT_END_LENGTH)}` : line;
  // The cut may have split a surrogate pair.
  return metricChangeSchema.shape.label.safeParse(short.replace(/\p{Cs}/gu, '')).data ?? null;
}

/** A gateway could name metrics without end. Some labels outlast a mapping, or never get a reading. */
const MAX_LABELS_PER_DEVICE = 4 * MAX_METRICS_PER_DEVICE;

const CHANGED_LABELS = `
  SELECT DISTINCT ON (device, metric) device, metric, reported, given.shown
  FROM jsonb_to_recordset($1) AS given (device text, metric text, reported text, shown text)
  WHERE EXISTS (SELECT FROM devices WHERE id = device)
    AND NOT EXISTS (SELECT FROM sent_labels WHERE device_id = device AND name = metric AND reported_json = reported)
    AND (SELECT count(*) FROM sent_labels WHERE device_id = device AND name <> metric) < ${MAX_LABELS_PER_DEVICE}`;

function toJson(labels: readonly MetricLabel[]): string {
  const valid = labels.filter(({ metric }) => parseMetricName(metric) !== undefined);
  return JSON.stringify(
    valid.map(({ label, ...key }) => ({ ...key, reported: JSON.stringify(label), shown: toShownLabel(label) })),
  );
}

async function writeLabels(client: Queryable, labels: readonly MetricLabel[], registryVersion: string): Promise<void> {
  await client.query(
    `WITH written AS (
       INSERT INTO sent_labels AS l (device_id, name, reported_json, shown) ${CHANGED_LABELS} ON CONFLICT (device_id, name)
       DO UPDATE SET reported_json = excluded.reported_json, shown = coalesce(l.shown, excluded.shown) RETURNING device_id)
     UPDATE devices SET registry_version = $2 WHERE id IN (TABLE written)`,
    [toJson(labels), registryVersion],
  );
}

/** Labels the values of a sensor that is being adopted, unless a person has renamed them. Call under the registry lock. */
export async function writeSentLabels(
  client: Queryable,
  device: string,
  values: HeardSensor['values'],
  fields: FieldMapping | null,
  registryVersion: string,
): Promise<void> {
  const labels = values.flatMap((value) => {
    const { metric, label } = value;
    return label !== undefined && mappedNameOf(value, fields) === metric ? { device, metric, label } : [];
  });
  await writeLabels(client, labels, registryVersion);
}

/** Stores what a gateway reports. Repeating a label changes nothing, not even the registry version. */
export async function saveSentLabels(database: Pool, labels: readonly MetricLabel[]): Promise<void> {
  if (labels.length === 0 || (await database.query(CHANGED_LABELS, [toJson(labels)])).rowCount === 0) return;
  await inTransaction(database, async (client) => {
    await writeLabels(client, labels, await bumpRegistryVersion(client));
  });
}

/** The names of the metrics that have this label, or whose sensor calls them so, on any device. */
export async function findLabelledMetrics(database: Queryable, label: string): Promise<string[]> {
  const { rows } = await database.query<{ name: string }>(
    'SELECT name FROM sent_labels WHERE shown = $1 UNION SELECT name FROM metrics WHERE label = $1 ORDER BY 1',
    [label],
  );
  return rows.map(({ name }) => name);
}
