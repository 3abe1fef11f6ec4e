import type { Disturbance } from '../../../firmware-sim/scenarios/field/disturbance.ts';
import type { LocalDisturbanceKind } from '../../../testbed/seismic/local-motions.ts';
import { createThunderstorm } from '../../../firmware-sim/scenarios/field/thunderstorm.ts';
import { SAMPLE_INTERVAL_US } from '../detection/run-field-scenario.ts';
import { createSitesWithPair, SENSOR_LAYOUTS, type SensorLayout } from './networks.ts';
import { createLocalDisturbance, SIMULATION_START_US, WARM_UP_S, type DisturbanceScenario } from './run-disturbed.ts';

export interface FalseAlertCase extends DisturbanceScenario {
  readonly name: string;
}

/** Distances between the two disturbed sites: next door, in the same town, and far apart. */
const APART_KM = [0.3, 5, 60];
const SUSTAINED: readonly LocalDisturbanceKind[] = ['train', 'pile-driver', 'carried-phone'];
const SUSTAINED_S = 40;
const BRIEF_S = 15;
const STRIKES = 4;

export function listFalseAlertCases(): readonly FalseAlertCase[] {
  return SENSOR_LAYOUTS.flatMap((network, number) => [
    ...APART_KM.flatMap((apartKm, step) => twoSiteCases(network, apartKm, 100 * number + 10 * step)),
    ...faultCases(network, 1000 + 10 * number),
  ]);
}

function twoSiteCases(network: SensorLayout, apartKm: number, seed: number): readonly FalseAlertCase[] {
  const sites = createSitesWithPair(network, apartKm);
  const create = (what: string, lengthS: number, disturbances: readonly Disturbance[]): FalseAlertCase => ({
    name: `${what} at two sites ${apartKm} km apart, ${network} network`,
    sites,
    durationS: WARM_UP_S + lengthS + 5,
    disturbances,
  });
  const atBoth = (kind: LocalDisturbanceKind, lengthS: number): FalseAlertCase =>
    create(
      kind,
      lengthS,
      [0, 1].map((index) => createLocalDisturbance({ kind, index, atS: WARM_UP_S, lengthS, seed: seed + index })),
    );
  const storm = createThunderstorm({
    seed,
    startUs: SIMULATION_START_US + WARM_UP_S * 1e6,
    durationS: BRIEF_S,
    strikes: STRIKES,
    sites: sites.slice(0, 2),
    sampleUs: SAMPLE_INTERVAL_US,
  });
  return [
    atBoth('knock', BRIEF_S),
    create('thunder', SUSTAINED_S, [storm]),
    ...SUSTAINED.map((kind) => atBoth(kind, SUSTAINED_S)),
  ];
}

function faultCases(network: SensorLayout, seed: number): readonly FalseAlertCase[] {
  const base = { sites: createSitesWithPair(network, 5), durationS: WARM_UP_S + 2 * BRIEF_S };
  const at = (kind: LocalDisturbanceKind, index: number): Disturbance =>
    createLocalDisturbance({ kind, index, atS: WARM_UP_S, lengthS: 2 * BRIEF_S, seed: seed + index });
  const runs: Readonly<Record<string, Pick<DisturbanceScenario, 'disturbances' | 'gal'>>> = {
    'one sensor tipped over': { disturbances: [at('tipped', 0)] },
    'two sensors tipped over': { disturbances: [at('tipped', 0), at('tipped', 1)] },
    'one sensor starts sending gal': { disturbances: [], gal: { index: 0, fromS: WARM_UP_S } },
    'one sensor sends gal, a train passes the next': { disturbances: [at('train', 1)], gal: { index: 0, fromS: 0 } },
    'one sensor sends gal, trucks pass it and the next': {
      disturbances: [at('truck', 0), at('truck', 1)],
      gal: { index: 0, fromS: 0 },
    },
  };
  return Object.entries(runs).map(([what, run]) => ({ name: `${what}, ${network} network`, ...base, ...run }));
}
