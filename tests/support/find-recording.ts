/** The recordings that journeys replay: the real ones, or else simulated earthquakes in the same format. */
import { existsSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { pointAtBearing, type Position } from '../../core/geo/position.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { QuakeSource } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../firmware-sim/ground-motion/shaking.ts';
import type { RecordedSecond } from '../../firmware-sim/replay/recording.ts';
import { sumVectors } from '../../firmware-sim/scenarios/field/disturbance.ts';
import { RECORDINGS } from './recorded-packs.ts';
import { requireVariable } from './require-variable.ts';

interface Network {
  readonly stations: Readonly<Record<string, Position>>;
  readonly sampleUs: number;
  readonly samplesPerRecord: number;
}

interface Simulation {
  readonly network: Network;
  readonly origin: string;
  readonly source: QuakeSource;
  /** Start and end, in seconds after the origin. */
  readonly spanS: readonly [from: number, to: number];
}

/** Towns with an OpenEEW station, under its id. */
const MEXICAN_COAST: Network = {
  stations: {
    '001': { lat: 15.668, lon: -96.491 }, // Puerto Ángel
    '006': { lat: 16.686, lon: -98.404 }, // Ometepec
    '008': { lat: 16.606, lon: -98.975 }, // Copala
    '009': { lat: 16.723, lon: -99.124 }, // Cruz Grande
    '011': { lat: 16.853, lon: -99.905 }, // Acapulco
    '014': { lat: 16.882, lon: -99.875 }, // Acapulco Norte
    '015': { lat: 17.008, lon: -100.087 }, // Coyuca
    '017': { lat: 17.222, lon: -100.632 }, // Tecpan
    '020': { lat: 17.538, lon: -101.27 }, // Petatlán
  },
  sampleUs: 32_000,
  samplesPerRecord: 32,
};

const PLEASANT_HILL = { lat: 37.938, lon: -122.057 };
const AROUND_PLEASANT_HILL: Network = {
  stations: Object.fromEntries(
    [2, 4, 5, 7, 9, 11].map((km, index) => [`XX.S${index}`, pointAtBearing(PLEASANT_HILL, 137 * index, km * 1000)]),
  ),
  sampleUs: 10_000,
  samplesPerRecord: 100,
};

/** Origin, epicentre and magnitude are those of the real earthquake. */
const SIMULATIONS = {
  'openeew/2017_12_25': {
    network: MEXICAN_COAST,
    origin: '2017-12-25T20:23:11Z',
    source: { lat: 16.986, lon: -99.845, depthKm: 10, magnitude: 5 },
    spanS: [-20, 30],
  },
  'openeew/2018_2_16': {
    network: MEXICAN_COAST,
    origin: '2018-02-16T23:39:39Z',
    source: { lat: 16.218, lon: -98.013, depthKm: 20, magnitude: 7.2 },
    spanS: [-60, 120],
  },
  // As long as the real one, because its tests skip a number of seconds.
  'openeew/2020_1_29': {
    network: MEXICAN_COAST,
    origin: '2020-01-29T23:17:48Z',
    source: { lat: 16.787, lon: -100.14, depthKm: 10, magnitude: 5.1 },
    spanS: [-168, 132],
  },
  'california/pleasant_hill_2019': {
    network: AROUND_PLEASANT_HILL,
    origin: '2019-10-15T05:33:42.810Z',
    source: { ...PLEASANT_HILL, depthKm: 14, magnitude: 4.5 },
    spanS: [-30, 10],
  },
} as const satisfies Readonly<Record<string, Simulation>>;

const SEED = 1;
const NOISE_MS2 = 0.0005;
const TRANSIT_S = 0.1;

/** Returns the recording's path. Its folder also has `devices.json` and `events.json`. */
export function findRecording(name: keyof typeof SIMULATIONS): string {
  const real = join(RECORDINGS, `${name}.jsonl.gz`);
  if (existsSync(real)) return real;
  const folder = join(requireVariable('TELLTALE_TEST_DATA'), 'recordings', name);
  if (!existsSync(folder)) writeSimulation(folder, SIMULATIONS[name]);
  return join(folder, basename(real));
}

/** The folder appears by a rename, so another test process sees all of it or nothing. */
function writeSimulation(folder: string, simulation: Simulation): void {
  const { network, origin, source } = simulation;
  const recording = basename(folder);
  const devices = Object.entries(network.stations).map(([id, position]) => ({ device_id: id, ...toColumns(position) }));
  const event = { recording, origin, ...toColumns(source), depth_km: source.depthKm, magnitude: source.magnitude };
  const lines = Array.from(simulateRecords(simulation), (record) => `${JSON.stringify(record)}\n`);
  mkdirSync(dirname(folder), { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  writeFileSync(join(draft, 'devices.json'), JSON.stringify(devices));
  writeFileSync(join(draft, 'events.json'), JSON.stringify([event]));
  writeFileSync(join(draft, `${recording}.jsonl.gz`), gzipSync(lines.join(''), { level: 1 }));
  try {
    renameSync(draft, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
  }
}

const toColumns = ({ lat, lon }: Position) => ({ latitude: lat, longitude: lon });

/** In the order of their arrival. The stations send in turn, spread over the length of a record. */
function* simulateRecords({ network, origin, source, spanS: [fromS, toS] }: Simulation): Generator<RecordedSecond> {
  const { stations, sampleUs, samplesPerRecord } = network;
  const quake = { ...source, originMs: Date.parse(origin), seed: SEED };
  const sites = Object.entries(stations).map(([id, position], index) => ({ id, index, position, sampleUs }));
  for (let startUs = fromS * 1e6; startUs < toS * 1e6; startUs += samplesPerRecord * sampleUs) {
    for (const site of sites) {
      const lastSinceUs = startUs + Math.floor((samplesPerRecord * site.index) / sites.length) * sampleUs;
      const samples = Array.from({ length: samplesPerRecord }, (_, sample) => {
        const sinceUs = lastSinceUs - (samplesPerRecord - 1 - sample) * sampleUs;
        const ground = groundAccelerationAt(site, quake, quake.originMs * 1000 + sinceUs);
        return sumVectors([ground, sensorNoiseAt(SEED, site.index, sinceUs, NOISE_MS2)]);
      });
      const gal = (axis: 0 | 1 | 2): number[] => samples.map((sample) => Math.round(sample[axis] * 1e5) / 1000);
      const lastS = (quake.originMs * 1000 + lastSinceUs) / 1e6;
      const times = { device_t: lastS, cloud_t: lastS + TRANSIT_S, sr: 1e6 / sampleUs };
      yield { device_id: site.id, ...times, x: gal(0), y: gal(1), z: gal(2) };
    }
  }
}
