/** Follows the envelope of a station's acceleration, to notice shaking that returns without a sharp onset. */

/** Accelerations are in m/s², and times in Unix microseconds. */
export interface Envelope {
  /** End and peak acceleration of the latest report. */
  readonly untilUs: number;
  readonly latest: number;
  /** Rises at once, and decays slowly. */
  readonly level: number;
  /** The highest level of the current spell of shaking. */
  readonly peak: number;
  /** The lowest level since that peak. */
  readonly trough: number;
  readonly troughUs: number;
  /** Time of the trough before the current spell. Absent in the first spell. */
  readonly renewedUs?: number | undefined;
}

/** Bridges the pauses between the wave groups of one earthquake. */
const DECAY_US = 4e6;
/** A spell has died down once the level has fallen by this factor. */
const FALL = 2;
/** The next begins when two reports in a row exceed the trough by this factor. With less, long ruptures have many. */
const RISE = 2.5;
/** After this long without a report, the station has been at rest. */
const AT_REST_US = 30e6;

/** @param latest peak acceleration since the previous report */
export function followEnvelope(before: Envelope | undefined, latest: number, untilUs: number): Envelope {
  if (before === undefined || untilUs - before.untilUs > AT_REST_US) return atPeak(untilUs, latest, latest, undefined);
  const { peak, trough, troughUs, renewedUs } = before;
  const level = Math.max(latest, before.level * Math.exp((before.untilUs - untilUs) / DECAY_US));
  const hasDiedDown = trough * FALL < peak;
  const hasRisen = Math.min(latest, before.latest) > RISE * trough;
  if (hasDiedDown && hasRisen) return atPeak(untilUs, latest, level, troughUs);
  if (!hasDiedDown && level > peak) return atPeak(untilUs, latest, level, renewedUs);
  if (level < trough) return { untilUs, latest, level, peak, trough: level, troughUs: untilUs, renewedUs };
  return { untilUs, latest, level, peak, trough, troughUs, renewedUs };
}

function atPeak(untilUs: number, latest: number, level: number, renewedUs: number | undefined): Envelope {
  return { untilUs, latest, level, peak: level, trough: level, troughUs: untilUs, renewedUs };
}
