import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import type { Actor } from '../../actor.ts';
import type { DatabaseStore } from '../../stores.ts';

interface CauseRow {
  readonly subject: string;
  readonly rule_kind: string | null;
  readonly cause: string;
  readonly from_ms: number;
  readonly to_ms: number | null;
}

/** Matching tolerance: another rule version may raise the same alert slightly earlier or later. */
const MATCH_TOLERANCE_MS = 60_000;

/**
 * Loads the causes that operators recorded for past alerts of these rules. Returns a function that adds the matching
 * cause to a backtest alert.
 */
export async function createAlertCauseAnnotator(
  { database }: DatabaseStore,
  { zones }: Actor,
  rules: ReadonlySet<string>,
  { fromUs, toUs }: { readonly fromUs: number; readonly toUs: number },
): Promise<(alert: BacktestAlert) => BacktestAlert> {
  const { rows } = await database.query<CauseRow>(
    `SELECT subject, rule_kind, cause, extract(epoch FROM raised_at)::float8 * 1000 AS from_ms,
            extract(epoch FROM ended_at)::float8 * 1000 AS to_ms
     FROM alerts WHERE rule_id = ANY($1) AND cause IS NOT NULL AND raised_at >= to_timestamp($2::float8)
       AND raised_at <= to_timestamp($3::float8) AND ($4::text[] IS NULL OR zones && $4)`,
    [[...rules], fromUs / 1e6, toUs / 1e6, zones],
  );
  return (alert) => {
    const atMs = Date.parse(alert.at);
    const match = rows.find(
      ({ subject, rule_kind: kind, from_ms: fromMs, to_ms: toMs }) =>
        (kind === 'quorum' ? alert.device === null : alert.device === subject) &&
        atMs >= fromMs - MATCH_TOLERANCE_MS &&
        atMs <= (toMs ?? Infinity) + MATCH_TOLERANCE_MS,
    );
    return match === undefined ? alert : { ...alert, cause: match.cause };
  };
}
