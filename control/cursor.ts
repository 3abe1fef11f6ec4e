import { z } from 'zod';
import { successResult } from '../core/result.ts';
import { type Outcome, fieldErrorOutcome } from './outcome.ts';

export function encodePageCursor(sortKey: readonly (string | number)[]): string {
  return Buffer.from(JSON.stringify(sortKey)).toString('base64url');
}

/** Decodes a pagination cursor. The value is undefined for the first page. */
export function decodePageCursor<T extends z.ZodType>(
  schema: T,
  text: string | undefined,
): Outcome<z.output<T> | undefined> {
  if (text === undefined) return successResult(undefined);
  try {
    return successResult(schema.parse(JSON.parse(Buffer.from(text, 'base64url').toString())));
  } catch {
    return fieldErrorOutcome('after', 'is not the "next" of a page of this list');
  }
}

/** @param rows up to `limit + 1` rows; the extra row signals that a next page exists */
export function pageOfRows<Row, Item>(
  rows: readonly Row[],
  limit: number,
  { map, sortKey }: { readonly map: (row: Row) => Item; readonly sortKey: (row: Row) => readonly (string | number)[] },
): { readonly items: Item[]; readonly next: string | null } {
  const shown = rows.slice(0, limit);
  const last = shown.at(-1);
  return {
    items: shown.map(map),
    next: rows.length > limit && last !== undefined ? encodePageCursor(sortKey(last)) : null,
  };
}

export interface PageQuery {
  readonly limit: number;
  readonly after?: string | undefined;
}

export const idCursorSchema = z.tuple([z.string()]);
