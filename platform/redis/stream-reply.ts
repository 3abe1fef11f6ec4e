import { streamFieldValue } from '../../contracts/redis/stream-fields.ts';

/** One entry of a stream: its id, the value of one field of it, and all its fields. */
export interface StreamEntry {
  readonly id: string;
  /** Undefined when the entry has no such field, or was deleted. */
  readonly value: string | undefined;
  /** Names and values in turn; none when the entry was deleted. */
  readonly fields: readonly string[];
}

/**
 * Reads the reply of XREAD and XREADGROUP, `[[stream, [[id, [field, value, ...]], ...]], ...]` or null, in one place: the
 * client types it as unknown.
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
  if (!Array.isArray(value)) throw new Error('Redis answered a stream command with something else than a list');
  return value;
}
