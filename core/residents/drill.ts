/** The synthetic earthquake of a public drill, and the transitions of drills and page exercises. */
import type { Evidence } from '../alerts/alert.ts';
import { mergeWarnedZones, zonesReachedBy } from '../alerts/warned-area.ts';
import { coarsenEpicentre } from '../geo/coarsen.ts';
import { pointAtBearing, type Position } from '../geo/position.ts';
import type { ZoneOutline } from '../geo/zone-outline.ts';
import { waveArrivalMs } from '../seismology/arrival.ts';
import { expectedIntensity } from '../seismology/intensity.ts';
import { shakingEndsMs } from '../seismology/shaking-duration.ts';
import { estimateShaking, maxWarnedDistanceM, type ShakingInput } from '../seismology/estimate-shaking.ts';
import { DRILL_COUNTDOWN_S, PUBLIC_DRILL_RULE, REHEARSAL_RULES } from './audience.ts';

/** Every drill has the same subject, so the alert log admits only one at a time. */
const SUBJECT = 'public drill';
export const REHEARSAL_FIELDS = REHEARSAL_RULES.map((rule) => `${rule}|${SUBJECT}`);

/** Far enough into class VI that the outskirts expect it too. */
const TOWN_INTENSITY = 6.3;
const S_WAVE_M_S = 3500;
export const DRILL_WAVE = { fast_m_s: 6000, slow_m_s: S_WAVE_M_S };
const DEPTH_M = 20_000;
const DISTANCE_M = Math.sqrt((DRILL_COUNTDOWN_S * S_WAVE_M_S) ** 2 - DEPTH_M ** 2);

/** The transition that starts a drill. The epicentre is south of the town. */
export function createDrillTransition(town: Position, zones: ReadonlyMap<string, ZoneOutline>, nowMs: number) {
  let magnitude = 5;
  while (expectedIntensity(magnitude, DISTANCE_M) < TOWN_INTENSITY) magnitude += 0.1;
  const source = { position: pointAtBearing(town, 180, DISTANCE_M), magnitude };
  return toDrillTransition(simulateEstimate(source, DEPTH_M, nowMs), town, zones, nowMs);
}

export type Estimate = Pick<Evidence, 'origin' | 'shaking'>;

export function simulateEstimate(source: NonNullable<ShakingInput['source']>, depthM: number, originMs: number) {
  const position = coarsenEpicentre(source.position);
  return {
    origin: { ...position, depth_m: depthM, time_us: originMs * 1000, error_m: 0 },
    shaking: estimateShaking({ source: { ...source, position }, measured: [], sWaveMS: S_WAVE_M_S }, undefined),
  };
}

/** All versions have one severity, because a higher one would raise a cancelled alert again. */
export function toDrillTransition(
  { origin, shaking }: Estimate,
  town: Position,
  zones: ReadonlyMap<string, ZoneOutline>,
  startMs: number,
) {
  const { lat, lon } = origin ?? shaking?.anchor ?? town;
  const evidence: Evidence = {
    rule_version: 1,
    origin,
    shaking: shaking && {
      ...shaking,
      warned_zones: mergeWarnedZones(shaking.warned.map((area) => zonesReachedBy(area, zones))),
    },
    readings: [],
  };
  return {
    rule: PUBLIC_DRILL_RULE,
    rule_kind: 'quorum',
    subject: SUBJECT,
    kind: 'raised' as const,
    severity: 'Extreme' as const,
    status: 'Exercise' as const,
    headline: 'Drill earthquake',
    at_us: startMs * 1000,
    actor: 'detection',
    position: { lat, lon },
    zones: [...zones].flatMap(([id, outline]) => (outline.distanceM(town, 1) === 0 ? [id] : [])),
    evidence,
  };
}

/** When the town has stopped shaking and the last countdown anywhere has run out, in Unix milliseconds. */
export function drillEndsMs({ origin, shaking }: Evidence): number {
  if (origin === undefined || shaking === undefined) return 0;
  const arrivalMs = (awayM: number): number => waveArrivalMs(origin, awayM, shaking.s_wave_m_s);
  const townEndsMs = shakingEndsMs(origin.time_us / 1000, arrivalMs(DISTANCE_M), shaking.magnitude);
  return Math.max(arrivalMs(maxWarnedDistanceM(shaking, origin)), townEndsMs);
}
