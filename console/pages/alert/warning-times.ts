import type { AlertDetails, WarnedPlace } from '../../../contracts/api/alerts.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { isLateDetection } from '../../../core/alerts/detection-delay.ts';
import { accumulateEvidence } from '../../../core/alerts/warned-area.ts';
import { intensityClass, MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { intensityAt } from '../../../core/seismology/shaking.ts';
import { pointToPosition } from '../../components/arrivals.ts';
import { assessPlace, type EarthquakeAlert } from '../../components/earthquake.ts';

interface FirstWarning {
  /** Seconds from the warning to the S-wave arrival; negative if the wave arrived first. */
  readonly seconds: number;
  /** The first intensity class that was expected, if lower than the warned level. */
  readonly lowerClass: number | undefined;
}

type RecordedAlert = EarthquakeAlert & Pick<AlertDetails, 'transitions'>;

/** Cached, because the page renders every second. */
const replayed = new WeakMap<RecordedAlert['transitions'], Evidence | undefined>();

/** Rebuilds the history of an alert that was raised without one, by a 0.4.0 worker. */
function withHistory(alert: RecordedAlert): EarthquakeAlert {
  const { transitions } = alert;
  if (transitions[0]?.evidence.warning_history !== undefined) return alert;
  const last =
    replayed.get(transitions) ??
    transitions.reduce<Evidence | undefined>(
      (before, { evidence, decided_at: at }) =>
        accumulateEvidence({ evidence, position: null }, before, Date.parse(at) * 1000),
      undefined,
    );
  replayed.set(transitions, last);
  return { ...alert, warning_history: last?.warning_history };
}

/**
 * A distant place is often warned only after the magnitude has grown. Undefined without an origin, and for a place that
 * was not warned before its shaking had ended.
 */
export function findFirstWarningForPlace(alert: RecordedAlert, place: WarnedPlace): FirstWarning | undefined {
  const { leadMs, intensity } = assessPlace(withHistory(alert), place);
  if (leadMs === undefined) return undefined;
  const lowerClass = alert.transitions
    .map(({ evidence }) => intensityClass(intensityAt(evidence.shaking?.warned ?? [], pointToPosition(place.position))))
    .find((level) => level >= MIN_WARNING_INTENSITY && level < intensityClass(intensity));
  return { seconds: leadMs / 1000, lowerClass };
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
