import type { PublicAlert, PublicPage } from '../../../contracts/api/public.ts';
import { waitAtMost } from '../../../platform/lifecycle/wait-at-most.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import { PlaceDirectory } from '../../alerting/places/list-places.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listEarthquakes } from './stored-earthquakes.ts';

export const PUBLIC_HISTORY_MS = 30 * 86_400_000;
export const MAX_PUBLIC_ALERTS = 50;
export const MAX_PUBLIC_PLACES = 200;
const REFRESH_AFTER_MS = 3000;
/** Maximum time that a request waits for the refresh it triggered. */
const WAIT_MS = 200;

interface History extends Pick<PublicPage, 'places'> {
  readonly alerts: readonly PublicAlert[];
  /** False before the first refresh and after a failed one. */
  readonly isComplete: boolean;
}

/** The part of the public page that comes from PostgreSQL: stale-while-revalidate, one query at a time. */
export class PublicHistory {
  readonly #stores: DatabaseStore;
  readonly #onOutage: (error: unknown) => void;
  #places = new PlaceDirectory();
  #history: History = { alerts: [], places: [], isComplete: false };
  /** Monotonic time of the next refresh; infinite while one is running. */
  #refreshAtMs = 0;
  #isFailing = false;

  /** @param onOutage called once per outage */
  constructor(stores: DatabaseStore, onOutage: (error: unknown) => void) {
    this.#stores = stores;
    this.#onOutage = onOutage;
  }

  /** Never rejects, and returns cached data if the database hangs. */
  async read(): Promise<History> {
    if (performance.now() >= this.#refreshAtMs) await waitAtMost(WAIT_MS, this.#refresh());
    return this.#history;
  }

  async #refresh(): Promise<void> {
    this.#refreshAtMs = Infinity;
    try {
      const alerts = await listEarthquakes(
        this.#stores.database,
        new Date(Date.now() - PUBLIC_HISTORY_MS),
        MAX_PUBLIC_ALERTS,
      );
      const listed = await this.#places.list(this.#stores, SYSTEM_ACTOR, { limit: MAX_PUBLIC_PLACES });
      const places = listed.ok ? [...listed.value.items] : [];
      // Do not cache an empty list: the first devices of a new installation should show up at once.
      if (places.every(({ named }) => named === true)) this.#places = new PlaceDirectory();
      this.#history = { alerts, places, isComplete: true };
    } catch (error) {
      if (!this.#isFailing) this.#onOutage(error);
      this.#history = { ...this.#history, isComplete: false };
    }
    this.#isFailing = !this.#history.isComplete;
    this.#refreshAtMs = performance.now() + REFRESH_AFTER_MS;
  }
}
