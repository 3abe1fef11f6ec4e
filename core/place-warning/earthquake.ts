import type { CapStatus } from '../alerts/alert.ts';
import { endCauseOf, type AlertEndCause, type EndingTransition } from '../alerts/end-cause.ts';
import type { Position } from '../geo/position.ts';
import { isPublicDrill } from '../residents/audience.ts';
import type { ShakingEvidence } from '../seismology/shaking.ts';

/** `exercise` is a simulated earthquake, such as the demo's; `test` checks one phone or channel. */
export type WarningPurpose = 'actual' | 'drill' | 'exercise' | 'test';

/** A catalogue's magnitude, which is only ever given with its own name for the place. */
export interface OfficialListing {
  readonly magnitude: number;
  readonly region: string;
}

/** The latest version of an earthquake's alert, whatever it came from. Times are Unix milliseconds. */
export interface Earthquake extends ShakingEvidence {
  readonly id: string;
  readonly purpose: WarningPurpose;
  /** The epicentre, or the first station while there is none. */
  readonly position: Position | null;
  /** The origin time, or the first onset while there is none. */
  readonly beganMs: number;
  /** When this version was published. */
  readonly publishedMs: number;
  /** Stands in for the time of each place's warning if the alert has no `warning_history`. */
  readonly raisedMs?: number | undefined;
  /** Used if the alert has no `shaking`. */
  readonly sWaveMS?: number | undefined;
  /** Undefined while the alert is active. A drill that a real earthquake ended is `unwatched`. */
  readonly end?: AlertEndCause | undefined;
}

export interface EarthquakeTransition extends EndingTransition {
  readonly alert_id: string;
  readonly rule: string;
  readonly status: CapStatus;
  readonly at_us: number;
  readonly decided_us: number;
  readonly position: Position | null;
  readonly evidence: ShakingEvidence & EndingTransition['evidence'];
}

const PURPOSES = { Actual: 'actual', Exercise: 'exercise', Test: 'test' } as const;

export const purposeOf = (alert: Pick<EarthquakeTransition, 'rule' | 'status'>): WarningPurpose =>
  isPublicDrill(alert) ? 'drill' : PURPOSES[alert.status];

export function earthquakeOfTransition(transition: EarthquakeTransition): Earthquake {
  const { origin, shaking, warning_history } = transition.evidence;
  // The cancellation of an alert that a crashed worker left behind has no origin, and the time of the cancellation.
  const lastOrigin = origin ?? warning_history?.origins.at(-1);
  const beganUs = lastOrigin?.time_us ?? Math.min(transition.at_us, warning_history?.reached[0]?.at_us ?? Infinity);
  return {
    id: transition.alert_id,
    purpose: purposeOf(transition),
    position: transition.position,
    beganMs: beganUs / 1000,
    publishedMs: transition.decided_us / 1000,
    origin: lastOrigin,
    shaking,
    warning_history,
    end: endCauseOf(transition) ?? undefined,
  };
}
