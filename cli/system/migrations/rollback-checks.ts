export interface RollbackCheck {
  /** The migration that `sql` needs, without `.sql`. The check is skipped on a database that lacks it. */
  readonly migration?: string;
  /** Selects a text column `object`, such as `site "North"`, with one row for each finding. */
  readonly sql: string;
}

/** Data that the previous release would misread. */
interface RollbackBlocker extends RollbackCheck {
  /** What the operator must do with each object, such as `delete it with "telltale zones delete"`. */
  readonly remedy: string;
}

/** These prevent a rollback. See "Change stored data" in CONTRIBUTING.md. */
export const ROLLBACK_BLOCKERS: readonly RollbackBlocker[] = [];

/** Data that a rollback drops with a warning. */
export const ROLLBACK_LOSSES: readonly RollbackCheck[] = [];

/** Settings that are new since the previous release. They prevent a rollback, because it refuses to start with them. */
export const ROLLBACK_UNKNOWN_SETTINGS: readonly string[] = ['TELLTALE_INGEST_LINGER_MS'];
