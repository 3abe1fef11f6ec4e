import { transitionSchema, type Transition } from '../../../contracts/alerts/alert-transition.ts';
import { accumulateEvidence, mergeWarnedZones, zonesReachedBy } from '../../../core/alerts/warned-area.ts';
import type { Position } from '../../../core/geo/position.ts';
import { ZoneOutline } from '../../../core/geo/zone-outline.ts';
import { createDrillTransition, drillEndsMs } from '../../../core/residents/drill.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import type { Installation } from './installation.ts';

export const START_MS = Date.parse('2026-11-23T11:00:00Z');
const afterUs = (seconds: number): number => (START_MS + seconds * 1000) * 1000;

export const FRIDGE_RULE = thresholdRule({
  id: 'warm',
  headline: 'Too warm',
  scope: { metrics: ['temperature'] },
  severity: 'Moderate',
  status: 'Actual',
  limit: 8,
  clear_limit: 7,
});

export function squareZone(name: string, { lat, lon }: Position, halfDegrees: number) {
  const west = lon - halfDegrees;
  const east = lon + halfDegrees;
  const south = lat - halfDegrees;
  const north = lat + halfDegrees;
  const ring: [number, number][] = [
    [west, south],
    [east, south],
    [east, north],
    [west, north],
    [west, south],
  ];
  return { name, outline: new ZoneOutline({ type: 'MultiPolygon', coordinates: [[ring]] }) };
}

const outlinesOf = (zones: Installation['zones']) => new Map([...zones].map(([id, { outline }]) => [id, outline]));

/** The versions of one alert, as the worker publishes them. Each change inherits from the one before. */
export function publish(zones: Installation['zones'], changes: readonly Partial<Transition>[]): Transition[] {
  const versions: Transition[] = [];
  for (const change of changes) {
    const before = versions.at(-1);
    const next = transitionSchema.parse({
      alert_id: nameBasedUuid(`${change.rule}|${change.subject}`),
      status: 'Actual',
      ...before,
      version: versions.length + 1,
      kind: before ? 'updated' : 'raised',
      actor: 'detection',
      ...change,
    });
    const { shaking } = next.evidence;
    if (shaking) {
      const reached = shaking.warned.map((area) => zonesReachedBy(area, outlinesOf(zones)));
      shaking.warned_zones = mergeWarnedZones(reached);
    }
    versions.push({ ...next, evidence: accumulateEvidence(next, before?.evidence, next.decided_us) });
  }
  return versions;
}

/** An estimate that grows from M5.5 to M7. The device `pier` in the zone `coast` detects it. */
export function growingEarthquake(zones: Installation['zones'], epicentre: Position): Transition[] {
  const origin = { ...epicentre, depth_m: 10_000, time_us: afterUs(0), error_m: 2000 };
  const readings = [{ device: 'pier', metric: 'acc_x', time_us: afterUs(3), value: 1.5 }];
  const estimate = (magnitude: number) => ({
    rule_version: 1,
    origin,
    readings,
    shaking: shakingOfMagnitude(epicentre, magnitude),
  });
  const alert = { rule: 'earthquake', rule_kind: 'quorum', subject: 'event-1', headline: 'Earthquake' };
  const place = { position: epicentre, zones: ['coast'], at_us: afterUs(0) };
  return publish(zones, [
    { ...alert, ...place, decided_us: afterUs(6), severity: 'Moderate', evidence: estimate(5.5) },
    { decided_us: afterUs(14), severity: 'Extreme', evidence: estimate(7) },
    { decided_us: afterUs(120), kind: 'cleared' },
  ]);
}

export function publicDrill(zones: Installation['zones'], town: Position): Transition[] {
  const start = createDrillTransition(town, outlinesOf(zones), START_MS);
  return publish(zones, [
    { ...start, decided_us: start.at_us },
    { kind: 'cleared', decided_us: Math.ceil(drillEndsMs(start.evidence)) * 1000 },
  ]);
}

/** The device `fridge` in the zone `town` gets warmer after 12 minutes, is acknowledged after 15, and recovers after 20. */
export function warmFridge(): Transition[] {
  const at = (minutes: number) => ({ at_us: afterUs(minutes * 60), decided_us: afterUs(minutes * 60) });
  const reading = (minutes: number, value: number, limit: number) => {
    const readings = [{ device: 'fridge', metric: 'temperature', time_us: at(minutes).at_us, value }];
    return { ...at(minutes), evidence: { rule_version: 1, limit, readings } };
  };
  const alert = { rule: 'warm', rule_kind: 'threshold', subject: 'fridge', headline: 'Too warm', position: null };
  return publish(new Map(), [
    { ...alert, zones: ['town'], severity: 'Moderate', ...reading(0, 8.6, 8) },
    { severity: 'Severe', ...reading(12, 12.4, 12) },
    { actor: 'operator:ana', acknowledged_by: 'ana', ...at(15) },
    { kind: 'cleared', ...reading(20, 6.5, 7) },
  ]);
}
