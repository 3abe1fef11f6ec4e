import type { Rule } from '../../../core/detection/rules/rule.ts';
import { distanceM } from '../../../core/geo/position.ts';
import { DAY_US } from '../../../core/time/units.ts';
import type { SensorSite } from '../../../firmware-sim/ground-motion/shaking.ts';
import { hash32, uniformAt } from '../../../firmware-sim/random.ts';
import { createDisturbanceMotion, type LocalDisturbanceKind } from '../../../testbed/seismic/local-motions.ts';
import { recordStation } from '../association/record-station.ts';
import { createSimulatedNetwork, deviceOf } from '../association/simulated-network.ts';
import { SIMULATION_START_US, WARM_UP_S } from './run-disturbed.ts';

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

const ONSET_US = SIMULATION_START_US + WARM_UP_S * 1e6;
/** Time recorded after a disturbance, for the station to come to rest. */
const SETTLE_S = 30;
/** Two disturbances coincide if they are at most this far apart, in space and from one's end to the other's start. */
const [COINCIDENT_M, COINCIDENT_S] = [150_000, 10];

export type SimulatedDays = Awaited<ReturnType<typeof simulateDays>>;
interface SiteDisturbance extends Pick<Rate, 'kind' | 'lengthS'> {
  readonly site: SensorSite;
  readonly atUs: number;
}

/** The messages of `count` different disturbances for each entry of `DISTURBANCE_RATES`. */
export function recordDisturbances(rules: readonly Rule[], count = 36) {
  return DISTURBANCE_RATES.map(({ kind, lengthS }, number) =>
    Array.from({ length: count }, (_, variant) => {
      const seed = hash32(number, variant);
      const motion = createDisturbanceMotion(kind, seed, lengthS);
      return recordStation(rules, seed, WARM_UP_S + lengthS + SETTLE_S, (timeUs) => motion((timeUs - ONSET_US) / 1e6));
    }),
  );
}

/** Simulates consecutive days until `isOver`, which is called after each simulated hour. The counts are totals. */
export async function simulateDays(
  sites: readonly SensorSite[],
  rules: readonly Rule[],
  recordings: ReturnType<typeof recordDisturbances>,
  { progress, isOver }: { progress: (line: string) => void; isOver: (days: number) => Promise<boolean> },
) {
  const network = createSimulatedNetwork(rules, sites);
  const events: SiteDisturbance[] = [];
  const restsAtUs = new Map<SensorSite, number>();
  let [hours, alerts] = [0, 0];
  do {
    for (const { number, seed, ...event } of hours % 24 === 0 ? drawDay(sites, hours / 24) : []) {
      const recording = recordings[number]?.[seed % recordings[number].length] ?? [];
      // Recordings cannot be superimposed, so a disturbance waits until its station is at rest.
      const atUs = Math.max(event.atUs, restsAtUs.get(event.site) ?? 0);
      restsAtUs.set(event.site, atUs + Math.max(event.lengthS * 1e6, (recording.at(-1)?.sentUs ?? 0) - ONSET_US));
      network.schedule(event.site, recording, atUs - ONSET_US);
      events.push({ ...event, atUs });
    }
    hours += 1;
    for (const { nowUs, run } of network.stepsUntil(ONSET_US + hours * 3600e6)) {
      for (const { transition } of run().filter((decision) => decision.transition.kind === 'raised')) {
        alerts += 1;
        const voters = describeVoters(transition.evidence.readings, events, nowUs);
        progress(`False alert after ${((nowUs - ONSET_US) / 3600e6).toFixed(3)} h: ${voters}`);
      }
    }
  } while (!(await isOver(hours / 24)));
  const begun = events.filter(({ atUs }) => atUs < ONSET_US + hours * 3600e6).sort((a, b) => a.atUs - b.atUs);
  const [days, coincidences] = [hours / 24, countCoincidences(begun)];
  return {
    sensors: sites.length,
    days,
    disturbances: begun.length,
    coincidences,
    simulated: coincidences,
    alerts,
    false_alerts_per_day: Number((alerts / days).toPrecision(3)),
    false_alerts_per_day_upper_95: Math.ceil((1000 * poissonUpperBound(alerts)) / days) / 1000,
  };
}

/** Generates a day of random disturbances, sorted by start time. The same sites are exposed on every day. */
function drawDay(sites: readonly SensorSite[], day: number) {
  const events = [];
  for (const [number, { kind, share, perDay, lengthS }] of DISTURBANCE_RATES.entries()) {
    const shuffled = sites.toSorted((a, b) => hash32(number, a.index) - hash32(number, b.index));
    for (const site of shuffled.slice(0, Math.ceil(share * sites.length))) {
      const gap = (count: number): number => -Math.log(1 - uniformAt(number, site.index, day, count)) / perDay;
      for (let count = 1, at = gap(0); at < 1; at += gap(count), count += 1) {
        const atUs = ONSET_US + Math.round((day + at) * DAY_US);
        events.push({ kind, lengthS, site, atUs, number, seed: hash32(number, site.index, day, count, 1) });
      }
    }
  }
  return events.sort((a, b) => a.atUs - b.atUs);
}

function countCoincidences(sorted: readonly SiteDisturbance[]): number {
  let ongoing: SiteDisturbance[] = [];
  return sorted.filter((later) => {
    ongoing = [later, ...ongoing.filter(({ atUs, lengthS }) => atUs + (lengthS + COINCIDENT_S) * 1e6 > later.atUs)];
    return ongoing.some(({ site }) => site !== later.site && apartM(site, later.site) <= COINCIDENT_M);
  }).length;
}

/** Each voter's latest disturbance, and its distance from the first voter. */
function describeVoters(voters: readonly { device: string }[], events: readonly SiteDisturbance[], nowUs: number) {
  return voters
    .flatMap(
      ({ device }) => events.findLast(({ site, atUs }) => atUs <= nowUs && deviceOf(site.index) === device) ?? [],
    )
    .map(({ kind, site }, _, [first]) => `${kind} at ${(apartM(site, first?.site ?? site) / 1000).toFixed(1)} km`)
    .join(', ');
}

/** One-sided 95 % limit of a Poisson mean: the mean at which at most `count` events have a probability of 5 %. */
export function poissonUpperBound(count: number): number {
  for (let mean = count + 1; ; mean *= 1.0001) {
    let [logTerm, probability] = [-mean, 0];
    for (let n = 0; n <= count; n += 1, logTerm += Math.log(mean / n)) probability += Math.exp(logTerm);
    if (probability <= 0.05) return mean;
  }
}

const apartM = (a: SensorSite, b: SensorSite): number => distanceM(a.position, b.position);
