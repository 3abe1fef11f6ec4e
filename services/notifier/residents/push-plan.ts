/** Which residents need a push about an earthquake, and in which order. */
import type { PushPreferences } from '../../../contracts/residents/push-subscriber.ts';
import type { Position } from '../../../core/geo/position.ts';
import { assess, atPoint, type Exposure } from '../../../core/place-warning/assess.ts';
import type { LocalEarthquake } from '../../../core/place-warning/briefing.ts';
import {
  decide,
  isOngoing,
  type PlaceWarning,
  type Preferences,
  type Told,
} from '../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';

interface Decision extends Preferences {
  readonly nowMs: number;
  readonly told: Told;
  readonly warning: LocalEarthquake;
}

const cellOf = ({ lat, lon }: Position): number => Math.round(lat * 100) * 40_000 + Math.round(lon * 100);

/** One version of an earthquake, as it concerns subscribers. */
export class EarthquakePushes {
  readonly earthquake: Earthquake;
  /** By grid cell, which many subscribers share. */
  readonly #exposures: Map<number, Exposure>;
  /** The last decision in each cell. Most neighbours have the same settings, and were told the same. */
  readonly #decisions = new Map<Exposure, Decision>();

  /** @param before the previous version, whose exposures are kept if this one cannot warn anybody anew */
  constructor(earthquake: Earthquake, before: EarthquakePushes | undefined) {
    this.earthquake = earthquake;
    const isSame = before !== undefined && reachOf(before.earthquake) === reachOf(earthquake);
    this.#exposures = isSame ? before.#exposures : new Map<number, Exposure>();
  }

  /** The push that is due, if any. It always follows this version. */
  findDue(subscriber: PushPreferences, told: Told, nowMs: number): LocalEarthquake | undefined {
    const cached = this.#exposures.get(cellOf(subscriber.position));
    if (cached !== undefined && this.#decide(cached, subscriber, told, nowMs).announce === undefined) return undefined;
    const warning = this.warningFor(subscriber, told, nowMs);
    return warning.announce === undefined ? undefined : warning;
  }

  /** By this version, whether or not a push is due. */
  warningFor(subscriber: PushPreferences, told: Told, nowMs: number): LocalEarthquake {
    const cell = cellOf(subscriber.position);
    let exposure = this.#exposures.get(cell);
    if (exposure?.earthquake !== this.earthquake) {
      exposure = assess(this.earthquake, atPoint(subscriber.position));
      this.#exposures.set(cell, exposure);
    }
    return this.#decide(exposure, subscriber, told, nowMs);
  }

  #decide(exposure: Exposure, subscriber: PushPreferences, told: Told, nowMs: number): LocalEarthquake {
    const { min_intensity: minIntensity, drills } = subscriber;
    const last = this.#decisions.get(exposure);
    const isSameMoment = last?.nowMs === nowMs && last.told.level === told.level && last.told.end === told.end;
    if (isSameMoment && last.minIntensity === minIntensity && last.drills === drills) return last.warning;
    const warning = Object.assign(decide(exposure, told, { minIntensity, drills }, nowMs), { exposure });
    this.#decisions.set(exposure, { nowMs, told, minIntensity, drills, warning });
    return warning;
  }
}

/** What decides who is warned, of which class, and whether a warning that has run its course starts again. */
function reachOf({ purpose, end, origin, shaking, warning_history: history }: Earthquake): string {
  const highest = Math.max(shaking?.magnitude ?? 0, ...(history?.origins ?? []).map(({ magnitude = 0 }) => magnitude));
  return JSON.stringify([purpose, end, origin === undefined, highest, shaking?.warned, history?.reached]);
}

/** Far longer than any wave travels, so that arrival times only break ties. */
const RANK_STEP_MS = 1e8;

/**
 * The sort key of a push, lowest first. Real earthquakes go before rehearsals, first messages before later ones, and
 * news and closings last. Then come those who can still be reached before the shaking, then the rest, each by arrival. Without
 * arrival times, the strongest shaking goes first.
 */
export function sendOrderOf(warning: PlaceWarning, nowMs: number): number {
  const { purpose, announce, level = 0 } = warning;
  const arrivalMs = isOngoing(warning) ? warning.deadlineMs : undefined;
  const isReachable = arrivalMs === undefined || arrivalMs > nowMs;
  const loudStage = announce === 'stronger' || announce === 'withdrawal' ? 2 : 0;
  const stage = announce === 'closing' || warning.isNews ? 8 : loudStage;
  const rank = (purpose === 'actual' ? 0 : 4) + stage + (isReachable ? 0 : 1);
  return rank * RANK_STEP_MS + (arrivalMs === undefined ? -level : arrivalMs - nowMs);
}
