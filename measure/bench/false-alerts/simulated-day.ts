import type { Rule } from '../../../core/detection/rules/rule.ts';
import { distanceM } from '../../../core/geo/position.ts';
import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { hash32, uniformAt } from '../../../firmware-sim/random.ts';
import type { LocalDisturbanceKind } from '../../../firmware-sim/scenarios/field/local-motions.ts';
import {
  countRaisedTransitions,
  createLocalDisturbance,
  runWithDisturbances,
  WARM_UP_S,
  type LocalDisturbanceOptions,
} from './run-disturbed.ts';

interface Rate {
  readonly kind: LocalDisturbanceKind;
  /** Share of the sensors exposed to this disturbance; the count is rounded up. */
  readonly share: number;
  /** Mean events per day at each exposed sensor (Poisson process). */
  readonly perDay: number;
  readonly lengthS: number;
}

/** Assumptions for sensors in homes and shops, not measurements. */
export const DISTURBANCE_RATES: readonly Rate[] = [
  { kind: 'knock', share: 1, perDay: 2, lengthS: 3 },
  { kind: 'tipped', share: 1, perDay: 0.01, lengthS: 3 },
  { kind: 'truck', share: 0.2, perDay: 50, lengthS: 15 },
  { kind: 'train', share: 0.05, perDay: 30, lengthS: 90 },
  { kind: 'pile-driver', share: 0.01, perDay: 12, lengthS: 600 },
  { kind: 'carried-phone', share: 0.02, perDay: 10, lengthS: 120 },
];

const DAY_S = 86_400;
/** Disturbances farther apart than this are taken not to combine into an alert. */
const COMBINE_WITHIN_M = 150_000;
/** An onset stays relevant for this long after its disturbance has ended. */
const LINGER_S = 10;
const OBSERVE_S = 20;
/** Sensors simulated around each of the two sites. */
const NEIGHBOURS = 30;

/** `later` begins while `earlier` disturbs another site. */
interface Coincidence {
  readonly earlier: LocalDisturbanceOptions;
  readonly later: LocalDisturbanceOptions;
  readonly apartM: number;
}

export interface SimulatedDayResult {
  readonly sensors: number;
  readonly disturbances: number;
  readonly coincidences: number;
  readonly simulated: number;
  readonly alerts: number;
  /** Equals `alerts` when all coincidences were simulated, and is extrapolated otherwise. */
  readonly perDay: number;
}

/**
 * Generates a day of disturbances and simulates the periods in which two sites are disturbed at once. If there are more
 * than `budget`, half the budget goes to the closest pairs and half to an even sample of the rest.
 */
export async function simulateDailyFalseAlerts(
  sites: readonly SensorSite[],
  budget: number,
  rules: readonly Rule[],
  checkStop: () => Promise<void>,
): Promise<SimulatedDayResult> {
  const events = drawDay(sites.length);
  const all = findCoincidences(sites, events).sort((a, b) => a.apartM - b.apartM);
  const half = Math.ceil(budget / 2);
  const result = { simulated: 0, alerts: 0, perDay: 0 };
  for (const stratum of all.length <= budget ? [all] : [all.slice(0, half), all.slice(half)]) {
    const weight = all.length <= budget ? 1 : stratum.length / half;
    for (const [index, coincidence] of stratum.entries()) {
      if (Math.floor(index / weight) === Math.floor((index - 1) / weight)) continue;
      await checkStop();
      const alerts = simulate(coincidence, sites, events, rules);
      result.simulated += 1;
      result.alerts += alerts;
      result.perDay += alerts * weight;
    }
  }
  return { sensors: sites.length, disturbances: events.length, coincidences: all.length, ...result };
}

/** Generates a day of random disturbances, sorted by start time. */
function drawDay(sensors: number): readonly LocalDisturbanceOptions[] {
  const events: LocalDisturbanceOptions[] = [];
  for (const [number, { kind, share, perDay, lengthS }] of DISTURBANCE_RATES.entries()) {
    const exposed = Array.from({ length: sensors }, (_, index) => index)
      .sort((a, b) => hash32(number, a) - hash32(number, b))
      .slice(0, Math.ceil(share * sensors));
    for (const index of exposed) {
      const gapS = (count: number): number => (-Math.log(1 - uniformAt(number, index, count)) * DAY_S) / perDay;
      for (let count = 1, atS = gapS(0); atS < DAY_S; atS += gapS(count), count += 1) {
        events.push({ kind, index, atS, lengthS, seed: hash32(number, index, count, 1) });
      }
    }
  }
  return events.sort((a, b) => a.atS - b.atS);
}

/** Pairs each disturbance with the nearest other site that is disturbed when it starts. */
function findCoincidences(sites: readonly SensorSite[], events: readonly LocalDisturbanceOptions[]): Coincidence[] {
  let ongoing: LocalDisturbanceOptions[] = [];
  return events.flatMap((later) => {
    ongoing = ongoing.filter(({ atS, lengthS }) => atS + lengthS + LINGER_S > later.atS);
    const nearest = ongoing
      .filter(({ index }) => index !== later.index)
      .map((earlier) => ({ earlier, later, apartM: apartM(sites[earlier.index], sites[later.index]) }))
      .filter((pair) => pair.apartM <= COMBINE_WITHIN_M)
      .sort((a, b) => a.apartM - b.apartM);
    ongoing.push(later);
    return nearest.slice(0, 1);
  });
}

function simulate(
  { earlier, later }: Coincidence,
  sites: readonly SensorSite[],
  events: readonly LocalDisturbanceOptions[],
  rules: readonly Rule[],
): number {
  const around = ({ index }: LocalDisturbanceOptions): readonly SensorSite[] =>
    sites.toSorted((a, b) => apartM(a, sites[index]) - apartM(b, sites[index])).slice(0, NEIGHBOURS);
  const present = [...new Set([...around(earlier), ...around(later)])];
  // Includes the earlier onset if it is recent enough to be associated with the later one.
  const fromS = (later.atS - earlier.atS < OBSERVE_S ? earlier.atS : later.atS) - WARM_UP_S;
  const toS = later.atS + OBSERVE_S;
  const felt = events.filter(
    ({ index, atS, lengthS }) => atS < toS && atS + lengthS > fromS && present.some((site) => site.index === index),
  );
  const run = {
    sites: present,
    durationS: toS - fromS,
    disturbances: felt.map((event) => createLocalDisturbance({ ...event, atS: event.atS - fromS })),
  };
  return countRaisedTransitions(runWithDisturbances(run, rules));
}

function apartM(a: SensorSite | undefined, b: SensorSite | undefined): number {
  return a === undefined || b === undefined ? Infinity : distanceM(a.position, b.position);
}
