import type { Pool } from 'pg';
import { warning, type Finding } from './finding.ts';

/** Finds zones that an earlier release stored unsplit across the antimeridian, which swaps their inside and outside. */
export async function checkZones(database: Pool): Promise<readonly Finding[]> {
  const { rows } = await database.query<{ id: string }>(
    `SELECT id FROM zones
     WHERE ST_XMax(area) - ST_XMin(area) > 180 AND EXISTS (
       SELECT FROM ST_DumpSegments(area) AS edge
       WHERE abs(ST_X(ST_StartPoint(edge.geom)) - ST_X(ST_EndPoint(edge.geom))) BETWEEN 180.000001 AND 359.999999)
     ORDER BY id`,
  );
  return rows.map(({ id }) =>
    warning(
      'zones',
      `zone ${id} goes around the world the long way: if it is meant to lie across 180°, its inside and outside are swapped`,
      'import its file again; zones are now split at the antimeridian',
    ),
  );
}
