import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { isEarthquake, isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { canDetectEarthquakes, countOnlineStations } from '../../../core/health/assess.ts';
import { isSameTown, type Place } from '../../../core/places/place.ts';
import { DEMO_EARTHQUAKE_RULE } from '../../../core/demo/demo-rules.ts';
import { REHEARSAL_RULES_GLOB, type PublicPageMode } from '../../../core/residents/audience.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { scanAlertRecords } from '../../../platform/redis/alert-log/scan-alert-records.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readNamedPlaces, readRules } from '../../../platform/redis/read-projection.ts';
import { findTownsAround } from '../../alerting/places/gazetteer.ts';
import { toApiPlace, toApiTown } from '../../alerting/places/list-places.ts';
import type { DeviceStores } from '../../fleet/devices/presence.ts';
import { getHealthMonitor, type HealthMonitor } from '../../system/health/monitor.ts';
import { toProbeStatus } from '../../system/health/present.ts';
import type { HealthReport } from '../../system/health/report.ts';
import { toResidentAlert, type ResidentAlert } from './public-alert.ts';
import {
  PUBLIC_HISTORY_WINDOW_MS,
  MAX_PUBLIC_ALERTS,
  MAX_PUBLIC_EXERCISES,
  MAX_PUBLIC_PLACES,
  PublicHistoryCache,
} from './public-history.ts';
import { PublicSensors } from './public-sensors.ts';

const REFRESH_AFTER_MS = 3000;
/** Maximum time that a request waits for the refresh it triggered. */
const WAIT_MS = 200;
/** Beyond this age, the cached status is reported as unknown. */
const MAX_AGE_MS = 30_000;

const DETECTION = { yes: 'available', no: 'unavailable', unknown: 'unknown' } as const;

type PublicState = Pick<PublicStatusPage, 'detection' | 'proved_at' | 'stations_online'>;

/** Detection status for the public page. Stale-while-revalidate, so no warning waits for a health check. */
class PublicHealth {
  /** The last report, however old. */
  report: HealthReport | undefined;
  readonly #monitor: HealthMonitor;
  /** Selects the rules to describe; undefined for the real network. */
  readonly #counts: ((rule: Rule) => boolean) | undefined;
  #state: PublicState = { detection: 'unknown', proved_at: null, stations_online: null };
  /** Monotonic time of the last successful refresh. */
  #readMs = -Infinity;
  #isRefreshing = false;

  constructor(monitor: HealthMonitor, mode: PublicPageMode) {
    this.#counts = mode === 'on' ? undefined : ({ id }) => id === DEMO_EARTHQUAKE_RULE;
    this.#monitor = monitor;
  }

  async read(): Promise<PublicState> {
    if (!this.#isRefreshing && performance.now() - this.#readMs >= REFRESH_AFTER_MS)
      await awaitWithTimeout(stretchable(WAIT_MS), this.#refresh());
    return performance.now() - this.#readMs > MAX_AGE_MS
      ? { ...this.#state, detection: 'unknown', stations_online: null }
      : this.#state;
  }

  async #refresh(): Promise<void> {
    this.#isRefreshing = true;
    const report = await this.#monitor.report().catch(() => undefined);
    this.#isRefreshing = false;
    if (report === undefined) return;
    this.report = report;
    this.#state = {
      detection: DETECTION[canDetectEarthquakes(report.rules, this.#counts)],
      proved_at: toProbeStatus(report).proved_at,
      stations_online: countOnlineStations(report.snapshot, this.#counts),
    };
    this.#readMs = performance.now();
  }
}

/** The residents' earthquakes that are active or ended within the last hour, from Redis alone. */
async function readLiveEarthquakes(
  redis: Redis,
  mode: PublicPageMode,
  named: readonly Place[],
): Promise<readonly ResidentAlert[]> {
  const rules = await readRules(redis);
  const ids = [...rules.values()].filter(isEarthquakeRule).map(({ id }) => id);
  return (await Promise.all([...ids, REHEARSAL_RULES_GLOB].map((id) => scanAlertRecords(redis, id))))
    .flat()
    .filter(({ transition }) => isEarthquake(transition, rules.get(transition.rule)))
    .flatMap(
      ({ transition, earlier: [first = transition] }) =>
        toResidentAlert(mode, transition, rules.get(transition.rule), named, first.decided_us / 1000) ?? [],
    );
}

/** Named places are private until the page is switched on. */
export const readPublicNamedPlaces = async (redis: Redis, mode: PublicPageMode): Promise<readonly Place[]> =>
  mode === 'on' ? await readNamedPlaces(redis) : [];

const AROUND_EPICENTRE_M = 150_000;

/** The public page in one mode: the current state from Redis, on top of the last known history. */
export class PublicPageService {
  readonly #stores: DeviceStores;
  readonly mode: PublicPageMode;
  readonly #history: PublicHistoryCache;
  readonly #health: PublicHealth;
  readonly #sensors: PublicSensors;
  #shown: readonly ResidentAlert[] = [];

  /** @param onOutage called once per database outage */
  constructor(stores: DeviceStores, mode: PublicPageMode, onOutage: (error: unknown) => void) {
    this.mode = mode;
    this.#stores = stores;
    this.#history = new PublicHistoryCache(stores, mode, onOutage);
    this.#health = new PublicHealth(getHealthMonitor(stores), mode);
    this.#sensors = new PublicSensors(stores.redis);
  }

  /** Rejects if Redis is down: without it, "no earthquake" would be a guess. */
  async load(): Promise<PublicStatusPage & { readonly areasHoldUntilMs: number }> {
    const [history, named, health] = await Promise.all([
      this.#history.read(),
      readPublicNamedPlaces(this.#stores.redis, this.mode),
      this.#health.read(),
    ]);
    const report = this.mode === 'on' ? this.#health.report : undefined;
    const [live, { online }, sensors] = await Promise.all([
      readLiveEarthquakes(this.#stores.redis, this.mode, named),
      this.#stores.contacts.read(),
      report && this.#sensors.read(report),
    ]);
    // Redis drops an alert an hour after it ends, and a database outage can last longer.
    const remembered = this.#shown.filter(({ id }) => !history.isComplete || live.some((alert) => alert.id === id));
    // Only the history knows a cause that was recorded after the end.
    const falseAlarms = history.alerts.filter(({ end_cause: cause }) => cause === 'false-alarm');
    const stored = new Map(history.alerts.map((alert) => [alert.id, alert]));
    const recent = mergeVersions([...remembered, ...history.alerts, ...live, ...falseAlarms])
      .map(({ official: _official, measured: _measured, ...alert }) => {
        const { official, measured } = stored.get(alert.id) ?? {};
        return { ...alert, ...(official && { official }), ...(measured && { measured }) };
      })
      .filter(({ began_at: beganAt }) => Date.parse(beganAt) >= Date.now() - PUBLIC_HISTORY_WINDOW_MS)
      .sort((a, b) => b.began_at.localeCompare(a.began_at));
    const newest = (status: PublicAlert['status'], limit: number): ResidentAlert[] =>
      recent
        .filter((alert) => alert.status === status)
        .filter(({ state }, index) => index < limit || state === 'active');
    const [alerts, exercises] = [newest('Actual', MAX_PUBLIC_ALERTS), newest('Exercise', MAX_PUBLIC_EXERCISES)];
    this.#shown = [...alerts, ...exercises];
    const storedTowns = history.places.filter((place) => place.named !== true);
    const towns = storedTowns.length > 0 ? storedTowns : placesAround(this.#shown);
    const isNamed = ({ id, name, position }: (typeof towns)[number]): boolean => {
      const [lon, lat] = position.coordinates;
      return named.some((place) => place.name === name || isSameTown(place, { id, name, position: { lat, lon } }));
    };
    return {
      alerts,
      exercises,
      history_complete: history.isComplete,
      sends_email: history.sends_email,
      unwarned: history.unwarned,
      has_track_record: history.has_track_record,
      online: this.mode === 'on' ? online.length : (health.stations_online ?? 0),
      places: [...named.map(toApiPlace), ...towns.filter((town) => !isNamed(town))],
      ...health,
      sensor_areas: sensors?.areas,
      areasHoldUntilMs: sensors?.holdsUntilMs ?? Infinity,
    };
  }
}

/** The newest version of each alert. A cancellation without an origin keeps the location of the version before. */
function mergeVersions(alerts: readonly ResidentAlert[]): ResidentAlert[] {
  const merged = new Map<string, ResidentAlert>();
  for (const alert of alerts) {
    const known = merged.get(alert.id);
    // A restored alert log reuses version numbers, so the stored history can have a higher one.
    if (known !== undefined && known.version > alert.version && (known.updated_at ?? '') >= (alert.updated_at ?? ''))
      continue;
    const { version, state, updated_at, ended_at, end_cause, reason } = alert;
    const isBare = alert.wave === null && alert.shaking === undefined;
    merged.set(
      alert.id,
      known !== undefined && isBare ? { ...known, version, state, updated_at, ended_at, end_cause, reason } : alert,
    );
  }
  return [...merged.values()];
}

/** Countdowns need towns even if the process started during a database outage. */
function placesAround(alerts: readonly PublicAlert[]): PublicStatusPage['places'] {
  const epicentres = alerts.flatMap(({ wave, shaking }) =>
    wave === null ? (shaking?.warned ?? []) : { lon: wave.origin.coordinates[0], lat: wave.origin.coordinates[1] },
  );
  return findTownsAround(epicentres, AROUND_EPICENTRE_M).slice(0, MAX_PUBLIC_PLACES).map(toApiTown);
}
