import type { Layout } from './build-sequence.ts';
import type { OffsetKm } from './flat-earth.ts';
import { AFTERSHOCK_GAPS_S, FORESHOCK_GAPS_S, pairs, partAt, type SequenceCase } from './sequence-case.ts';
import type { SimulatedShock } from './simulate-shock.ts';

const TOWN_SITES: readonly OffsetKm[] = [
  [0, 0],
  [4, 3],
  [-5, 2],
  [2, -5],
  [-3, -4],
  [6, -2],
  [20, 15],
  [-35, 20],
  [10, -60],
];
const REGION_SITES: readonly OffsetKm[] = [
  [0, 0],
  [22, 5],
  [-18, 12],
  [6, -24],
  [-20, -18],
  [10, 28],
  [45, -12],
  [48, 25],
  [75, 5],
  [-48, -2],
  [30, -50],
  [100, 30],
];

const IN_TOWN: Layout = { sites: TOWN_SITES.length, stations: 6, isOrdered: true, afterS: 45 };
const IN_REGION: Layout = { sites: REGION_SITES.length, stations: 10, isOrdered: true, afterS: 50 };

const TOWN = {
  foreshock: { seed: 1, sites: TOWN_SITES, magnitude: 4.8, at: [-25, -15] },
  mainshock: { seed: 2, sites: TOWN_SITES, magnitude: 6.5, at: [-27, -18] },
  aftershock: { seed: 3, sites: TOWN_SITES, magnitude: 5.8, at: [-20, -24] },
  distant: { seed: 4, sites: TOWN_SITES, magnitude: 6.4, at: [150, 100] },
  largeLocal: { seed: 5, sites: TOWN_SITES, magnitude: 7.1, at: [-24, 10] },
  local: { seed: 6, sites: TOWN_SITES, magnitude: 5.5, at: [-15, 12] },
  nearer: { seed: 13, sites: TOWN_SITES, magnitude: 6.4, at: [85, 70] },
  largeDistant: { seed: 14, sites: TOWN_SITES, magnitude: 7.4, at: [160, -120], depthKm: 20 },
} satisfies Record<string, SimulatedShock>;

const REGION = {
  foreshock: { seed: 7, sites: REGION_SITES, magnitude: 4.8, at: [-8, -8] },
  mainshock: { seed: 8, sites: REGION_SITES, magnitude: 6.8, at: [-10, -6] },
  local: { seed: 9, sites: REGION_SITES, magnitude: 5.8, at: [8, 10] },
  distant: { seed: 10, sites: REGION_SITES, magnitude: 6.8, at: [60, 190] },
  east: { seed: 11, sites: REGION_SITES, magnitude: 5.5, at: [85, 15] },
  west: { seed: 12, sites: REGION_SITES, magnitude: 5.5, at: [-55, -15] },
  largeDistant: { seed: 15, sites: REGION_SITES, magnitude: 7.2, at: [-20, 150], depthKm: 15 },
} satisfies Record<string, SimulatedShock>;

export const SIMULATED_CASES: readonly SequenceCase[] = [
  ...pairs('town', 'fore', [TOWN.foreshock], [TOWN.mainshock], FORESHOCK_GAPS_S, IN_TOWN),
  ...pairs('town', 'after', [TOWN.mainshock], [TOWN.aftershock], AFTERSHOCK_GAPS_S, IN_TOWN),
  ...pairs('town M5.5', 'during', [TOWN.distant], [TOWN.local], [32, 45, 65], IN_TOWN),
  ...pairs('town M7.1', 'during', [TOWN.distant], [TOWN.largeLocal], [45], IN_TOWN),
  ...pairs('town M7.1 in M6.4', 'during', [TOWN.nearer], [TOWN.largeLocal], [20, 27, 40], IN_TOWN),
  ...pairs('town M5.5 in M7.4', 'during', [TOWN.largeDistant], [TOWN.local], [42, 55, 75, 100], IN_TOWN),
  {
    name: 'town three shocks',
    kind: 'during',
    parts: [partAt(0, TOWN.distant), partAt(43, TOWN.largeLocal), partAt(150, TOWN.aftershock)],
    layout: IN_TOWN,
  },
  {
    name: 'town three shocks, nearer',
    kind: 'during',
    parts: [partAt(0, TOWN.nearer), partAt(26, TOWN.largeLocal), partAt(133, TOWN.aftershock)],
    layout: IN_TOWN,
  },
  ...pairs('region in M7.2', 'during', [REGION.largeDistant], [REGION.local], [32, 45, 65], IN_REGION),
  ...pairs('region', 'fore', [REGION.foreshock], [REGION.mainshock], FORESHOCK_GAPS_S, IN_REGION),
  ...pairs('region', 'after', [REGION.mainshock], [REGION.local], AFTERSHOCK_GAPS_S, IN_REGION),
  ...pairs('region', 'during', [REGION.distant], [REGION.local], [35, 52, 75], IN_REGION),
  ...pairs('region', 'twin', [REGION.east], [REGION.west], [0, 8], IN_REGION),
];
