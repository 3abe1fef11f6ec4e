import type { PackColumns } from '../../core/telemetry/chunk/pack-columns.ts';

/**
 * Optional second field of a log entry, for packs with readings that have no time or a relative one. Two envelopes
 * signed in the same second would give such readings equal timestamps. Admission therefore numbers these envelopes per
 * device, and readers add that many microseconds to the relative readings: `17 all` shifts every reading, and `17
 * 0,2,5` only those indexes.
 *
 * The number is outside the pack because the pack is encoded before admission.
 */
export const TIME_OFFSET_FIELD = 'own_times';

const OWN_TIMES = /^([0-9]{1,7}) (all|[0-9]{1,3}(?:,[0-9]{1,3})*)$/;

/** Formats the indexes of the relative readings for the `own_times` field; empty if there are none. */
export function encodeRelativeTimeIndexes(indexes: readonly number[], readingCount: number): string {
  return indexes.length === readingCount ? 'all' : indexes.join(',');
}

/** Shifts the pack's relative readings. Returns undefined if the field is invalid. */
export function applyTimeOffset<Pack extends PackColumns>(pack: Pack, field: string): Pack | undefined {
  const [, number, which] = OWN_TIMES.exec(field) ?? [];
  if (number === undefined || which === undefined) return undefined;
  const shiftUs = Number(number);
  const relative = which === 'all' ? undefined : new Set(which.split(',').map(Number));
  const timesUs = pack.time_us.map((timeUs, index) => (relative?.has(index) === false ? timeUs : timeUs + shiftUs));
  if (pack.chunks === undefined) return { ...pack, time_us: timesUs };
  // Ingest makes chunks only of packs whose times are all relative or all absolute.
  if (relative !== undefined) return undefined;
  const chunks = pack.chunks.map((chunk) => ({
    ...chunk,
    firstUs: chunk.firstUs + shiftUs,
    lastUs: chunk.lastUs + shiftUs,
  }));
  return { ...pack, time_us: timesUs, chunks };
}
