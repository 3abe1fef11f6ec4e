import type { Pool } from 'pg';
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { routeVisibleSql } from './route-scope.ts';

export interface StoredRoute {
  readonly id: string;
  readonly route: NotificationRoute & { readonly all_clear: boolean };
  /** Zones that the route's author may access; null for all zones. */
  readonly reach: readonly string[] | null;
  readonly disabled: boolean;
  readonly version: number;
}

export type RouteRow = Omit<StoredRoute, 'route'> & {
  readonly definition: unknown;
  readonly all_clear: boolean;
  readonly min_intensity: number | null;
};

export const ROUTE_COLUMNS = 'id, definition, all_clear, min_intensity, reach, disabled, version';

export const parseRouteRow = ({ definition, all_clear, min_intensity, ...row }: RouteRow): StoredRoute => ({
  ...row,
  route: {
    ...notificationRouteSchema.parse(definition),
    all_clear,
    ...(typeof min_intensity === 'number' && { min_intensity }),
  },
});

/** Release 38b2dba rejects a definition with an unknown field, so later fields have columns of their own. */
export const serialiseRouteDefinition = ({
  all_clear: _allClear,
  min_intensity: _minIntensity,
  ...definition
}: NotificationRoute): string => JSON.stringify(definition);

/**
 * Loads routes, ordered by id.
 *
 * @param zones the caller's zones; routes of other zones are omitted
 */
export async function loadRoutes(
  database: Pick<Pool, 'query'>,
  { zones, after, limit, id }: RouteQuery = {},
): Promise<readonly StoredRoute[]> {
  const { rows } = await database.query<RouteRow>(
    `SELECT ${ROUTE_COLUMNS} FROM routes r WHERE ${routeVisibleSql('$1')}
       AND ($2::text IS NULL OR id > $2) AND ($3::text IS NULL OR id = $3) ORDER BY id LIMIT $4`,
    [zones ?? null, after ?? null, id ?? null, limit ?? null],
  );
  return rows.map(parseRouteRow);
}

export interface RouteQuery {
  readonly zones?: readonly string[] | null;
  readonly after?: string | undefined;
  readonly limit?: number;
  readonly id?: string;
}

export interface EmailOptOut {
  readonly route: string;
  readonly account: string;
  readonly handle: string;
}

export async function loadEmailOptOuts(database: Pick<Pool, 'query'>): Promise<readonly EmailOptOut[]> {
  const { rows } = await database.query<EmailOptOut>(
    `SELECT s.route_id AS route, s.account_id AS account, a.handle FROM stopped_mails s JOIN accounts a ON a.id = s.account_id
     ORDER BY a.handle`,
  );
  return rows;
}

export const routeAuditSubject = (id: string): string => `route:${id}`;

export const routeNotFound = (id: string): Outcome<never> => errorOutcome('not-found', `there is no route ${id}`);
