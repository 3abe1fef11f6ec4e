import { DetectionReplay, type ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import type { NumericReading } from '../../../core/detection/state/reading-evaluation.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import {
  waveArrivalMs,
  P_SPEED_KM_S,
  peakAccelerationMs2,
  type SensorSite,
} from '../../../firmware-sim/ground-motion/shaking.ts';
import { ACCELERATION_METRICS } from '../../../firmware-sim/pack.ts';
import type { RealisticNetworkScenario } from '../../../firmware-sim/scenarios/field/field-scenario.ts';

export const SAMPLE_INTERVAL_US = 20_000;
const PACK_US = 500_000;
const FOURTH = 3;

export type SensorNetworkModel = Pick<
  RealisticNetworkScenario,
  'accelerationAt' | 'arrivalUs' | 'ownerAt' | 'sensorAt'
>;

interface SentPack {
  readonly site: SensorSite;
  /** True time of the pack's last sample. */
  readonly sentUs: number;
  readonly arrivedUs: number;
}

export function runDetectionOnScenario(
  scenario: SensorNetworkModel,
  sites: readonly SensorSite[],
  rules: readonly Rule[],
  startUs: number,
  durationS: number,
): readonly ReplayTransition[] {
  const run = new DetectionReplay(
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
  const sent = sites.flatMap((site) => packsOf(site, scenario, sites.length, startUs, durationS));
  return sent
    .sort((a, b) => a.arrivedUs - b.arrivedUs)
    .flatMap(({ site, sentUs, arrivedUs }) =>
      run.receive({ device: nameOf(site.index), arrivedUs, readings: readingsOf(site, sentUs, scenario) }),
    );
}

const nameOf = (index: number): string => `dev-${index}`;

/** One device's packs; devices are staggered over the pack interval. */
function packsOf(
  site: SensorSite,
  scenario: SensorNetworkModel,
  sites: number,
  startUs: number,
  durationS: number,
): SentPack[] {
  const firstUs = startUs + PACK_US + (Math.round((site.index * PACK_US) / sites) % PACK_US);
  return Array.from(
    { length: Math.floor((durationS * 1e6) / PACK_US) },
    (_, number) => firstUs + number * PACK_US,
  ).flatMap((sentUs) => {
    const arrivedUs = scenario.arrivalUs(site.index, sentUs);
    return arrivedUs === undefined ? [] : [{ site, sentUs, arrivedUs: Math.round(arrivedUs) }];
  });
}

function readingsOf(site: SensorSite, sentUs: number, scenario: SensorNetworkModel): readonly NumericReading[] {
  const { clockErrorUs } = scenario.sensorAt(site.index);
  const device = nameOf(site.index);
  const readings: NumericReading[] = [];
  const { sampleUs = SAMPLE_INTERVAL_US } = site;
  for (let trueUs = sentUs - PACK_US + sampleUs; trueUs <= sentUs; trueUs += sampleUs) {
    const acceleration = scenario.accelerationAt(site, trueUs);
    for (const [axis, metric] of ACCELERATION_METRICS.entries()) {
      readings.push({ device, metric, timeUs: trueUs + clockErrorUs, value: acceleration[axis] ?? 0 });
    }
  }
  return readings;
}

export interface FourthStationArrival {
  /** P arrival (Unix microseconds) at the fourth station that this quake reaches before any other quake. */
  readonly fourthUs: number;
  /** Peak ground acceleration at that station. */
  readonly fourthPeakMs2: number;
}

/** Undefined if fewer than four stations see this quake first. */
export function fourthStationArrival(
  quake: Quake,
  quakes: readonly Quake[],
  sites: readonly SensorSite[],
): FourthStationArrival | undefined {
  const arrivalAt = (site: SensorSite, one: Quake): number =>
    waveArrivalMs(hypocentralDistanceKm(site.position, one), one, P_SPEED_KM_S) * 1000;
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
