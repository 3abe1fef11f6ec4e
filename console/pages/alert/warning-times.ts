import type { AlertDetails, WarnedPlace } from '../../../contracts/api/alerts.ts';
import { isLateDetection } from '../../../core/alerts/detection-delay.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityAt } from '../../../core/seismology/shaking.ts';
import { pointToPosition } from '../../components/arrivals.ts';

interface FirstWarning {
  /** Seconds from the warning to the S-wave arrival; negative if the wave arrived first. */
  readonly seconds: number;
  /** The intensity class expected at that time, if lower than the current estimate. */
  readonly lowerClass: number | undefined;
}

/**
 * Finds the first alert version that warned a place. A distant place is often warned only after the magnitude has
 * grown. Undefined without an origin.
 */
export function findFirstWarningForPlace(
  { transitions }: Pick<AlertDetails, 'transitions'>,
  place: WarnedPlace,
): FirstWarning | undefined {
  if (place.arrives_at === null) return undefined;
  for (const { evidence, decided_at: decidedAt } of transitions) {
    const intensity = intensityAt(evidence.shaking?.warned ?? [], pointToPosition(place.position));
    if (intensity < MIN_WARNING_INTENSITY) continue;
    const firstClass = intensityClass(intensity);
    return {
      seconds: (Date.parse(place.arrives_at) - Date.parse(decidedAt)) / 1000,
      lowerClass: firstClass < intensityClass(place.intensity) ? firstClass : undefined,
    };
  }
  return undefined;
}

/** Seconds from the trigger that completed a quorum to the alert; undefined unless the alert was raised late. */
export function findDetectionDelayS({
  agreement,
  wave,
  past,
  transitions: [first],
}: Pick<AlertDetails, 'agreement' | 'wave' | 'past' | 'transitions'>): number | undefined {
  const tookS = agreement?.took_s ?? undefined;
  if (tookS === undefined || first === undefined || past === true) return undefined;
  // The readings omit stations outside the user's zones; `took_s` covers them.
  const quorumMs = Math.max(
    Date.parse(wave?.at ?? first.at) + tookS * 1000,
    ...first.evidence.readings.map(({ time_us: timeUs }) => timeUs / 1000),
  );
  const delayMs = Date.parse(first.decided_at) - quorumMs;
  return isLateDetection('quorum', delayMs) ? delayMs / 1000 : undefined;
}

/** Rounds down, so that a warning time is never overstated. */
export const formatWarningTime = (
  seconds: number,
  { alert }: { readonly alert: { readonly secondsShort: (seconds: number) => string } },
): string => (seconds < 1 ? `<${alert.secondsShort(1)}` : alert.secondsShort(Math.floor(seconds)));
