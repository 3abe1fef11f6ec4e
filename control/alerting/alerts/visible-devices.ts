import type { Pool } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { ValueUnit } from '../../../core/telemetry/value-unit.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import { LABEL_SQL } from '../../fleet/metrics/metric-labels.ts';
import { UNIT_CHOICE_COLUMNS } from '../../fleet/metrics/value-units.ts';
import { deviceSiteIdSql } from '../../fleet/zones/device-in-zone.ts';

interface VisibleDevice extends NamedRef {
  /** The name of its site; null for a label that no site has. */
  readonly site: string | null;
  /** Unit of each metric; null for a unitless metric. */
  readonly units: Readonly<Record<string, string | null>>;
  /** Absent in the notifier, so that no webhook depends on a display unit or a label. */
  readonly unitChoices?: readonly ValueUnit[];
  readonly labels?: Readonly<Record<string, string>> | null;
  /** The metrics that are not numbers. */
  readonly switches: readonly string[];
}

/** Devices that are visible to an actor, by id. */
export type VisibleDevices = ReadonlyMap<string, VisibleDevice>;

export async function loadVisibleDevices(
  database: Pool,
  { zones }: Actor,
  ids: Iterable<string>,
): Promise<VisibleDevices> {
  const { rows } = await queryPrepared<VisibleDevice>(
    database,
    `SELECT d.id, coalesce(d.name, d.id) AS name, CASE WHEN ${deviceSiteIdSql()} IS NOT NULL THEN d.site END AS site,
       (SELECT coalesce(json_object_agg(m.name, m.unit), '{}') FROM metrics m WHERE m.device_id = d.id) AS units,
       ARRAY(SELECT to_json(c) FROM (SELECT m.name, m.unit, ${UNIT_CHOICE_COLUMNS} FROM metrics m WHERE m.device_id = d.id) c) AS "unitChoices",
       (SELECT json_object_agg(m.name, ${LABEL_SQL}) FROM metrics m WHERE m.device_id = d.id AND ${LABEL_SQL} IS NOT NULL) AS labels,
       ARRAY(SELECT m.name FROM metrics m WHERE m.device_id = d.id AND m.is_number IS false) AS switches
     FROM devices d WHERE d.id = ANY($2) AND ${deviceVisibleSql('$1')}`,
    [zones, [...new Set(ids)]],
  );
  return new Map(rows.map((row) => [row.id, row]));
}
