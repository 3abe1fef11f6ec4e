/** Recordings of one network, added onto each other or onto a scaled copy. Such a copy is too long for its size. */
import type { Layout } from './build-sequence.ts';
import { AFTERSHOCK_GAPS_S, FORESHOCK_GAPS_S, pairs, type SequenceCase } from './sequence-case.ts';

const MEXICO_M5_0 = '2017_12_25';
const MEXICO_M5_1 = '2020_1_29';
const MEXICO_M5_2 = '2018_8_12';
const MEXICO_M7_2 = '2018_2_16';
const MONTE_CRISTO = 'monte_cristo_2020';
const PLEASANT_HILL = 'pleasant_hill_2019';
const RIDGECREST = 'ridgecrest_2019';

const network = (stations: number, afterS: number): Layout => ({ sites: stations, stations, afterS });
const town = (afterS: number): Layout => ({ sites: 9, stations: 6, afterS });

export const RECORDED_CASES: readonly SequenceCase[] = [
  ...pairs('acapulco', 'fore', [MEXICO_M5_0, 0.3], [MEXICO_M5_1], FORESHOCK_GAPS_S, network(8, 45)),
  ...pairs('acapulco', 'after', [MEXICO_M5_1], [MEXICO_M5_0], AFTERSHOCK_GAPS_S, network(8, 40)),
  ...pairs('acapulco', 'during', [MEXICO_M7_2], [MEXICO_M5_0], [40, 58, 90], { ...network(9, 55), keepS: 200 }),
  ...pairs('guerrero', 'twin', [MEXICO_M5_2], [MEXICO_M5_0], [0, 10], network(10, 50)),
  ...pairs('monte', 'after', [MONTE_CRISTO], [MONTE_CRISTO, 0.8], [60, 120], network(8, 55)),
  ...pairs('pleasant', 'fore', [PLEASANT_HILL, 0.15], [PLEASANT_HILL], FORESHOCK_GAPS_S, town(25)),
  ...pairs('pleasant', 'after', [PLEASANT_HILL], [PLEASANT_HILL, 0.6], AFTERSHOCK_GAPS_S, town(25)),
  ...pairs('ridgecrest', 'fore', [RIDGECREST, 0.05], [RIDGECREST], FORESHOCK_GAPS_S, town(35)),
  ...pairs('ridgecrest', 'after', [RIDGECREST], [RIDGECREST, 0.3], AFTERSHOCK_GAPS_S, town(35)),
];
