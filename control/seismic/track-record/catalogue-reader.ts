/** The requests that the track record makes to its catalogue. */
import type { Position } from '../../../core/geo/position.ts';
import type { EventListing } from '../../../core/seismic-formats/read-event-text.ts';
import { isCutOff } from '../../../core/seismic-formats/unusable-entry.ts';
import { originMs } from '../../../core/track-record/judge.ts';
import { knownPartOf, originPeriodOf } from '../../../core/track-record/unusable-entries.ts';
import type { FdsnClient } from '../../../platform/fdsn/fdsn-client.ts';
import { boxesAround } from '../../../platform/fdsn/find-stations.ts';
import { fdsnTime } from '../past-earthquakes/download-earthquake.ts';
import { mergeListings, queryEvents, typeFilterOf, type EventQuery } from './catalogue-service.ts';

/** A circle around the named places and stations, with a margin. */
export interface Region extends Position {
  readonly radiusKm: number;
}

interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

const MIN_MAGNITUDE = { region: 2, world: 4 };
/** USGS answers 409 for a deleted event. */
const NOT_FOUND_STATUSES = [404, 409];
const RETRY_PAUSES_MS = [1000];
/** Queries have whole seconds. */
const SAME_TIME_MS = 2000;

/** Its message is shown as the catalogue's problem. */
export class CatalogueError extends Error {}

const toQuery = ({ fromMs, toMs }: Period): EventQuery => ({
  starttime: fdsnTime(fromMs * 1000),
  endtime: fdsnTime(toMs * 1000),
});

export class CatalogueReader {
  readonly url: string;
  readonly region: Region;
  readonly #client: FdsnClient;
  readonly #typeFilter: EventQuery | undefined;
  readonly #signal: AbortSignal;

  constructor(client: FdsnClient, url: string, region: Region, signal: AbortSignal) {
    this.url = url;
    this.region = region;
    this.#client = client;
    this.#typeFilter = typeFilterOf(url);
    this.#signal = signal;
  }

  /** Small earthquakes in the region, and large ones worldwide. */
  async list(period: Period): Promise<EventListing> {
    const query = { ...toQuery(period), ...this.#typeFilter };
    const world = await this.#query({ ...query, minmagnitude: MIN_MAGNITUDE.world });
    const region = await this.#queryRegion({ ...query, minmagnitude: MIN_MAGNITUDE.region });
    return mergeListings([world, region]);
  }

  /**
   * Adds the entries around an alert that the filters of `list` hide: those without a magnitude, and those whose type
   * the service filters but does not state.
   */
  async addHiddenEntries(listing: EventListing, alertMs: number): Promise<EventListing> {
    const { earthquakes, unusable, dismissed } = await this.#queryRegion(toQuery(originPeriodOf(alertMs)));
    if (this.#typeFilter !== undefined) {
      const listedIds = new Set(listing.earthquakes.map(({ id }) => id));
      for (const event of earthquakes)
        if (event.magnitude >= MIN_MAGNITUDE.region && !listedIds.has(event.id))
          unusable.push({ id: event.id, defects: ['type'], ...knownPartOf(event) });
    }
    return mergeListings([listing, { earthquakes: [], unusable, dismissed }]);
  }

  /** Undefined if the request fails. */
  async lookUp(id: string): Promise<EventListing | undefined> {
    try {
      return await this.#applyTypeFilter(await this.#query({ eventid: id }, NOT_FOUND_STATUSES));
    } catch (error) {
      if (error instanceof CatalogueError) return undefined;
      throw error;
    }
  }

  /** A lookup by id ignores the filter, so only a search shows that an earthquake has been reclassified as a blast. */
  async #applyTypeFilter(found: EventListing): Promise<EventListing> {
    const [event] = found.earthquakes;
    if (this.#typeFilter === undefined || event === undefined) return found;
    const period = { fromMs: originMs(event) - SAME_TIME_MS, toMs: originMs(event) + SAME_TIME_MS };
    const { earthquakes, unusable } = await this.#query({ ...toQuery(period), ...this.#typeFilter });
    const isEarthquake = earthquakes.some(({ id }) => id === event.id) || unusable.some(isCutOff);
    return isEarthquake ? found : { earthquakes: [], unusable: [], dismissed: [{ id: event.id, type: '' }] };
  }

  async #queryRegion(query: EventQuery): Promise<EventListing> {
    const listings: EventListing[] = [];
    for (const box of boxesAround(this.region, this.region.radiusKm))
      listings.push(await this.#query({ ...query, ...box }));
    return mergeListings(listings);
  }

  async #query(query: EventQuery, emptyStatuses: readonly number[] = []): Promise<EventListing> {
    const options = { signal: this.#signal, pausesMs: RETRY_PAUSES_MS, emptyStatuses };
    const reply = await queryEvents(this.#client, query, options).catch((error: unknown) => {
      throw this.#signal.aborted ? new CatalogueError('it did not answer in time') : error;
    });
    if (!reply.ok) throw new CatalogueError(reply.error);
    return reply.value;
  }
}
