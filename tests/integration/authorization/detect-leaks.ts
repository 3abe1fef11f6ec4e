import type { Pool } from 'pg';
import type { Targets } from './targets.ts';

/** Planted names, the other devices outside `north`, a station code, and the marked position to two decimals or more. */
const MARKERS = /canary-[a-z-]+|CANAR|south-1|nowhere-1|(?<![\d:.])16\.8374|-99\.863[12]|16\.84, ?-99\.86/g;

/** @param request what the caller sent, which may be quoted back */
export function findMarkers(text: string, request = ''): readonly string[] {
  const sent = new Set(request.match(MARKERS));
  return [...new Set(text.match(MARKERS))].filter((marker) => !sent.has(marker));
}

/** These record refused requests too. */
const LOGS = ['api_requests', 'api_visits', 'audit_entries', 'security_events'];

/** These change in the background at any moment: when a credential was last used, and what a rollout waits for. */
const BACKGROUND_COLUMNS = `'{used_at,waiting_for}'::text[]`;

/** Rows of all tables that belong to `south`, are shared, or grant access beyond `north`. */
export async function snapshotOutside(database: Pool, targets: Targets): Promise<readonly string[]> {
  const { rows: tables } = await database.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p') AND NOT relispartition
       AND relname <> 'spatial_ref_sys' AND relname <> ALL($1)`,
    [LOGS],
  );
  const { rows: accounts } = await database.query<{ id: string }>(
    `SELECT id FROM accounts WHERE (zones <@ '{north}') IS NOT TRUE`,
  );
  const ids = (kind: 'own' | 'shared' | 'foreign') => Object.values(targets).flatMap((each) => each[kind] ?? []);
  const { rows } = await database.query<{ line: string }>(
    `SELECT name || ' ' || data::text AS line
     FROM (${tables.map(({ name }) => `SELECT '${name}' AS name, to_jsonb(t) - ${BACKGROUND_COLUMNS} AS data FROM ${name} t`).join(' UNION ALL ')}) rows
     WHERE (data::text ~ $1 OR data->>'id' = ANY($2) OR (data->'zones' = 'null' AND name IN ('invitations', 'channels')))
       AND (coalesce(data->>'id', data->>'alert_id') = ANY($3)) IS NOT TRUE ORDER BY 1`,
    [`canary-|(${[...ids('foreign'), ...accounts.map(({ id }) => id)].join('|')})"`, ids('shared'), ids('own')],
  );
  return rows.map(({ line }) => line);
}
