import { DatabaseError } from 'pg';

/** SQLSTATEs `undefined_table` and `undefined_column`. */
const MISSING_OBJECT: ReadonlySet<string | undefined> = new Set(['42P01', '42703']);

export const lacksMigration = (error: unknown): boolean =>
  error instanceof DatabaseError && MISSING_OBJECT.has(error.code);

/** For `catch`, where a service must go on working until an upgrade's migration has run. */
export function ignoreMissingMigration(error: unknown): undefined {
  if (!lacksMigration(error)) throw error;
  return undefined;
}
