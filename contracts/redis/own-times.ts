import type { PackColumns } from '../../core/telemetry/chunk/pack-columns.ts';
import type { Reading } from '../../core/telemetry/reading.ts';

/**
 * A second field of an entry of a shard's readings stream, when its pack has readings without a time, or with one relative
 * to now. Two envelopes that were signed within one second would give them the same times. So admission numbers these
 * envelopes, device by device, and whoever reads the entry adds so many microseconds to those readings alone:
 *
 *     17 all        to all readings of the pack
 *     17 0,2,5      to these
 *
 * The number stands beside the pack because that is encoded before it is admitted, and because workers of version 0.1 pass
 * over fields that they do not know.
 */
export const OWN_TIMES_FIELD = 'own_times';

const OWN_TIMES = /^([0-9]{1,7}) (all|[0-9]{1,3}(?:,[0-9]{1,3})*)$/;

/** Which readings are relative, as it stands behind the number; empty for none. */
export function encodeRelative(readings: readonly Reading[]): string {
  const indexes = readings.flatMap(({ isRelative }, index) => (isRelative === true ? [index] : []));
  return indexes.length === readings.length ? 'all' : indexes.join(',');
}

/** Shifts the pack's relative readings. Returns undefined if the field is invalid. */
export function addOwnTimes<Pack extends PackColumns>(pack: Pack, field: string): Pack | undefined {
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
