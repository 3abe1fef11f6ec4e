/** The types are declared here, because those of `core/` depend on Zod, and the package has no dependencies. */
import { assess, atPoint } from '../../../core/place-warning/assess.ts';
import { decide, DEFAULT_PREFERENCES, NOT_TOLD } from '../../../core/place-warning/decide.ts';
import { earthquakeOfTransition, type EarthquakeTransition } from '../../../core/place-warning/earthquake.ts';
import type { Transition } from './messages.ts';
import { checkPosition, type Position } from './shaking.ts';

/** What the user has had of one alert. It affects only `announce` and `loudness`. */
export interface Told {
  readonly level: number;
  /** Set it to the warning's `level` when the user silences the alarm. */
  readonly silencedLevel?: number | undefined;
  readonly end?: 'closed' | 'withdrawn' | undefined;
}

export interface PlaceWarningOptions {
  /** `client.now()`. */
  readonly nowMs: number;
  /** Default: 3. */
  readonly minIntensity?: number | undefined;
  /** Whether public drills and exercises warn. Default: true. */
  readonly drills?: boolean | undefined;
  /** From the previous result for this alert. */
  readonly told?: Told | undefined;
}

/** The README describes the fields. Times are Unix milliseconds. */
export interface PlaceWarning {
  readonly purpose: 'actual' | 'drill' | 'exercise' | 'test';
  readonly phase: 'none' | 'unlocated' | 'coming' | 'now' | 'shaking' | 'over' | 'withdrawn';
  readonly level: number | undefined;
  readonly estimatedLevel: number | undefined;
  readonly magnitude: number | undefined;
  readonly seconds: number | undefined;
  readonly isLate: boolean;
  readonly isNews: boolean;
  readonly endsMs: number;
  readonly loudness: 'silent' | 'aware' | 'act';
  readonly announce: 'first' | 'renewed' | 'stronger' | 'closing' | 'withdrawal' | undefined;
  readonly told: Told;
}

/**
 * What to show and sound at a position, from an alert's latest transition. Undefined unless it is an earthquake.
 *
 * @throws RangeError if the position is not a latitude and longitude in degrees, or a number is invalid
 */
export function placeWarning(
  alert: Transition,
  position: Position,
  options: PlaceWarningOptions,
): PlaceWarning | undefined {
  const { nowMs, minIntensity = DEFAULT_PREFERENCES.minIntensity, drills = true, told = NOT_TOLD } = options;
  checkPosition(position);
  if (![nowMs, minIntensity].every(Number.isFinite)) throw new RangeError('nowMs and minIntensity must be numbers');
  if ((alert.evidence.shaking ?? alert.evidence.warning_history) === undefined) return undefined;
  const exposure = assess(earthquakeOfTransition(alert as EarthquakeTransition), atPoint(position));
  return decide(exposure, told, { minIntensity, drills }, nowMs);
}
