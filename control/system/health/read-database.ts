import type { Pool } from 'pg';
import type { PipelineStage } from '../../../contracts/api/probe.ts';
import { loadRoutingRows, type RoutingRows } from './read-routing.ts';

/** A notifier takes what is due within a second. */
const TAKEN_WITHIN_S = 60;

export interface StoredProbeLink {
  readonly link: PipelineStage;
  readonly passed_ms: number | null;
  readonly failure: string | null;
  readonly age_ms: number;
}

export interface DatabaseState {
  readonly routing: RoutingRows;
  /** How far each device's clock is behind, for those heard within a day. Undefined unless asked for. */
  readonly clockOffsetsMs: ReadonlyMap<string, number> | undefined;
  /** Notifiers of release 38b2dba report only here. */
  readonly probeLinks: readonly StoredProbeLink[];
  readonly stuckDeliveries: number;
}

export async function loadDatabaseState(database: Pool, withClocks: boolean): Promise<DatabaseState> {
  const routing = await loadRoutingRows(database);
  const { rows } = await database.query<{ clocks: [string, number][]; links: StoredProbeLink[]; stuck: number }>(
    `SELECT
       (SELECT coalesce(json_agg(json_build_array(device_id, offset_ms)), '[]') FROM device_clocks
        WHERE $1 AND updated_at > now() - interval '1 day') AS clocks,
       (SELECT coalesce(json_agg(p), '[]') FROM (
          SELECT link, failure, floor(extract(epoch FROM proved_at) * 1000) AS passed_ms,
            extract(epoch FROM now() - looked_at) * 1000 AS age_ms FROM proofs) p) AS links,
       (SELECT count(*)::int FROM deliveries WHERE state = 'waiting' AND queued_at IS NULL
          AND due_at < now() - interval '${TAKEN_WITHIN_S} seconds') AS stuck`,
    [withClocks],
  );
  const { clocks = [], links = [], stuck = 0 } = rows[0] ?? {};
  return {
    routing,
    clockOffsetsMs: withClocks ? new Map(clocks) : undefined,
    probeLinks: links,
    stuckDeliveries: stuck,
  };
}
