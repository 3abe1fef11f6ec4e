/** Compares what each site was told with what it went through. It takes finished alerts, and runs no detection. */
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { intensityClass } from '../../../core/seismology/intensity.ts';
import { round, sum } from '../../../testbed/report/statistics.ts';
import type { AlertHistory } from '../detection/match-alerts.ts';
import { roundOrNull } from '../detection/report-values.ts';
import { toEarthquakes } from '../detection/score-told.ts';
import { FRAME_S, type Bout } from './bouts.ts';
import type { Sequence, Site, TimedShock } from './build-sequence.ts';
import { apartKm } from './flat-earth.ts';
import { followAlert, nextAlarmS, publishedS, pushesOf, type Push } from './follow-phone.ts';
import { needlessAreaKm2 } from './needless-area.ts';
import { LEAD_S } from './shock.ts';

export type Timing = 'in_time' | 'late' | 'missed';
export type SequenceScore = ReturnType<typeof scoreSequence>;

const MAX_LATE_S = 15;
/** A bout of this class should sound a silenced phone. */
const STRONG_LEVEL = 5;
/** A push is too high if it is this many classes above what its site records around that time. */
const TOO_HIGH = { fromLevel: 4, classes: 2, beforeS: 10, afterS: 90 };
/** A shock has peaked at a site this long after a slow S wave. */
const PEAK = { speedKmS: 3.3, afterS: 5 };

export function scoreSequence({ shocks, sites }: Omit<Sequence, 'stations'>, histories: readonly AlertHistory[]) {
  const alerts = histories.map(toEarthquakes);
  const scores = sites.map((site) => scoreSite(site, shocks, alerts));
  const lastVersions = alerts.flatMap((versions) => versions.at(-1) ?? []);
  return {
    shocks: shocks.length,
    alerts: alerts.length,
    push: countTimings(scores.flatMap(({ push }) => push)),
    silenced: countTimings(scores.flatMap(({ silenced }) => silenced)),
    too_high: sum(scores.map(({ tooHigh }) => tooHigh)),
    magnitude_excess: roundOrNull(Math.max(...alerts.flat().map((version) => magnitudeExcess(version, shocks))), 1),
    needless_area_km2: needlessAreaKm2(shocks, lastVersions),
  };
}

function scoreSite(site: Site, shocks: readonly TimedShock[], alerts: readonly (readonly Earthquake[])[]) {
  const courses = alerts.map((versions) => followAlert(versions, site));
  const pushes = courses.flatMap(pushesOf).sort((a, b) => a.atS - b.atS);
  // What was said before a shock could be known is no warning of it.
  const knownFromS = ({ atS, shock }: Bout): number => Math.min(atS, shocks[shock]?.seenS ?? atS);
  const pushS = (bout: Bout): number =>
    pushes.find(({ atS, level }) => atS >= knownFromS(bout) && level >= bout.level - 1)?.atS ?? Infinity;
  const alarmS = (bout: Bout): number => Math.min(...courses.map((course) => nextAlarmS(course, knownFromS(bout))));
  const later = site.bouts.filter(({ shock }) => shock > 0);
  return {
    push: later.map((bout) => timingOf(bout, pushS(bout))),
    silenced: later.filter(({ level }) => level >= STRONG_LEVEL).map((bout) => timingOf(bout, alarmS(bout))),
    tooHigh: pushes.filter((push) => isTooHigh(push, site, shocks)).length,
  };
}

function timingOf({ atS }: Bout, toldS: number): Timing {
  if (toldS > atS + MAX_LATE_S) return 'missed';
  return round(atS - toldS, 2) > 0 ? 'in_time' : 'late';
}

function countTimings(timings: readonly Timing[]): Record<Timing, number> {
  const count = (timing: Timing): number => timings.filter((each) => each === timing).length;
  return { in_time: count('in_time'), late: count('late'), missed: count('missed') };
}

/** False if the sequence ends before the shocks so far have peaked at the site. */
function isTooHigh({ atS, level }: Push, site: Site, shocks: readonly TimedShock[]): boolean {
  const endS = site.intensities.length * FRAME_S - LEAD_S;
  const peakS = (shock: TimedShock): number => shock.atS + apartKm(shock, site) / PEAK.speedKmS + PEAK.afterS;
  if (level < TOO_HIGH.fromLevel || shocks.some((shock) => shock.atS <= atS && peakS(shock) >= endS)) return false;
  const frameAfter = (afterS: number): number => (atS + LEAD_S + afterS) / FRAME_S;
  const felt = Math.max(...site.intensities.subarray(frameAfter(-TOO_HIGH.beforeS), frameAfter(TOO_HIGH.afterS)));
  return level >= intensityClass(felt) + TOO_HIGH.classes;
}

/** The published magnitude, less the largest true one so far. */
function magnitudeExcess(version: Earthquake, shocks: readonly TimedShock[]): number {
  const soFar = shocks.filter(({ atS }) => atS <= Math.max(0, publishedS(version)));
  return (version.shaking?.magnitude ?? -Infinity) - Math.max(...soFar.map(({ magnitude }) => magnitude));
}
