/** What a phone at one site announces and sounds. Times are seconds after the sequence's first origin. */
import type { Position } from '../../../core/geo/position.ts';
import { assess, atPoint, type Exposure } from '../../../core/place-warning/assess.ts';
import {
  decide,
  DEFAULT_PREFERENCES,
  isOngoing,
  NOT_TOLD,
  silence,
  TOLD_LEVEL,
  type PlaceWarning,
} from '../../../core/place-warning/decide.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';
import { MIN_WARNING_INTENSITY } from '../../../core/seismology/intensity.ts';
import { ORIGIN_S } from './shock.ts';

/** The phone's warning at each version of one alert. */
export type Course = readonly { readonly atS: number; readonly exposure: Exposure; readonly warning: PlaceWarning }[];

export interface Push {
  readonly atS: number;
  readonly level: number;
}

export const publishedS = ({ publishedMs }: Earthquake): number => publishedMs / 1000 - ORIGIN_S;

export function followAlert(versions: readonly Earthquake[], site: Position): Course {
  let told = NOT_TOLD;
  return versions.map((version) => {
    const exposure = assess(version, atPoint(site));
    const warning = decide(exposure, told, DEFAULT_PREFERENCES, version.publishedMs);
    told = warning.told;
    return { atS: publishedS(version), exposure, warning };
  });
}

export function pushesOf(course: Course): Push[] {
  return course
    .filter(({ warning }) => isOngoing(warning) && warning.announce !== undefined)
    .map(({ atS, warning }) => ({ atS, level: warning.level ?? MIN_WARNING_INTENSITY }));
}

/** When the alarm next sounds if the phone's owner silences it at `silencedS`; Infinity if it never does. */
export function nextAlarmS(course: Course, silencedS: number): number {
  const shown = course.findLast(({ atS }) => atS <= silencedS)?.warning;
  const silencedLevel = shown && shown.told.level > TOLD_LEVEL.nothing ? silence(shown).silencedLevel : undefined;
  const sounding = course.find(({ atS, exposure, warning }) => {
    if (atS < silencedS) return false;
    const told = { ...warning.told, silencedLevel };
    return decide(exposure, told, DEFAULT_PREFERENCES, exposure.earthquake.publishedMs).loudness === 'act';
  });
  return sounding?.atS ?? Infinity;
}
