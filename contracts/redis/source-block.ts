import { z } from 'zod';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';

/**
 * Temporary blocks, shared between ingest processes: a hash of active and recently expired blocks, and a stream of
 * changes that keeps each process's in-memory copy current. Times are Unix milliseconds.
 */
export const SOURCE_BLOCK_CHANGE_FIELD = 'block';

/** The target of a block: a whole address, or one claimed identity at that address. */
export interface BlockedSource {
  /** An IPv4 address, or the /64 of an IPv6 address. */
  readonly address: string;
  /** A device id, or `@` and the id of an invalid API key; null blocks the whole address. */
  readonly claimant: string | null;
}

const ADDRESS = /^[0-9a-f.:/]{2,49}$/;
const CLAIMANT = /^[@A-Za-z0-9][A-Za-z0-9:._-]{0,127}$/;

const recordSchema = z.object({ offence: z.int().positive(), until_ms: z.int() });
export type SourceBlockRecord = z.infer<typeof recordSchema>;

/** A lifted block has `until_ms` in the past. */
const changeSchema = recordSchema.extend({
  address: z.string().regex(ADDRESS),
  claimant: z.string().regex(CLAIMANT).nullable(),
});
export type SourceBlockChange = z.infer<typeof changeSchema>;

export function formatBlockedSource({ address, claimant }: BlockedSource): string {
  return claimant === null ? address : `${address}|${claimant}`;
}

export function parseBlockedSource(text: string): BlockedSource | undefined {
  const bar = text.indexOf('|');
  const source =
    bar < 0 ? { address: text, claimant: null } : { address: text.slice(0, bar), claimant: text.slice(bar + 1) };
  const isValid = ADDRESS.test(source.address) && (source.claimant === null || CLAIMANT.test(source.claimant));
  return isValid ? source : undefined;
}

export const encodeSourceBlockRecord = (record: SourceBlockRecord): string => JSON.stringify(record);
export const encodeSourceBlockChange = (change: SourceBlockChange): string => JSON.stringify(change);
/** Returns undefined for an invalid record. */
export const parseSourceBlockRecord = (json: string): SourceBlockRecord | undefined =>
  parseJsonWithSchema(recordSchema, json);
/** Returns undefined for an invalid change. */
export const parseSourceBlockChange = (json: string): SourceBlockChange | undefined =>
  parseJsonWithSchema(changeSchema, json);
