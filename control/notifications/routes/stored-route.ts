import type { Pool } from 'pg';
import { notificationRouteSchema, type NotificationRoute } from '../../../contracts/operations/routes.ts';
import { RESIDENT_LANGUAGES } from '../../../core/residents/wording.ts';
import { ignoringUnknownFields } from '../../../core/unknown-fields.ts';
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
  /** Both are absent in a directory that a notifier of release 0.2.0 wrote. */
  readonly tag_filter?: Pick<NotificationRoute, 'tags' | 'rules'> | null;
  readonly acknowledge_by_link?: boolean;
  /** Both are absent in a directory that a notifier of release 0.3.0 wrote. */
  readonly language?: string | null;
  readonly drills?: boolean | null;
};

export const ROUTE_COLUMNS =
  'id, definition, all_clear, min_intensity, tag_filter, acknowledge_by_link, language, drills, reach, disabled, version';

/**
 * Stored as the `rules` of a route with tags. Without it, `tag_filter` is left over from before an edit in release 0.2.0.
 *
 * Remove in 0.9.0 from the writer, which can keep `tags` and `rules` in `definition` and leave `tag_filter` null: the
 * notifiers of 0.7.0 and 0.6.0 load only the device tags that `tag_filter` names, and apply it only with this marker.
 */
const TAG_FILTER_PLACEHOLDER = '(device tags need a newer release)';
const tagFilterSchema = notificationRouteSchema.pick({ tags: true, rules: true }).strip();

export function parseRouteRow({
  definition,
  all_clear,
  min_intensity,
  tag_filter,
  acknowledge_by_link,
  language: storedLanguage,
  drills,
  ...row
}: RouteRow): StoredRoute {
  const stored = ignoringUnknownFields(notificationRouteSchema).parse(definition);
  const { rules, ...withoutRules } = stored;
  const language = RESIDENT_LANGUAGES.find((known) => known === storedLanguage);
  const hasTags = tag_filter && rules?.join() === TAG_FILTER_PLACEHOLDER;
  return {
    ...row,
    route: {
      ...(hasTags ? { ...withoutRules, ...tagFilterSchema.parse(tag_filter) } : stored),
      all_clear,
      ...(typeof min_intensity === 'number' && { min_intensity }),
      ...(acknowledge_by_link === true && { acknowledge_by_link }),
      ...(language && { language }),
      ...(typeof drills === 'boolean' && { drills }),
    },
  };
}

export const ROUTE_VALUE_COLUMNS =
  'definition, all_clear, min_intensity, tag_filter, acknowledge_by_link, language, drills';

/** Omits the fields that have columns of their own. */
export function serialiseRouteDefinition(route: NotificationRoute): string {
  const {
    all_clear: _allClear,
    min_intensity: _minIntensity,
    acknowledge_by_link: _byLink,
    language: _language,
    drills: _drills,
    tags,
    ...definition
  } = route;
  return JSON.stringify(tags === undefined ? definition : { ...definition, rules: [TAG_FILTER_PLACEHOLDER] });
}

/** The values of `ROUTE_VALUE_COLUMNS`. */
export function serialiseRoute(route: StoredRoute['route']): readonly unknown[] {
  const { all_clear, min_intensity = null, tags, rules, acknowledge_by_link = false } = route;
  return [
    serialiseRouteDefinition(route),
    all_clear,
    min_intensity,
    tags === undefined ? null : JSON.stringify({ tags, rules }),
    acknowledge_by_link,
    route.language ?? null,
    route.drills ?? null,
  ];
}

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
