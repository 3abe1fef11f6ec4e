/** Decides how a catalogue's replies change the stored copy: revisions, changed ids, deletions and unusable entries. */
import { distanceM, type Position } from '../geo/position.ts';
import type { EventListing, ListedEarthquake } from '../seismic-formats/read-event-text.ts';
import { isCutOff, type UnusableEntry } from '../seismic-formats/unusable-entry.ts';
import { isSameEarthquake, originMs, REGION_M } from './judge.ts';
import { minMagnitudeAt } from './match-alerts.ts';
import { knownPartOf, mayReach } from './unusable-entries.ts';

export interface KnownEarthquake {
  readonly event: ListedEarthquake;
  /** The number of consecutive reads that lacked it. */
  readonly absences: number;
}

export interface CatalogueCopy {
  readonly known: readonly KnownEarthquake[];
  readonly unusable: readonly UnusableEntry[];
}

/** Everything that the catalogue listed from `fromMs` on. */
export interface CatalogueRead extends EventListing {
  readonly fromMs: number;
  /** Whether it covers the whole period that is graded. */
  readonly isMonth: boolean;
}

export interface CatalogueChanges {
  readonly current: readonly ListedEarthquake[];
  readonly absentIds: readonly string[];
  readonly removedIds: readonly string[];
  /** Replaces the stored list. */
  readonly unusable: readonly UnusableEntry[];
}

type Region = Position & { readonly radiusKm: number };

/** An earthquake under a new id lies this close to its old version. */
const RENAMED_WITHIN = { s: 20, km: 200 };
/** A revision can move an earthquake this far out of the requested period. */
const PERIOD_MARGIN_MS = 60_000;
const MAX_LOOKUPS = 10;

const idsOf = (entries: readonly { readonly id: string }[]) => new Set(entries.map(({ id }) => id));

/** The known earthquakes that the read should have had. One that has become unusable is still listed. */
function findAbsent(known: readonly KnownEarthquake[], read: CatalogueRead): KnownEarthquake[] {
  if (read.unusable.some(isCutOff)) return [];
  const listedIds = idsOf([...read.earthquakes, ...read.unusable, ...read.dismissed]);
  return known.filter(({ event }) => originMs(event) > read.fromMs + PERIOD_MARGIN_MS && !listedIds.has(event.id));
}

function findRenamedIds(known: readonly KnownEarthquake[], read: CatalogueRead): Set<string> {
  const knownIds = idsOf(known.map(({ event }) => event));
  const added = read.earthquakes.filter(({ id }) => !knownIds.has(id));
  const isRenamed = (event: ListedEarthquake): boolean =>
    added.some((other) => isSameEarthquake(event, other, RENAMED_WITHIN.s, RENAMED_WITHIN.km));
  const absent = findAbsent(known, read).map(({ event }) => event);
  return idsOf(absent.filter(isRenamed));
}

/** Whether an unusable entry may be this earthquake under a new id. */
function mayBeRenamedTo(event: ListedEarthquake, { timeMs }: UnusableEntry): boolean {
  return timeMs !== undefined && Math.abs(timeMs - originMs(event)) <= RENAMED_WITHIN.s * 1000;
}

/** The earthquakes that are absent for at least the second time. Only a lookup by id can confirm their deletion. */
export function chooseLookups(known: readonly KnownEarthquake[], read: CatalogueRead): string[] {
  const renamedIds = findRenamedIds(known, read);
  return findAbsent(known, read)
    .filter(({ event, absences }) => absences > 0 && !renamedIds.has(event.id))
    .filter(({ event }) => !read.unusable.some((entry) => mayBeRenamedTo(event, entry)))
    .sort((a, b) => a.absences - b.absences)
    .slice(0, MAX_LOOKUPS)
    .map(({ event }) => event.id);
}

interface LookupResult {
  readonly current?: ListedEarthquake | undefined;
  readonly unusable?: UnusableEntry;
  readonly isRemoved: boolean;
}

function interpretLookup(id: string, reply: EventListing, read: CatalogueRead): LookupResult {
  const revised = reply.earthquakes.find((event) => event.id === id);
  if (revised !== undefined) return { current: revised, isRemoved: false };
  const unusable = reply.unusable.find((entry) => entry.id === id);
  if (unusable !== undefined) return { unusable, isRemoved: false };
  if (reply.unusable.length > 0) return { isRemoved: false };
  // A service that lists nothing at all is probably broken, so only an explicit deletion counts.
  if (read.earthquakes.length === 0 && reply.dismissed.length === 0) return { isRemoved: false };
  const renamed = reply.earthquakes.length === 1 ? reply.earthquakes[0] : undefined;
  return { current: renamed, isRemoved: true };
}

function isRelevant({ origin, magnitude }: ListedEarthquake, region: Region): boolean {
  const awayM = distanceM(origin, region);
  return awayM <= REGION_M || magnitude >= minMagnitudeAt(awayM / 1000 - region.radiusKm);
}

/**
 * A shorter read cannot show that an entry has gone, because an entry without a time may be older. An entry of a known
 * earthquake stays as long as that does, because it may be visible only to a lookup.
 *
 * @param settledIds those that are usable again, or removed
 */
function reviseUnusable(copy: CatalogueCopy, read: CatalogueRead, settledIds: ReadonlySet<string>): UnusableEntry[] {
  const known = new Map(copy.known.map(({ event }) => [event.id, event]));
  const isWhole = read.isMonth && read.earthquakes.length > 0 && !read.unusable.some(isCutOff);
  const earlier = copy.unusable.filter(({ id }) => !isWhole || known.has(id));
  const entries = new Map<string, UnusableEntry>();
  for (const entry of [...earlier, ...read.unusable]) {
    if (isCutOff(entry) || (entry.id !== '' && settledIds.has(entry.id))) continue;
    const lastUsable = known.get(entry.id);
    const timeMs = entry.timeMs ?? (lastUsable && knownPartOf(lastUsable).timeMs);
    const key = entry.id || [timeMs, entry.position?.lat, entry.position?.lon, entry.magnitude].join();
    entries.set(key, { ...entry, timeMs });
  }
  return [...entries.values()];
}

/**
 * An earthquake whose entry has become unusable keeps its last usable version.
 *
 * @param lookups the replies for the ids of `chooseLookups`
 */
export function reviseCatalogue(
  copy: CatalogueCopy,
  read: CatalogueRead,
  lookups: ReadonlyMap<string, EventListing>,
  region: Region,
): CatalogueChanges {
  const listed = new Map(read.earthquakes.map((event) => [event.id, event]));
  const removedIds = new Set([...idsOf(read.dismissed), ...findRenamedIds(copy.known, read)]);
  const found = [...read.unusable];
  for (const [id, reply] of lookups) {
    const { current, unusable, isRemoved } = interpretLookup(id, reply, read);
    if (current !== undefined) listed.set(current.id, current);
    if (unusable !== undefined) found.push(unusable);
    if (isRemoved) removedIds.add(id);
  }
  for (const event of listed.values()) if (!isRelevant(event, region)) removedIds.add(event.id);
  const unusable = reviseUnusable(copy, { ...read, unusable: found }, new Set([...listed.keys(), ...removedIds]));
  return {
    current: [...listed.values()].filter(({ id }) => !removedIds.has(id)),
    absentIds: findAbsent(copy.known, read).map(({ event }) => event.id),
    removedIds: [...removedIds],
    unusable: unusable.filter((entry) => mayReach(entry, region, region.radiusKm)),
  };
}
