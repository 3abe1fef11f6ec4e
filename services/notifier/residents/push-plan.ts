/** Which residents need a push about an earthquake, and in which order. */
import type { PushPreferences } from '../../../contracts/residents/push-subscriber.ts';
import { assess, atPoint, type Exposure } from '../../../core/place-warning/assess.ts';
import { decide, isOngoing, type PlaceWarning, type Told } from '../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';

/** One version of an earthquake, as it concerns subscribers. */
export class EarthquakePushes {
  readonly earthquake: Earthquake;
  /** By grid cell, which many subscribers share. */
  readonly #exposures = new Map<number, Exposure>();

  constructor(earthquake: Earthquake) {
    this.earthquake = earthquake;
  }

  decide({ position, min_intensity: minIntensity, drills }: PushPreferences, told: Told, nowMs: number): PlaceWarning {
    const cell = Math.round(position.lat * 100) * 40_000 + Math.round(position.lon * 100);
    let exposure = this.#exposures.get(cell);
    if (exposure === undefined) this.#exposures.set(cell, (exposure = assess(this.earthquake, atPoint(position))));
    return decide(exposure, told, { minIntensity, drills }, nowMs);
  }
}

/** Far longer than any wave travels, so that arrival times only break ties. */
const RANK_STEP_MS = 1e8;

/**
 * The sort key of a push, lowest first. Real earthquakes go before rehearsals, first messages before later ones, and
 * closings last. Then come those who can still be reached before the shaking, then the rest, each by arrival. Without
 * arrival times, the strongest shaking goes first.
 */
export function sendOrderOf(warning: PlaceWarning, nowMs: number): number {
  const { purpose, announce, level = 0 } = warning;
  const arrivalMs = isOngoing(warning) ? warning.deadlineMs : undefined;
  const isReachable = arrivalMs === undefined || arrivalMs > nowMs;
  const stage = announce === 'closing' ? 8 : announce === 'stronger' || announce === 'withdrawal' ? 2 : 0;
  const rank = (purpose === 'actual' ? 0 : 4) + stage + (isReachable ? 0 : 1);
  return rank * RANK_STEP_MS + (arrivalMs === undefined ? -level : arrivalMs - nowMs);
}
