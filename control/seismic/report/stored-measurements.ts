/** The final intensities that reports have measured near the named places. They are stored among an alert's tallies. */
import type { Pool } from 'pg';
import type { PublicAlert } from '../../../contracts/api/public.ts';
import type { Place } from '../../../core/places/place.ts';
import { intensityClass } from '../../../core/seismology/intensity.ts';

export const measurementName = ({ id }: Place): string => `measured|${id}`;

/** @param value a result of `measurePlace` */
export const toApiMeasurement = (value: number) =>
  value === 0 ? null : { intensity: intensityClass(Math.abs(value)), lower_bound: value < 0 };

/** By alert id. Empty unless the reports are published, because a measurement reveals that a station is nearby. */
export async function findPublishedMeasurements(database: Pool, alertIds: readonly string[], named: readonly Place[]) {
  const positions = new Map(named.map((place) => [measurementName(place), place.position]));
  const { rows } = await database.query<{ id: string; name: string; value: number }>(
    `SELECT alert_id AS id, name, value FROM alert_tallies
     WHERE alert_id = ANY($1) AND name = ANY($2) AND (SELECT is_public FROM track_record_settings) ORDER BY name`,
    [alertIds, [...positions.keys()]],
  );
  const found = new Map<string, NonNullable<PublicAlert['measured']>>();
  for (const { id, name, value } of rows) {
    const position = positions.get(name);
    const measurement = toApiMeasurement(value);
    if (position && measurement) found.set(id, [...(found.get(id) ?? []), { ...position, ...measurement }]);
  }
  return found;
}
