import type { Evidence } from '../../core/alerts/alert.ts';
import { accumulateEvidence } from '../../core/alerts/warned-area.ts';
import { pointAtBearing } from '../../core/geo/position.ts';
import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { PUBLIC_DRILL_RULE } from '../../core/residents/audience.ts';
import { shakingOfMagnitude } from '../../testbed/alerts/shaking.ts';

export const HOME = { name: 'Acapulco', lat: 16.85, lon: -99.9 };
export const ORIGIN_MS = 1_800_000_000_000;
export const DRILL = { rule: PUBLIC_DRILL_RULE, status: 'Exercise' } as const;
export const FALSE_ALARM = { kind: 'cancelled', actor: 'operator:ana' } as const;
/** Unix milliseconds of a time after the origin. */
export const at = (seconds: number): number => ORIGIN_MS + seconds * 1000;

/** An estimate east of `HOME`, at the surface. The S wave takes one second for 3.7 km. */
export function estimateOf(magnitude: number, km: number, originS = 0): Evidence {
  const centre = pointAtBearing(HOME, 90, km * 1000);
  const origin = { ...centre, depth_m: 0, time_us: at(originS) * 1000, error_m: 5000 };
  return { rule_version: 1, readings: [], origin, shaking: shakingOfMagnitude(centre, magnitude) };
}

/** The next version of an alert, as the alert log publishes it. */
export function publish(
  before: Transition | undefined,
  seconds: number,
  given: Evidence | undefined,
  changes: Partial<Transition> = {},
): Transition {
  const evidence = given ?? before?.evidence ?? { rule_version: 1, readings: [] };
  const { origin } = evidence;
  const next: Transition = {
    ...(before ?? { alert_id: 'a', rule: 'earthquake', rule_kind: 'quorum', subject: 's', status: 'Actual' }),
    ...(before ?? { severity: 'Severe', headline: 'Earthquake', actor: 'detection', zones: [] }),
    kind: before === undefined ? 'raised' : 'updated',
    version: (before?.version ?? 0) + 1,
    at_us: origin?.time_us ?? ORIGIN_MS * 1000,
    decided_us: at(seconds) * 1000,
    position: origin === undefined ? null : { lat: origin.lat, lon: origin.lon },
    evidence,
    ...changes,
  };
  return { ...next, evidence: accumulateEvidence(next, before?.evidence, next.decided_us) };
}
