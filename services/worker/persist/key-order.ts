import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';

/** A pack with the database ids of its metrics. */
export interface ResolvedPack {
  readonly pack: AdmittedPack;
  /** Index of the pack in the batch. */
  readonly position: number;
  /** Metric ids, parallel to `pack.metrics`. */
  readonly metricIds: readonly number[];
}

/** A pack index and a reading index, packed into one integer. */
type ReadingRef = number;

const DAY_US = 86_400_000_000;
/** Exceeds the maximum number of readings in a pack. */
const READINGS_PER_PACK = 1024;

const refOf = (pack: number, reading: number): ReadingRef => pack * READINGS_PER_PACK + reading;
export const packIndexOf = (ref: ReadingRef): number => Math.floor(ref / READINGS_PER_PACK);
export const readingIndexOf = (ref: ReadingRef): number => ref % READINGS_PER_PACK;

export interface OrderedBatch {
  readonly packs: readonly ResolvedPack[];
  /** All readings, sorted by day (UTC), device, metric and time. Equal keys stay in log order. */
  readonly refs: readonly ReadingRef[];
  /** The start of each UTC day that has readings, in Unix microseconds. */
  readonly daysUs: readonly number[];
}

/**
 * Sorts a batch's readings by partition and primary key. A common insert order prevents deadlocks between workers and
 * is also the cheapest.
 */
export function sortByKey(unordered: readonly ResolvedPack[]): OrderedBatch {
  const byDevice = new Map<string, ResolvedPack[]>();
  for (const resolved of unordered) {
    const known = byDevice.get(resolved.pack.device);
    if (known === undefined) byDevice.set(resolved.pack.device, [resolved]);
    else known.push(resolved);
  }
  const packs: ResolvedPack[] = [];
  const refs: ReadingRef[] = [];
  for (const device of [...byDevice.keys()].sort()) {
    const first = packs.length;
    for (const resolved of byDevice.get(device) ?? []) packs.push(resolved);
    addRefs(refs, packs, first);
  }
  const daysUs = daysOf(packs);
  return { packs, refs: daysUs.length === 1 ? refs : byDay(refs, packs, daysUs), daysUs };
}

/** Appends the readings of one device, whose packs start at index `first`. */
function addRefs(refs: ReadingRef[], packs: readonly ResolvedPack[], first: number): void {
  const byMetric = new Map<number, ReadingRef[]>();
  for (let number = first; number < packs.length; number += 1) {
    const resolved = packs[number];
    if (resolved === undefined) continue;
    const { metricIds, pack } = resolved;
    const own = metricIds.map((id) => {
      let known = byMetric.get(id);
      if (known === undefined) byMetric.set(id, (known = []));
      return known;
    });
    for (let reading = 0; reading < pack.metric.length; reading += 1) {
      own[pack.metric[reading] ?? 0]?.push(refOf(number, reading));
    }
  }
  const ids = byMetric.size === 1 ? byMetric.keys() : [...byMetric.keys()].sort((a, b) => a - b);
  for (const id of ids) for (const ref of inTimeOrder(byMetric.get(id) ?? [], packs)) refs.push(ref);
}

function inTimeOrder(refs: ReadingRef[], packs: readonly ResolvedPack[]): readonly ReadingRef[] {
  let beforeUs = -Infinity;
  for (const ref of refs) {
    const timeUs = timeAt(ref, packs);
    if (timeUs < beforeUs) return refs.sort((a, b) => timeAt(a, packs) - timeAt(b, packs));
    beforeUs = timeUs;
  }
  return refs;
}

function timeAt(ref: ReadingRef, packs: readonly ResolvedPack[]): number {
  return packs[packIndexOf(ref)]?.pack.time_us[readingIndexOf(ref)] ?? 0;
}

/** Returns the start of each UTC day that has readings, in ascending order. */
function daysOf(packs: readonly ResolvedPack[]): readonly number[] {
  const days = new Set<number>();
  let [fromUs, toUs] = [0, 0];
  for (const { pack } of packs) {
    for (const timeUs of pack.time_us) {
      if (timeUs >= fromUs && timeUs < toUs) continue;
      fromUs = Math.floor(timeUs / DAY_US) * DAY_US;
      toUs = fromUs + DAY_US;
      days.add(fromUs);
    }
  }
  return [...days].sort((a, b) => a - b);
}

function byDay(
  refs: readonly ReadingRef[],
  packs: readonly ResolvedPack[],
  daysUs: readonly number[],
): readonly ReadingRef[] {
  const ofDays = new Map<number, ReadingRef[]>(daysUs.map((dayUs) => [dayUs, []]));
  for (const ref of refs) ofDays.get(Math.floor(timeAt(ref, packs) / DAY_US) * DAY_US)?.push(ref);
  return [...ofDays.values()].flat();
}
