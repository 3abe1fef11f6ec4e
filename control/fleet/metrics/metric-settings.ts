import type { MetricMerge } from '../../../contracts/api/metrics.ts';
import { isCounter, type CounterChoices } from '../../../core/telemetry/counter.ts';
import { displayUnitOf, type UnitChoices, type ValueUnit } from '../../../core/telemetry/value-unit.ts';
import type { NamedSeries } from '../../../platform/postgres/readings/read-series.ts';
import { unixMicrosecondsSql, type Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { LABEL_SQL, SENT_LABEL_SQL } from './metric-labels.ts';
import { UNIT_CHOICE_COLUMNS } from './value-units.ts';

/** What an operator has set for a metric. Rules and exports ignore it. */
export interface MetricSettings extends UnitChoices, CounterChoices {
  readonly label: string | null;
  readonly isHidden: boolean;
  /** The `metricId` of the target. */
  readonly mergedInto: number | null;
  /** The readings before this time belong to the target's charts. */
  readonly mergedAtUs: number | null;
}

type SeriesFlag = 'isNumber' | 'wasDeleted' | 'isCalibrated' | 'hasVoids';
export interface ConfiguredSeries extends NamedSeries, MetricSettings, Readonly<Record<SeriesFlag, boolean>> {
  readonly sentLabel: string | null;
}

/** Whether the metric `m` has a void without bounds. */
export const WAS_DELETED_SQL = `EXISTS (SELECT FROM reading_voids v
  WHERE v.device_id = m.device_id AND v.metric_id = m.metric_id AND v.from_at = '-infinity')`;

/** Selects `CounterChoices` from `metrics m`. */
export const COUNTER_CHOICE_COLUMNS = `m.counter AS "chosenCounter",
  (SELECT u.counter FROM metric_descriptions u WHERE u.device_id = m.device_id AND u.metric = m.name) AS "announcedCounter"`;

/** Selects `MetricSettings` from `metrics m`. */
export const METRIC_SETTINGS_COLUMNS = `${LABEL_SQL} AS label, m.hidden AS "isHidden", m.merged_into AS "mergedInto",
  ${unixMicrosecondsSql('m.merged_at')} AS "mergedAtUs", ${UNIT_CHOICE_COLUMNS}, ${COUNTER_CHOICE_COLUMNS}`;

export const CONFIGURED_SERIES_COLUMNS = `m.device_id AS device, m.metric_id AS "metricId", m.name, m.unit,
  m.is_number IS NOT false AS "isNumber", ${WAS_DELETED_SQL} AS "wasDeleted", ${METRIC_SETTINGS_COLUMNS},
  ${SENT_LABEL_SQL} AS "sentLabel",
  EXISTS (SELECT FROM calibrations c WHERE c.device_id = m.device_id AND c.metric_id = m.metric_id) AS "isCalibrated",
  EXISTS (SELECT FROM reading_voids v WHERE v.device_id = m.device_id AND v.metric_id = m.metric_id) AS "hasVoids"`;

/** Like `listSeries`, with each metric's settings. */
export async function listConfiguredSeries(
  database: Queryable,
  devices: readonly string[],
): Promise<ConfiguredSeries[]> {
  const { rows } = await database.query<ConfiguredSeries>(
    `SELECT ${CONFIGURED_SERIES_COLUMNS} FROM metrics m WHERE m.device_id = ANY($1) ORDER BY m.device_id, m.metric_id`,
    [devices],
  );
  return rows;
}

/** Whether a metric is merged, and has not been sent since. */
export const isMergedAway = ({ mergedAtUs }: Pick<MetricSettings, 'mergedAtUs'>, newestUs = -Infinity): boolean =>
  mergedAtUs !== null && newestUs < mergedAtUs;

/**
 * A merged or deleted metric is unlisted until it is sent again.
 * @param newestUs of the readings that no void hides
 */
export const isUnlisted = (series: ConfiguredSeries, newestUs: number | undefined): boolean =>
  isMergedAway(series, newestUs) || (series.wasDeleted && newestUs === undefined);

/** The values of `metricDisplayFields`. */
export function displayFieldsOf(series: Pick<MetricSettings, 'label' | 'isHidden'> & ValueUnit & CounterChoices) {
  const { label, isHidden } = series;
  const displayUnit = displayUnitOf(series);
  return {
    ...(label !== null && { label }),
    ...(isHidden && { hidden: true as const }),
    ...(isCounter(series) && { counter: true as const }),
    ...(displayUnit !== null && { display_unit: displayUnit }),
  };
}

/** @param all the series of the source's device */
export function mergeOf(source: ConfiguredSeries, all: readonly ConfiguredSeries[]): MetricMerge | undefined {
  const target = all.find(({ metricId }) => metricId === source.mergedInto);
  if (target === undefined || source.mergedAtUs === null) return undefined;
  return { metric: source.name, merged_into: target.name, merged_at: new Date(source.mergedAtUs / 1000).toISOString() };
}
