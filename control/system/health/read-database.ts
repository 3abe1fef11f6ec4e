import type { Pool } from 'pg';
import type { PipelineStage } from '../../../contracts/api/probe.ts';
import type { LeftOutEntries } from '../../../core/health/left-out-entries.ts';
import type { RouteAccount } from '../../../core/health/route-accounts.ts';
import { IS_EMBEDDED_SQL } from '../../../platform/postgres/catalog.ts';
import { SCHEDULE_FAILURE_SQL } from '../../notifications/reports/stored-schedule.ts';
import { SELECT_LEFT_OUT_SQL } from '../../seismic/track-record/left-out-row.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { loadActiveGateways, type ActiveGateway } from './read-gateways.ts';
import { loadRoutingRows, type RoutingRows } from './read-routing.ts';

/** A delivery that is overdue by this long is stuck; a notifier normally picks it up within a second. */
const STUCK_AFTER_S = 60;

export interface StoredProbeStage {
  readonly link: PipelineStage;
  readonly passed_ms: number | null;
  readonly failure: string | null;
  readonly age_ms: number;
}

export interface UnsentReport {
  readonly zones: ZoneScope;
  readonly failure: string;
}

export interface DatabaseHealthInputs {
  readonly routing: RoutingRows;
  /** Clock offset of each device seen in the last day. Undefined unless requested. */
  readonly clockOffsetsMs: ReadonlyMap<string, number> | undefined;
  /** Probe results in PostgreSQL, which outlast a loss of Redis. */
  readonly probeLinks: readonly StoredProbeStage[];
  readonly stuckDeliveries: number;
  readonly unsentReports: readonly UnsentReport[];
  readonly routeAccounts: readonly RouteAccount[];
  readonly leftOutEntries: LeftOutEntries | undefined;
  readonly gateways: readonly ActiveGateway[];
  readonly isEmbedded: boolean;
}

export async function loadDatabaseHealthInputs(database: Pool, withClocks: boolean): Promise<DatabaseHealthInputs> {
  const routing = await loadRoutingRows(database);
  const { rows } = await database.query<{
    clocks: [string, number][];
    links: StoredProbeStage[];
    stuck: number;
    embedded: boolean;
    reports: UnsentReport[];
    route_accounts: RouteAccount[];
    left_out: LeftOutEntries | null;
  }>(
    `SELECT ${IS_EMBEDDED_SQL} AS embedded,
       (SELECT coalesce(json_agg(json_build_array(device_id, offset_ms)), '[]') FROM device_clocks
        WHERE $1 AND updated_at > now() - interval '1 day') AS clocks,
       (SELECT coalesce(json_agg(p), '[]') FROM (
          SELECT link, failure, floor(extract(epoch FROM proved_at) * 1000) AS passed_ms,
            extract(epoch FROM now() - looked_at) * 1000 AS age_ms FROM proofs) p) AS links,
       (SELECT coalesce(json_agg(r), '[]') FROM (SELECT zones, ${SCHEDULE_FAILURE_SQL} AS failure FROM report_schedules s) r
        WHERE failure IS NOT NULL) AS reports,
       (SELECT coalesce(json_agg(a), '[]') FROM (
          SELECT handle, zones, follows_routes AS "followsRoutes" FROM accounts JOIN route_accounts ON account_id = id
          WHERE NOT disabled ORDER BY handle) a) AS route_accounts,
       (${SELECT_LEFT_OUT_SQL}) AS left_out,
       (SELECT count(*)::int FROM deliveries WHERE state = 'waiting' AND queued_at IS NULL
          AND due_at < now() - interval '${STUCK_AFTER_S} seconds') AS stuck`,
    [withClocks],
  );
  const { clocks = [], links = [], stuck = 0, reports = [], embedded = false } = rows[0] ?? {};
  return {
    routing,
    clockOffsetsMs: withClocks ? new Map(clocks) : undefined,
    probeLinks: links,
    stuckDeliveries: stuck,
    unsentReports: reports,
    routeAccounts: rows[0]?.route_accounts ?? [],
    leftOutEntries: rows[0]?.left_out ?? undefined,
    isEmbedded: embedded,
    gateways: await loadActiveGateways(database),
  };
}
