import type { PublicAlert, PublicPage } from '../../../contracts/api/public.ts';
import { readNamedPlaces } from '../../../platform/redis/read-projection.ts';
import { toPoint } from '../../alerting/alerts/wire.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import { getHealthMonitor } from '../../system/health/monitor.ts';
import { findTownsAround } from '../../alerting/places/gazetteer.ts';
import { describeNamedPlace } from '../../alerting/places/named-places.ts';
import { readLiveEarthquakes } from './live-earthquakes.ts';
import { PublicHealth } from './public-health.ts';
import { PUBLIC_HISTORY_MS, MAX_PUBLIC_ALERTS, MAX_PUBLIC_PLACES, type PublicHistory } from './public-history.ts';

const AROUND_EPICENTRE_M = 150_000;

/** The public page: the current state from Redis, on top of the last known history. */
export class PublicPageService {
  readonly #stores: DeviceStores;
  readonly #history: PublicHistory;
  readonly #health: PublicHealth;
  #shown: readonly PublicAlert[] = [];

  constructor(stores: DeviceStores, history: PublicHistory) {
    this.#stores = stores;
    this.#history = history;
    this.#health = new PublicHealth(getHealthMonitor(stores));
  }

  /** Rejects if Redis is down: without it, "no earthquake" would be a guess. */
  async load(): Promise<PublicPage> {
    const [history, named, health] = await Promise.all([
      this.#history.read(),
      readNamedPlaces(this.#stores.redis),
      this.#health.read(),
    ]);
    const [live, { online }] = await Promise.all([
      readLiveEarthquakes(this.#stores.redis, named),
      this.#stores.contacts.read(),
    ]);
    // Redis drops an alert an hour after it ends, and a database outage can last longer.
    const remembered = this.#shown.filter(({ id }) => !history.isComplete || live.some((alert) => alert.id === id));
    const alerts = mergeVersions([...remembered, ...history.alerts, ...live])
      .filter(({ began_at: beganAt }) => Date.parse(beganAt) >= Date.now() - PUBLIC_HISTORY_MS)
      .sort((a, b) => b.began_at.localeCompare(a.began_at))
      .filter(({ state }, index) => index < MAX_PUBLIC_ALERTS || state === 'active');
    this.#shown = alerts;
    const storedTowns = history.places.filter((place) => place.named !== true);
    const towns = storedTowns.length > 0 ? storedTowns : placesAround(alerts);
    return {
      alerts,
      history_complete: history.isComplete,
      online: online.length,
      places: [
        ...named.map(describeNamedPlace),
        ...towns.filter((town) => !named.some(({ name }) => name === town.name)),
      ],
      ...health,
    };
  }
}

/** The highest version of each alert. A cancellation without an origin keeps the location of the version before. */
function mergeVersions(alerts: readonly PublicAlert[]): PublicAlert[] {
  const merged = new Map<string, PublicAlert>();
  for (const alert of alerts) {
    const known = merged.get(alert.id);
    if (known !== undefined && known.version > alert.version) continue;
    const { version, state, ended_at, reason } = alert;
    const isBare = alert.wave === null && alert.shaking === undefined;
    merged.set(alert.id, known !== undefined && isBare ? { ...known, version, state, ended_at, reason } : alert);
  }
  return [...merged.values()];
}

/** Countdowns need towns even if the process started during a database outage. */
function placesAround(alerts: readonly PublicAlert[]): PublicPage['places'] {
  const epicentres = alerts.flatMap(({ wave, shaking }) =>
    wave === null ? (shaking?.warned ?? []) : { lon: wave.origin.coordinates[0], lat: wave.origin.coordinates[1] },
  );
  return findTownsAround(epicentres, AROUND_EPICENTRE_M)
    .slice(0, MAX_PUBLIC_PLACES)
    .map(({ id, name, position }) => ({ id, name, position: toPoint(position) }));
}
