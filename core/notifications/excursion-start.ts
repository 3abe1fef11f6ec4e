/** The start that messages have given for an excursion. Later ones repeat it if the stored readings are out of reach. */
import type { Handovers } from './handover.ts';
import type { ExcursionStart, TrackedAlert } from './tracked-alert.ts';

/** Keeps the earliest start, because results arrive in any order. Returns `alert` itself if it knows as much. */
export function rememberStart(alert: TrackedAlert, start: ExcursionStart): TrackedAlert {
  return earlierOf(start, alert.start) === start ? { ...alert, start } : alert;
}

/** The earliest start that is known of this alert and of those that it has taken over. */
export function findKnownStart(alert: TrackedAlert, handovers: Handovers): ExcursionStart | undefined {
  if (alert.raiseEvidence?.replaces === undefined) return alert.start;
  let known = alert.start;
  for (const { alert: earlier } of handovers.predecessorsOf(alert)) {
    if (metricOf(earlier) !== metricOf(alert)) continue;
    // Without a message, only the raise is known, which a hold time may have delayed.
    known = earlierOf(earlier.start ?? { atMs: earlier.beganMs, isUncertain: true }, known);
  }
  return known;
}

function earlierOf(start: ExcursionStart, known: ExcursionStart | undefined): ExcursionStart {
  if (known === undefined) return start;
  // Stored times differ by fractions of a millisecond.
  const leadMs = Math.floor(known.atMs) - Math.floor(start.atMs);
  return leadMs > 0 || (leadMs === 0 && known.isUncertain && !start.isUncertain) ? start : known;
}

const metricOf = ({ raiseEvidence }: TrackedAlert): string | undefined => raiseEvidence?.readings.at(-1)?.metric;
