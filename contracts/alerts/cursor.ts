/** A transition's position in the alert stream: its Redis entry id, `<milliseconds>-<sequence>`. */
export interface StreamCursor {
  readonly ms: number;
  readonly seq: number;
}

const CURSOR = /^(0|[1-9][0-9]{0,15})-(0|[1-9][0-9]{0,15})$/;

/** Sorts before every stream entry. */
export const FIRST_CURSOR = '0-0';

export function parseCursor(text: string): StreamCursor | undefined {
  const match = CURSOR.exec(text);
  if (match === null) return undefined;
  const cursor = { ms: Number(match[1]), seq: Number(match[2]) };
  return Number.isSafeInteger(cursor.ms) && Number.isSafeInteger(cursor.seq) ? cursor : undefined;
}

/** Negative if `a` is before `b`, 0 if they are equal, otherwise positive. */
export function compareCursors(a: StreamCursor, b: StreamCursor): number {
  return a.ms - b.ms || a.seq - b.seq;
}
