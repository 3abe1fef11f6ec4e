import { DetectionRun, type RunTransition } from '../../../core/detection/engine/detection-run.ts';
import type { NumericReading } from '../../../core/detection/engine/reading-evaluation.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import {
  arrivalMs,
  P_SPEED_KM_S,
  peakAccelerationMs2,
  type SensorSite,
} from '../../../firmware-sim/ground-motion/shaking.ts';
import { ACCELERATION_METRICS } from '../../../firmware-sim/pack.ts';
import type { FieldScenario } from '../../../firmware-sim/scenarios/field/field-scenario.ts';

export const SAMPLE_US = 20_000;
const PACK_US = 500_000;
const FOURTH = 3;

/** What a run needs of a scenario. */
export type Field = Pick<FieldScenario, 'accelerationAt' | 'arrivalUs' | 'ownerAt' | 'sensorAt'>;

interface Sent {
  readonly site: SensorSite;
  /** True time of its last sample. */
  readonly sentUs: number;
  readonly arrivedUs: number;
}

/** All that a scenario makes the rules say, in virtual time. */
export function runFieldScenario(
  scenario: Field,
  sites: readonly SensorSite[],
  rules: readonly Rule[],
  startUs: number,
  durationS: number,
): readonly RunTransition[] {
  const run = new DetectionRun(
    rules,
    sites.map(({ index, position }) => ({
      device: nameOf(index),
      site: `site-${index}`,
      owner: scenario.ownerAt(index),
      position,
      zones: [],
      tags: [],
      status: 'Actual' as const,
    })),
  );
  const sent = sites.flatMap((site) => sendingsOf(site, scenario, sites.length, startUs, durationS));
  return sent
    .sort((a, b) => a.arrivedUs - b.arrivedUs)
    .flatMap(({ site, sentUs, arrivedUs }) =>
      run.receive({ device: nameOf(site.index), arrivedUs, readings: readingsOf(site, sentUs, scenario) }),
    );
}

const nameOf = (index: number): string => `dev-${index}`;

/** Devices take turns within the time of a pack. */
function sendingsOf(site: SensorSite, scenario: Field, sites: number, startUs: number, durationS: number): Sent[] {
  const firstUs = startUs + PACK_US + (Math.round((site.index * PACK_US) / sites) % PACK_US);
  return Array.from(
    { length: Math.floor((durationS * 1e6) / PACK_US) },
    (_, number) => firstUs + number * PACK_US,
  ).flatMap((sentUs) => {
    const arrivedUs = scenario.arrivalUs(site.index, sentUs);
    return arrivedUs === undefined ? [] : [{ site, sentUs, arrivedUs: Math.round(arrivedUs) }];
  });
}

function readingsOf(site: SensorSite, sentUs: number, scenario: Field): readonly NumericReading[] {
  const { clockErrorUs } = scenario.sensorAt(site.index);
  const device = nameOf(site.index);
  const readings: NumericReading[] = [];
  const { sampleUs = SAMPLE_US } = site;
  for (let trueUs = sentUs - PACK_US + sampleUs; trueUs <= sentUs; trueUs += sampleUs) {
    const acceleration = scenario.accelerationAt(site, trueUs);
    for (const [axis, metric] of ACCELERATION_METRICS.entries()) {
      readings.push({ device, metric, timeUs: trueUs + clockErrorUs, value: acceleration[axis] ?? 0 });
    }
  }
  return readings;
}

export interface Reached {
  /** When the P wave is at the fourth device that no other quake has shaken before, Unix microseconds. */
  readonly fourthUs: number;
  /** Peak ground acceleration there. */
  readonly fourthPeakMs2: number;
}

/** Undefined when it does not reach four devices first. */
export function reachOf(quake: Quake, quakes: readonly Quake[], sites: readonly SensorSite[]): Reached | undefined {
  const arrivalAt = (site: SensorSite, one: Quake): number =>
    arrivalMs(hypocentralDistanceKm(site.position, one), one, P_SPEED_KM_S) * 1000;
  const fourth = sites
    .map((site) => ({ site, arrivalUs: arrivalAt(site, quake) }))
    .filter(({ site, arrivalUs }) => quakes.every((other) => other === quake || arrivalAt(site, other) > arrivalUs))
    .sort((a, b) => a.arrivalUs - b.arrivalUs)[FOURTH];
  if (fourth === undefined) return undefined;
  return {
    fourthUs: fourth.arrivalUs,
    fourthPeakMs2: peakAccelerationMs2(fourth.site, quake),
  };
}
