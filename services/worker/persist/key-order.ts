import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';

/** A pack whose metrics have numbers. */
export interface NumberedPack {
  readonly pack: AdmittedPack;
  /** Among all packs of the batch. */
  readonly position: number;
  /** Of its metrics. */
  readonly metricIds: readonly number[];
}

/** Where a reading is: the number of its pack, and its own in that, in one number. */
type Place = number;

const DAY_US = 86_400_000_000;
/** More than a pack may have. */
const READINGS_PER_PACK = 1024;

const placeOf = (pack: number, reading: number): Place => pack * READINGS_PER_PACK + reading;
export const packAt = (place: Place): number => Math.floor(place / READINGS_PER_PACK);
export const readingAt = (place: Place): number => place % READINGS_PER_PACK;

export interface OrderedBatch {
  readonly packs: readonly NumberedPack[];
  /** Of all readings: by day (UTC), device, metric and time, and those of one key as they are in the log. */
  readonly places: readonly Place[];
  /** A time of each day. */
  readonly daysUs: readonly number[];
}

/**
 * The order in which all workers insert: of two that insert the same keys in another one, each waits for the other. It is also the
 * one in which they are cheapest to insert, partition by partition.
 */
export function inKeyOrder(unordered: readonly NumberedPack[]): OrderedBatch {
  const byDevice = new Map<string, NumberedPack[]>();
  for (const numbered of unordered) {
    const known = byDevice.get(numbered.pack.device);
    if (known === undefined) byDevice.set(numbered.pack.device, [numbered]);
    else known.push(numbered);
  }
  const packs: NumberedPack[] = [];
  const places: Place[] = [];
  for (const device of [...byDevice.keys()].sort()) {
    const first = packs.length;
    for (const numbered of byDevice.get(device) ?? []) packs.push(numbered);
    addPlaces(places, packs, first);
  }
  const daysUs = daysOf(packs);
  return { packs, places: daysUs.length === 1 ? places : byDay(places, packs, daysUs), daysUs };
}

/** Of one device: all packs from the first one on. */
function addPlaces(places: Place[], packs: readonly NumberedPack[], first: number): void {
  const byMetric = new Map<number, Place[]>();
  for (let number = first; number < packs.length; number += 1) {
    const numbered = packs[number];
    if (numbered === undefined) continue;
    const { metricIds, pack } = numbered;
    const own = metricIds.map((id) => {
      let known = byMetric.get(id);
      if (known === undefined) byMetric.set(id, (known = []));
      return known;
    });
    for (let reading = 0; reading < pack.metric.length; reading += 1) {
      own[pack.metric[reading] ?? 0]?.push(placeOf(number, reading));
    }
  }
  const ids = byMetric.size === 1 ? byMetric.keys() : [...byMetric.keys()].sort((a, b) => a - b);
  for (const id of ids) for (const place of inTimeOrder(byMetric.get(id) ?? [], packs)) places.push(place);
}

function inTimeOrder(places: Place[], packs: readonly NumberedPack[]): readonly Place[] {
  let beforeUs = -Infinity;
  for (const place of places) {
    const timeUs = timeAt(place, packs);
    if (timeUs < beforeUs) return places.sort((a, b) => timeAt(a, packs) - timeAt(b, packs));
    beforeUs = timeUs;
  }
  return places;
}

function timeAt(place: Place, packs: readonly NumberedPack[]): number {
  return packs[packAt(place)]?.pack.time_us[readingAt(place)] ?? 0;
}

/** In their order. */
function daysOf(packs: readonly NumberedPack[]): readonly number[] {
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

function byDay(places: readonly Place[], packs: readonly NumberedPack[], daysUs: readonly number[]): readonly Place[] {
  const ofDays = new Map<number, Place[]>(daysUs.map((dayUs) => [dayUs, []]));
  for (const place of places) ofDays.get(Math.floor(timeAt(place, packs) / DAY_US) * DAY_US)?.push(place);
  return [...ofDays.values()].flat();
}
