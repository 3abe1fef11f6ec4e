import { createHash } from 'node:crypto';
import RBush from 'rbush';
import {
  filterBoundingBoxes,
  canonicalFilterKey,
  type AlertFilter,
  type AlertFilters,
  type MatchChange,
} from '../../../core/alerts/alert-filter.ts';
import { warnedRadiusM } from '../../../core/alerts/warned-area.ts';
import { boxesAround, mergeOverlapping, type Box } from '../../../core/geo/box.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { Shaking } from '../../../core/seismology/shaking.ts';
import type { AlertEntry } from '../stream/alert-entry.ts';
import { audienceKey, limitToAudience, type Audience } from '../views/audience.ts';

const KEY_LENGTH = 22;

/** What one or more subscribers asked for; those who asked for the same share it. */
export class FilterSet {
  /** Hash of audience and filters: the topic of its subscribers. */
  readonly key: string;
  readonly filters: AlertFilters;
  readonly audience: Audience;
  subscribers = 0;
  /** When its subscribers were told something, by the clock of the process. */
  toldAtMs = -Infinity;

  constructor(key: string, filters: AlertFilters, audience: Audience) {
    this.key = key;
    this.filters = filters;
    this.audience = audience;
  }
}

interface IndexedBox {
  readonly minX: number;
  readonly minY: number;
  readonly maxX: number;
  readonly maxY: number;
  readonly set: FilterSet;
}

/**
 * The distinct filter sets that somebody has, found by where an alert is: what an alert costs does not grow with those who
 * asked for other places.
 */
export class FilterSets {
  readonly #sets = new Map<string, FilterSet>();
  readonly #boxes = new RBush<IndexedBox>();
  readonly #boxesOf = new Map<FilterSet, readonly IndexedBox[]>();
  readonly #byZone = new Map<string, Set<FilterSet>>();
  /** Have a filter that asks for no place. */
  readonly #everywhere = new Set<FilterSet>();

  get size(): number {
    return this.#sets.size;
  }

  /** Those whose subscribers have been told nothing since then. */
  *quietSince(ms: number): Generator<FilterSet> {
    for (const set of this.#sets.values()) if (set.toldAtMs < ms) yield set;
  }

  acquire(wanted: AlertFilters, audience?: Audience): FilterSet {
    const filters = limitToAudience(wanted, audience);
    const key = createHash('sha256')
      .update(audienceKey(audience))
      .update(canonicalFilterKey(filters))
      .digest('base64url')
      .slice(0, KEY_LENGTH);
    const known = this.#sets.get(key);
    const set = known ?? new FilterSet(key, filters, audience);
    set.subscribers += 1;
    if (known === undefined) {
      this.#sets.set(key, set);
      this.#index(set);
    }
    return set;
  }

  release(set: FilterSet): void {
    set.subscribers -= 1;
    if (set.subscribers > 0) return;
    this.#sets.delete(set.key);
    this.#everywhere.delete(set);
    for (const box of this.#boxesOf.get(set) ?? []) this.#boxes.remove(box);
    this.#boxesOf.delete(set);
    for (const zone of zonesOf(set)) {
      const sets = this.#byZone.get(zone);
      sets?.delete(set);
      if (sets?.size === 0) this.#byZone.delete(zone);
    }
  }

  /** The sets to which the entry is something. */
  *concerned(entry: AlertEntry): Generator<readonly [FilterSet, MatchChange]> {
    const candidates = new Set(this.#everywhere);
    const { views, previous } = entry;
    const versions = previous === undefined ? [views] : [views, previous];
    // The footprints of an earthquake mostly coincide: searching each would visit every subscriber many times.
    const warned = mergeOverlapping(versions.flatMap(({ full }) => warnedBoxes(full.facts.shaking)));
    for (const box of [...warned, ...versions.flatMap(({ positions }) => positions.map(pointBox))]) {
      for (const { set } of this.#boxes.search(toRectangle(box))) candidates.add(set);
    }
    for (const { full } of versions) {
      const { zones, shaking } = full.facts;
      const warnedZones = shaking?.warned_zones?.map(({ zone }) => zone) ?? [];
      for (const zone of [...zones, ...warnedZones])
        for (const set of this.#byZone.get(zone) ?? []) candidates.add(set);
    }
    for (const set of candidates) {
      const matchChange = entry.match(set.filters, set.audience);
      if (matchChange !== undefined) yield [set, matchChange];
    }
  }

  #index(set: FilterSet): void {
    const boxes = set.filters.flatMap((filter) =>
      (filterBoundingBoxes(filter) ?? []).map((box) => ({ ...toRectangle(box), set })),
    );
    for (const box of boxes) this.#boxes.insert(box);
    if (boxes.length > 0) this.#boxesOf.set(set, boxes);
    for (const zone of zonesOf(set)) {
      const sets = this.#byZone.get(zone);
      if (sets === undefined) this.#byZone.set(zone, new Set([set]));
      else sets.add(set);
    }
    if (set.filters.some((filter) => filterBoundingBoxes(filter) === undefined && indexedZones(filter) === undefined)) {
      this.#everywhere.add(set);
    }
  }
}

/** Of filters that nothing else tells the place of. */
function zonesOf(set: FilterSet): ReadonlySet<string> {
  return new Set(
    set.filters.flatMap((filter) =>
      filterBoundingBoxes(filter) === undefined ? [...(indexedZones(filter) ?? [])] : [],
    ),
  );
}

/** In one of which an alert has to be for the filter. */
function indexedZones({ zones, ownZones }: AlertFilter): Iterable<string> | undefined {
  return zones ?? ownZones;
}

function pointBox({ lat, lon }: Position): Box {
  return { west: lon, south: lat, east: lon, north: lat };
}

function warnedBoxes(shaking: Shaking | undefined): readonly Box[] {
  return (shaking?.warned ?? []).flatMap((footprint) => {
    const radiusM = warnedRadiusM(footprint);
    return radiusM === undefined ? [] : boxesAround(footprint, radiusM);
  });
}

function toRectangle({ west, south, east, north }: Box): Omit<IndexedBox, 'set'> {
  return { minX: west, minY: south, maxX: east, maxY: north };
}
