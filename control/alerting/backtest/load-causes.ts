import type { ToldAlert } from '../../../contracts/api/jobs.ts';
import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

interface CauseRow {
  readonly subject: string;
  readonly rule_kind: string | null;
  readonly cause: string;
  readonly from_ms: number;
  readonly to_ms: number | null;
}

/** A version may tell it a little earlier or later. */
const SAME_MS = 60_000;

/** What people said later that alerts of these rules were, with which alerts of a back-test can be told apart. */
export async function loadCauses(
  { database }: DatabaseStore,
  { zones }: Actor,
  rules: ReadonlySet<string>,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
): Promise<(alert: ToldAlert) => ToldAlert> {
  const { rows } = await database.query<CauseRow>(
    `SELECT subject, rule_kind, cause, extract(epoch FROM raised_at)::float8 * 1000 AS from_ms,
            extract(epoch FROM ended_at)::float8 * 1000 AS to_ms
     FROM alerts WHERE rule_id = ANY($1) AND cause IS NOT NULL AND raised_at >= to_timestamp($2::float8)
       AND raised_at <= to_timestamp($3::float8) AND ($4::text[] IS NULL OR zones && $4)`,
    [[...rules], fromUs / 1e6, toUs / 1e6, zones],
  );
  return (alert) => {
    const atMs = Date.parse(alert.at);
    const was = rows.find(
      ({ subject, rule_kind: kind, from_ms: fromMs, to_ms: toMs }) =>
        (kind === 'quorum' ? alert.device === null : alert.device === subject) &&
        atMs >= fromMs - SAME_MS &&
        atMs <= (toMs ?? Infinity) + SAME_MS,
    );
    return was === undefined ? alert : { ...alert, cause: was.cause };
  };
}
