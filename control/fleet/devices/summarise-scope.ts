import type { DeviceScopeQuery, DeviceScopeSummary } from '../../../contracts/api/device-scope.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { displayUnitOf, type UnitChoices } from '../../../core/telemetry/value-unit.ts';
import { deviceVisibleSql, type Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';
import { SENT_LABEL_SQL } from '../metrics/metric-labels.ts';
import { STATED_UNIT_SQL, UNIT_CHOICE_COLUMNS } from '../metrics/value-units.ts';
import { deviceInZoneSql } from '../zones/device-in-zone.ts';

const MAX_NAMES = 1000;

type MetricRow = DeviceScopeSummary['metrics'][number] & {
  choices: UnitChoices;
  stated: string | null;
  sent: string | null;
};

/** Counts the devices that a rule's scope selects, with their metrics, tags and sites. Retired devices are excluded. */
export async function summariseDeviceScope(
  { database }: DatabaseStore,
  actor: Actor,
  { device, tag, zone, metric }: DeviceScopeQuery,
): Promise<DeviceScopeSummary> {
  const { rows } = await database.query<Omit<DeviceScopeSummary, 'metrics'> & { metrics: MetricRow[] }>(
    `WITH selected AS MATERIALIZED (
       SELECT d.id, d.tags, d.site FROM devices d
       WHERE ${deviceVisibleSql('$1')} AND d.retired_at IS NULL
         AND ($2::text[] IS NULL OR d.id = ANY($2)) AND ($3::text[] IS NULL OR d.tags && $3)
         AND ($4::text[] IS NULL OR EXISTS (
           SELECT 1 FROM zones z WHERE z.id = ANY($4) AND ($1::text[] IS NULL OR z.id = ANY($1))
             AND ${deviceInZoneSql()}))),
     sent AS MATERIALIZED (SELECT m.*, ${STATED_UNIT_SQL} AS stated, ${SENT_LABEL_SQL} AS sent_label, ${UNIT_CHOICE_COLUMNS}
       FROM metrics m JOIN selected s ON s.id = m.device_id)
     SELECT (SELECT count(*)::int FROM selected) AS devices,
       (SELECT count(DISTINCT device_id)::int FROM sent WHERE $5::text[] IS NULL OR name = ANY($5)) AS sending,
       (SELECT coalesce(json_agg(m), '[]') FROM (
          SELECT name, mode() WITHIN GROUP (ORDER BY unit) AS unit, bool_or(is_number IS NOT false) AS numeric,
            count(*)::int AS devices, mode() WITHIN GROUP (ORDER BY stated) AS stated, mode() WITHIN GROUP (ORDER BY sent_label) AS sent,
            mode() WITHIN GROUP (ORDER BY jsonb_build_object(
              'chosenUnit', "chosenUnit", 'temperatureUnit', "temperatureUnit", 'describedUnit', "describedUnit")) AS choices
          FROM sent GROUP BY name ORDER BY devices DESC, name LIMIT $6) m) AS metrics,
       (SELECT coalesce(json_agg(t), '[]') FROM (
          SELECT name, count(*)::int AS devices FROM selected, unnest(tags) name
          GROUP BY name ORDER BY devices DESC, name LIMIT $6) t) AS tags,
       (SELECT coalesce(json_agg(s), '[]') FROM (
          SELECT site AS name, count(*)::int AS devices FROM selected WHERE site IS NOT NULL
          GROUP BY site ORDER BY devices DESC, site LIMIT $6) s) AS sites`,
    [actor.zones, device ?? null, tag ?? null, zone ?? null, metric ?? null, MAX_NAMES],
  );
  const summary = rows[0] ?? { devices: 0, sending: 0, metrics: [], tags: [], sites: [] };
  const metrics = summary.metrics.map(({ choices, stated, sent, ...metric }) => {
    const displayUnit = displayUnitOf({ ...metric, ...choices });
    const isConverted = stated !== null && stated !== metric.unit && converterBetween(metric.unit ?? '', stated);
    return {
      ...metric,
      ...(sent !== null && { label: sent }),
      ...(isConverted && { sent_unit: stated }),
      ...(displayUnit !== null && { display_unit: displayUnit }),
    };
  });
  return { ...summary, metrics };
}
