/** Decides which residents need a push about an earthquake, and in which order. */
import type { Transition } from '../../../contracts/alerts/alert-transition.ts';
import type { PushPreferences } from '../../../contracts/residents/push-subscriber.ts';
import { endCauseOf } from '../../../core/alerts/end-cause.ts';
import type { Position } from '../../../core/geo/position.ts';
import {
  isForResidents,
  isInterruptedDrill,
  isPublicDrill,
  type PublicPageMode,
} from '../../../core/residents/audience.ts';
import type { LocalWarning } from '../../../core/residents/wording.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { shakingEndsMs } from '../../../core/seismology/shaking-duration.ts';
import { shakingAt, type LocalShaking } from '../../../core/seismology/shaking.ts';

/**
 * What a subscriber was last sent is a level that only rises: an intensity class, or one of these. A warning whose
 * request got no response may have arrived, so it is both repeated and cancelled.
 */
export const MAYBE_WARNED = 1;
const CANCELLED = 99;
/** How long a cancellation is worth delivering. */
const CANCELLATION_MS = 10 * 60_000;

export interface DuePush {
  readonly warning: LocalWarning;
  /** The subscriber's level once the push is accepted. */
  readonly level: number;
  /** The subscriber has had a warning with a lower class. */
  readonly isUpdate: boolean;
}

/** One version of an earthquake, as it concerns subscribers. */
export class EarthquakePushes {
  readonly transition: Transition;
  /** By grid cell, which many subscribers share. */
  readonly #shaking = new Map<number, LocalShaking | undefined>();

  constructor(transition: Transition) {
    this.transition = transition;
  }

  isOfInterest(mode: PublicPageMode): boolean {
    const { kind } = this.transition;
    // Only a false alarm takes a warning back. After any other cancellation, the waves may still be on their way.
    if (kind === 'cancelled') return endCauseOf(this.transition) === 'false-alarm';
    return kind !== 'cleared' && isForResidents(mode, this.transition);
  }

  /** @param sent the subscriber's level; 0 if nothing was sent */
  decide(subscriber: PushPreferences, sent: number, nowMs: number): DuePush | undefined {
    const { transition } = this;
    const { kind, status, evidence } = transition;
    const { place } = subscriber;
    const purpose = isPublicDrill(transition) ? 'drill' : status === 'Actual' ? 'actual' : 'exercise';
    if (isInterruptedDrill(transition)) return undefined;
    if (kind === 'cancelled') {
      const endsMs = Math.round(transition.decided_us / 1000) + CANCELLATION_MS;
      if (sent === 0 || sent === CANCELLED || nowMs >= endsMs) return undefined;
      return { warning: { purpose, isCancelled: true, place, endsMs }, level: CANCELLED, isUpdate: false };
    }
    if (purpose === 'drill' && !subscriber.drills) return undefined;
    const local = this.#shakingAt(subscriber.position);
    // The warned intensity never falls, so no push takes back an earlier one.
    if (local === undefined || local.warnedIntensity < subscriber.min_intensity) return undefined;
    const intensity = intensityClass(local.warnedIntensity);
    if (intensity <= sent) return undefined;
    const magnitude = evidence.shaking?.magnitude;
    const originMs = (evidence.origin?.time_us ?? transition.at_us) / 1000;
    const arrivalMs = local.arrivalUs && Math.round(local.arrivalUs / 1000);
    const endsMs = Math.round(shakingEndsMs(originMs, arrivalMs ?? originMs, magnitude));
    if (nowMs >= endsMs) return undefined;
    const warning = { purpose, isCancelled: false, place, intensity, magnitude, arrivalMs, endsMs } as const;
    return { warning, level: intensity, isUpdate: sent >= MIN_WARNING_INTENSITY };
  }

  #shakingAt(position: Position): LocalShaking | undefined {
    const cell = Math.round(position.lat * 100) * 40_000 + Math.round(position.lon * 100);
    if (!this.#shaking.has(cell)) this.#shaking.set(cell, shakingAt(this.transition.evidence, position));
    return this.#shaking.get(cell);
  }
}

/** Far longer than any wave travels, so that arrival times only break ties. */
const RANK_STEP_MS = 1e8;

/**
 * The sort key of a push, lowest first. Real earthquakes go before rehearsals, and first messages before updates. Then
 * come those who can still be reached before the shaking, then the rest, each by arrival. Without arrival times, the
 * strongest shaking goes first.
 */
export function sendOrderOf({ warning: { purpose, arrivalMs }, isUpdate, level }: DuePush, nowMs: number): number {
  const isReachable = arrivalMs === undefined || arrivalMs > nowMs;
  const rank = (purpose === 'actual' ? 0 : 4) + (isUpdate ? 2 : 0) + (isReachable ? 0 : 1);
  return rank * RANK_STEP_MS + (arrivalMs === undefined ? -level : arrivalMs - nowMs);
}
