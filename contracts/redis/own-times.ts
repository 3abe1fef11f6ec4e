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

/** The times with those of the relative readings moved; undefined when the field cannot be read. */
export function addOwnTimes(timesUs: readonly number[], field: string): readonly number[] | undefined {
  const [, number, which] = OWN_TIMES.exec(field) ?? [];
  if (number === undefined || which === undefined) return undefined;
  if (which === 'all') return timesUs.map((timeUs) => timeUs + Number(number));
  const relative = new Set(which.split(',').map(Number));
  return timesUs.map((timeUs, index) => (relative.has(index) ? timeUs + Number(number) : timeUs));
}
