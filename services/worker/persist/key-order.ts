import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { DAY_US } from '../../../core/time/units.ts';

/** A pack with the database ids of its metrics. */
export interface PackWithMetricIds {
  readonly pack: AdmittedPack;
  /** Index of the pack in the batch. */
  readonly position: number;
  /** Metric ids, parallel to `pack.metrics`. */
  readonly metricIds: readonly number[];
  /** Set after deduplication: each single reading's index in the original pack with its chunks expanded. */
  readonly originalIndexes?: readonly number[];
}

/** A pack index and a reading index, packed into one integer. */
type ReadingRef = number;

/** Exceeds the maximum number of readings in a pack. */
const READINGS_PER_PACK = 1024;

const refOf = (pack: number, reading: number): ReadingRef => pack * READINGS_PER_PACK + reading;
export const packIndexOf = (ref: ReadingRef): number => Math.floor(ref / READINGS_PER_PACK);
export const readingIndexOf = (ref: ReadingRef): number => ref % READINGS_PER_PACK;

export interface SortedReadingBatch {
  readonly packs: readonly PackWithMetricIds[];
  /** All readings, sorted by day (UTC), device, metric and time. Equal keys stay in log order. */
  readonly refs: readonly ReadingRef[];
}

/** Groups packs by device, in the order of the device ids. Each device's packs stay in log order. */
export function groupPacksByDevice(
  packs: readonly PackWithMetricIds[],
): ReadonlyMap<string, readonly PackWithMetricIds[]> {
  const byDevice = new Map<string, PackWithMetricIds[]>();
  for (const resolved of packs) {
    const known = byDevice.get(resolved.pack.device);
    if (known === undefined) byDevice.set(resolved.pack.device, [resolved]);
    else known.push(resolved);
  }
  return new Map([...byDevice].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * Sorts a batch's single readings by partition and primary key. That insert order is the cheapest.
 *
 * @param packs in the order of `groupPacksByDevice`
 */
export function sortReadingsByPrimaryKey(packs: readonly PackWithMetricIds[]): SortedReadingBatch {
  const refs: ReadingRef[] = [];
  let first = 0;
  for (const [index, { pack }] of packs.entries()) {
    if (packs[index + 1]?.pack.device === pack.device) continue;
    addRefs(refs, packs, first, index + 1);
    first = index + 1;
  }
  const daysUs = utcDayStartsOf(packs);
  return { packs, refs: daysUs.length <= 1 ? refs : byDay(refs, packs, daysUs) };
}

/** Appends the readings of one device, whose packs are those from index `first` to before `end`. */
function addRefs(refs: ReadingRef[], packs: readonly PackWithMetricIds[], first: number, end: number): void {
  const byMetric = new Map<number, ReadingRef[]>();
  for (let number = first; number < end; number += 1) {
    const resolved = packs[number];
    if (resolved === undefined || resolved.pack.metric.length === 0) continue;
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

function inTimeOrder(refs: ReadingRef[], packs: readonly PackWithMetricIds[]): readonly ReadingRef[] {
  let beforeUs = -Infinity;
  for (const ref of refs) {
    const timeUs = timeAt(ref, packs);
    if (timeUs < beforeUs) return refs.sort((a, b) => timeAt(a, packs) - timeAt(b, packs));
    beforeUs = timeUs;
  }
  return refs;
}

function timeAt(ref: ReadingRef, packs: readonly PackWithMetricIds[]): number {
  return packs[packIndexOf(ref)]?.pack.time_us[readingIndexOf(ref)] ?? 0;
}

/** Returns the start of each UTC day that has single readings, in ascending order. */
export function utcDayStartsOf(packs: readonly PackWithMetricIds[]): readonly number[] {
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
  packs: readonly PackWithMetricIds[],
  daysUs: readonly number[],
): readonly ReadingRef[] {
  const ofDays = new Map<number, ReadingRef[]>(daysUs.map((dayUs) => [dayUs, []]));
  for (const ref of refs) ofDays.get(Math.floor(timeAt(ref, packs) / DAY_US) * DAY_US)?.push(ref);
  return [...ofDays.values()].flat();
}
