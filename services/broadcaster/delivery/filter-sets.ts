import { createHash } from 'node:crypto';
import RBush from 'rbush';
import {
  boundingBoxesOfFilter,
  canonicalFilterKey,
  type AlertFilter,
  type AlertFilters,
  type FilterMatchChange,
} from '../../../core/alerts/alert-filter.ts';
import { boundingBoxesOfCircle, mergeOverlappingBoxes, type BoundingBox } from '../../../core/geo/box.ts';
import type { Position } from '../../../core/geo/position.ts';
import { warnedRadiusM, type ShakingEstimate } from '../../../core/seismology/shaking.ts';
import type { AlertStreamEntry } from '../stream/alert-entry.ts';
import { audienceKey, restrictFiltersToAudience, type Audience } from '../views/audience.ts';

const KEY_LENGTH = 22;

/** A set of filters, shared by all subscribers with the same filters and audience. */
export class FilterSet {
  /** Hash of audience and filters, used as the pub/sub topic. */
  readonly key: string;
  readonly filters: AlertFilters;
  readonly audience: Audience;
  subscribers = 0;
  /** Monotonic time at which the last alert was published to this set. */
  publishedAtMs = -Infinity;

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

/** Filter sets in use, indexed by area and zone, so that subscribers elsewhere add no cost to an alert. */
export class FilterSetIndex {
  readonly #sets = new Map<string, FilterSet>();
  readonly #boxes = new RBush<IndexedBox>();
  readonly #boxesOf = new Map<FilterSet, readonly IndexedBox[]>();
  readonly #byZone = new Map<string, Set<FilterSet>>();
  /** Sets with a filter that has no area or zone restriction. */
  readonly #everywhere = new Set<FilterSet>();
  readonly #hasPublicView: boolean;

  /** @param hasPublicView whether anonymous clients get the public view of earthquakes */
  constructor(hasPublicView = false) {
    this.#hasPublicView = hasPublicView;
  }

  get size(): number {
    return this.#sets.size;
  }

  /** The sets to which no alert has been published since `ms`. */
  *idleSince(ms: number): Generator<FilterSet> {
    for (const set of this.#sets.values()) if (set.publishedAtMs < ms) yield set;
  }

  acquire(requested: AlertFilters, audience?: Audience): FilterSet {
    const filters = restrictFiltersToAudience(requested, audience, this.#hasPublicView);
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

  /** The sets that must receive the entry. */
  *matching(entry: AlertStreamEntry): Generator<readonly [FilterSet, FilterMatchChange]> {
    const candidates = new Set(this.#everywhere);
    const { views, previous } = entry;
    const versions = previous === undefined ? [views] : [views, previous];
    // The footprints of an earthquake mostly coincide: searching each would visit every subscriber many times.
    const warned = mergeOverlappingBoxes(versions.flatMap(({ full }) => warnedBoxes(full.facts.shaking)));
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
      (boundingBoxesOfFilter(filter) ?? []).map((box) => ({ ...toRectangle(box), set })),
    );
    for (const box of boxes) this.#boxes.insert(box);
    if (boxes.length > 0) this.#boxesOf.set(set, boxes);
    for (const zone of zonesOf(set)) {
      const sets = this.#byZone.get(zone);
      if (sets === undefined) this.#byZone.set(zone, new Set([set]));
      else sets.add(set);
    }
    if (
      set.filters.some((filter) => boundingBoxesOfFilter(filter) === undefined && indexedZones(filter) === undefined)
    ) {
      this.#everywhere.add(set);
    }
  }
}

/** The zones under which a set is indexed: those of its filters without an area. */
function zonesOf(set: FilterSet): ReadonlySet<string> {
  return new Set(
    set.filters.flatMap((filter) =>
      boundingBoxesOfFilter(filter) === undefined ? [...(indexedZones(filter) ?? [])] : [],
    ),
  );
}

/** The zones that an alert must affect to match the filter; undefined if unrestricted. */
function indexedZones({ zones, ownZones }: AlertFilter): Iterable<string> | undefined {
  return zones ?? ownZones;
}

function pointBox({ lat, lon }: Position): BoundingBox {
  return { west: lon, south: lat, east: lon, north: lat };
}

function warnedBoxes(shaking: ShakingEstimate | undefined): readonly BoundingBox[] {
  return (shaking?.warned ?? []).flatMap((footprint) => {
    const radiusM = warnedRadiusM(footprint);
    return radiusM === undefined ? [] : boundingBoxesOfCircle(footprint, radiusM);
  });
}

function toRectangle({ west, south, east, north }: BoundingBox): Omit<IndexedBox, 'set'> {
  return { minX: west, minY: south, maxX: east, maxY: north };
}
