import { streamFieldValue } from '../../contracts/redis/stream-fields.ts';

export interface StreamEntry {
  readonly id: string;
  /** Undefined if the entry lacks the field or was deleted. */
  readonly value: string | undefined;
  /** Alternating field names and values; empty if the entry was deleted. */
  readonly fields: readonly string[];
}

/**
 * Parses an XREAD or XREADGROUP reply, `[[stream, [[id, [field, value, ...]], ...]], ...]` or null, which ioredis
 * leaves untyped.
 */
export function parseStreamReply(reply: unknown, field: string): ReadonlyMap<string, readonly StreamEntry[]> {
  const streams = new Map<string, readonly StreamEntry[]>();
  if (reply === null || reply === undefined) return streams;
  for (const stream of arrayOf(reply)) {
    const [name, entries] = arrayOf(stream);
    streams.set(
      String(name),
      arrayOf(entries).map((entry) => parseEntry(entry, field)),
    );
  }
  return streams;
}

function parseEntry(entry: unknown, field: string): StreamEntry {
  const [id, fields] = arrayOf(entry);
  const flat = fields === null ? [] : arrayOf(fields).map(String);
  return { id: String(id), value: streamFieldValue(flat, field), fields: flat };
}

function arrayOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new Error('Redis returned a non-array reply to a stream command');
  return value;
}
