import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';

const ENTRY_ID = /^(\d+)(?:-(\d+))?$/;

/**
 * Builds the `Cause` that points at one reading of a stream entry.
 * @param entryId a stream entry id; `0` precedes the first entry
 */
export function transitionCauseOf(entryId: string, index: number): ReadingLogPosition {
  const match = ENTRY_ID.exec(entryId);
  if (match === null) throw new Error(`${entryId} is not the id of a stream entry`);
  return { entryMs: Number(match[1]), entrySeq: Number(match[2] ?? 0), index };
}
