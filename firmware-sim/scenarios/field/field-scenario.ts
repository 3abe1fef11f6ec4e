import { sensorNoiseAt } from '../../ground-motion/noise.ts';
import type { Quake } from '../../ground-motion/quake.ts';
import { groundAccelerationAt, type SensorSite } from '../../ground-motion/shaking.ts';
import type { Vector3 } from '../../pack.ts';
import { uniformBetweenAt, uniformAt } from '../../random.ts';
import type { Scenario } from '../scenario.ts';
import {
  scaleVector,
  sumVectors,
  type Disturbance,
  ZERO_VECTOR,
  createBandNoise,
  burstEnvelope,
} from './disturbance.ts';
import { sybilSiteIndexes } from './sybil-sites.ts';
import { createTeleseism } from './teleseism.ts';
import { createThunderstorm } from './thunderstorm.ts';

const TRUCK_MS2 = 0.05;
const PASSING_S = 8;
const TRUCK_SALT = 41;

function createTraffic(seed: number, startUs: number, durationS: number, trucks: number, sites: number): Disturbance {
  const passing = Array.from({ length: trucks }, (_, number) => ({
    site: Math.floor(uniformBetweenAt(0, sites, seed, TRUCK_SALT, number, 1)),
    atUs: startUs + uniformBetweenAt(0, durationS, seed, TRUCK_SALT, number, 2) * 1e6,
    rumble: createBandNoise(4, 12, seed, TRUCK_SALT, number),
  }));
  return {
    accelerationAt: (site, timeUs) => {
      const truck = passing.find(
        ({ site: index, atUs }) => index === site.index && timeUs >= atUs && timeUs < atUs + 3e7,
      );
      if (truck === undefined) return ZERO_VECTOR;
      const elapsedS = (timeUs - truck.atUs) / 1e6;
      return scaleVector(truck.rumble(elapsedS), TRUCK_MS2 * burstEnvelope(elapsedS, PASSING_S));
    },
  };
}

const MAX_JUMP_MS2 = 3;
/** Range of glitch amplitudes, in orders of magnitude below the maximum. */
const DECADES = 1.7;
/** Duration of one glitch, in microseconds. */
const STUCK_US = 700_000;
const JUMP_PROBABILITY = 0.1;

/** Simulates a loose contact: one sensor's output occasionally jumps by a random amount. */
function createBrokenSensor(seed: number, index: number): Disturbance {
  return {
    accelerationAt: (site, timeUs) => {
      if (site.index !== index) return ZERO_VECTOR;
      const slot = Math.floor(timeUs / STUCK_US);
      if (uniformAt(seed, index, slot, 1) >= JUMP_PROBABILITY) return ZERO_VECTOR;
      const jumpMs2 = MAX_JUMP_MS2 * 10 ** (-DECADES * uniformAt(seed, index, slot, 2));
      return uniformAt(seed, index, slot, 3) < 0.5 ? [jumpMs2, jumpMs2, -jumpMs2] : [-jumpMs2, 0, jumpMs2];
    },
  };
}

export interface SensorModel {
  /** Clock offset in microseconds; positive is ahead. */
  readonly clockErrorUs: number;
  readonly gain: number;
  /** Noise standard deviation per axis. */
  readonly noiseMs2: number;
}

/** A simulated station network with realistic faults, and its ground truth. */
export interface RealisticNetworkScenario extends Scenario {
  /** Ground truth: the real earthquakes, all inside the network. */
  readonly quakes: readonly Quake[];
  sensorAt(index: number): SensorModel;
  ownerAt(index: number): string;
  /** Arrival time of a pack sent at `sentUs`; undefined if it is lost. */
  arrivalUs(index: number, sentUs: number): number | undefined;
}

export interface RealisticNetworkOptions {
  readonly seed: number;
  readonly sites: readonly SensorSite[];
  readonly startUs: number;
  readonly durationS: number;
  readonly sampleUs: number;
}

export const REALISTIC_SCENARIO_KINDS = [
  'quiet',
  'quake',
  'two-quakes',
  'quake-in-storm',
  'quake-with-dropouts',
  'quake-with-bad-clocks',
  'quake-over-slow-network',
  'quake-beside-broken-sensor',
  'quake-beside-liars',
  'quake-after-reconnect',
  'teleseism',
  'thunderstorm',
  'broken-sensor',
  'liars',
  'traffic',
  'reconnect',
  'clock-drift',
  'slow-network',
] as const;
export type RealisticScenarioKind = (typeof REALISTIC_SCENARIO_KINDS)[number];

/** Quakes start after the detectors' baselines have settled. */
const QUAKE_AFTER_S = 18;
const SYBIL_OWNER = 'liar';
const CLOCK_ERROR_US = 100_000;
const BAD_CLOCK_ERROR_US = 2_000_000;
/** Drift of a clock that has not been synchronised for a month. */
const DRIFT_ERROR_US = 400_000;
const STRIKES = 30;
const TRUCKS = 25;
/** Hash salts that separate these random streams from others with the same seed. */
const SENSOR_SALT = 61;
const NETWORK_SALT = 62;
const QUAKE_SALT = 63;

/** Deterministic for a given kind, seed and set of sites. */
export function createRealisticNetworkScenario(
  kind: RealisticScenarioKind,
  options: RealisticNetworkOptions,
): RealisticNetworkScenario {
  const { seed, sites } = options;
  const quakes = quakesOf(kind, options);
  const fake = hasSybilAttack(kind) ? fakeQuakeOf(options) : undefined;
  const disturbances = disturbancesOf(kind, options);
  const sensors = sites.map(({ index }) => sensorOf(kind, seed, index));
  const sensorAt = (index: number): SensorModel => {
    const sensor = sensors[index];
    if (sensor === undefined) throw new Error(`there is no site ${index}`);
    return sensor;
  };
  return {
    name: kind,
    quakes,
    quakesUntil: (timeMs) => quakes.filter(({ originMs }) => originMs <= timeMs),
    sensorAt,
    ownerAt: (index) => (fake?.sites.has(index) === true ? SYBIL_OWNER : `owner-${index}`),
    accelerationAt: (site, timeUs): Vector3 => {
      const { noiseMs2, gain } = sensorAt(site.index);
      const components = [
        sensorNoiseAt(seed, site.index, timeUs, noiseMs2),
        ...quakes.map((quake) => groundAccelerationAt(site, quake, timeUs)),
        ...disturbances.map((disturbance) => disturbance.accelerationAt(site, timeUs)),
      ];
      if (fake?.sites.has(site.index) === true) components.push(groundAccelerationAt(site, fake.quake, timeUs));
      return scaleVector(sumVectors(components), gain);
    },
    arrivalUs: (index, sentUs) => arrivalOf(kind, options, index, sentUs),
  };
}

/** Whether the scenario includes a Sybil attack: many devices of one owner that fake a quake. */
export function hasSybilAttack(kind: string): boolean {
  return kind === 'liars' || kind === 'quake-beside-liars';
}

function hasQuake(kind: RealisticScenarioKind): boolean {
  return kind.startsWith('quake') || kind === 'two-quakes';
}

function quakesOf(kind: RealisticScenarioKind, options: RealisticNetworkOptions): readonly Quake[] {
  if (!hasQuake(kind)) return [];
  const { seed, startUs } = options;
  const originMs = startUs / 1000 + (QUAKE_AFTER_S + uniformBetweenAt(0, 3, seed, QUAKE_SALT, 1)) * 1000;
  if (kind !== 'two-quakes')
    return [
      quakeAt(
        options,
        originMs,
        uniformBetweenAt(0.25, 0.75, seed, QUAKE_SALT, 2),
        uniformBetweenAt(0.25, 0.75, seed, QUAKE_SALT, 3),
        1,
      ),
    ];
  // Place the two quakes in opposite corners of the network.
  const side = uniformAt(seed, QUAKE_SALT, 4) < 0.5 ? 0.12 : 0.88;
  return [
    quakeAt(options, originMs, 0.12, side, 1),
    quakeAt(options, originMs + uniformBetweenAt(0, 1500, seed, QUAKE_SALT, 5), 0.88, 1 - side, 2),
  ];
}

/** `north` and `east` give the epicentre as fractions of the network's bounding box. */
function quakeAt(
  { seed, sites }: RealisticNetworkOptions,
  originMs: number,
  north: number,
  east: number,
  number: number,
): Quake {
  const lats = sites.map(({ position }) => position.lat);
  const lons = sites.map(({ position }) => position.lon);
  const between = (values: readonly number[], part: number): number =>
    Math.min(...values) + part * (Math.max(...values) - Math.min(...values));
  return {
    originMs: Math.round(originMs),
    lat: between(lats, north),
    lon: between(lons, east),
    depthKm: uniformBetweenAt(7, 13, seed, QUAKE_SALT, number, 6),
    magnitude: uniformBetweenAt(3.5, 6.2, seed, QUAKE_SALT, number, 7),
    seed: seed * 16 + number,
  };
}

/** Sybil attack: one owner enrols devices at many sites and makes them all report a fabricated quake. */
function fakeQuakeOf(options: RealisticNetworkOptions): { readonly quake: Quake; readonly sites: ReadonlySet<number> } {
  const { seed, startUs, sites } = options;
  const originMs = startUs / 1000 + (QUAKE_AFTER_S - 6) * 1000;
  const quake = { ...quakeAt(options, originMs, 0.5, 0.5, 9), magnitude: 6 };
  return { quake, sites: sybilSiteIndexes(seed, sites.length) };
}

function disturbancesOf(
  kind: RealisticScenarioKind,
  { seed, sites, startUs, durationS, sampleUs }: RealisticNetworkOptions,
): readonly Disturbance[] {
  switch (kind) {
    case 'thunderstorm':
    case 'quake-in-storm':
      return [createThunderstorm({ seed, startUs, durationS, strikes: STRIKES, sites, sampleUs })];
    case 'broken-sensor':
    case 'quake-beside-broken-sensor':
      return [createBrokenSensor(seed, Math.floor(uniformBetweenAt(0, sites.length, seed, SENSOR_SALT)))];
    case 'traffic':
      return [createTraffic(seed, startUs, durationS, TRUCKS, sites.length)];
    case 'teleseism':
      return [createTeleseism(seed, startUs + QUAKE_AFTER_S * 1e6)];
    default:
      return [];
  }
}

function sensorOf(kind: RealisticScenarioKind, seed: number, index: number): SensorModel {
  const errorUs =
    kind === 'quake-with-bad-clocks' ? BAD_CLOCK_ERROR_US : kind === 'clock-drift' ? DRIFT_ERROR_US : CLOCK_ERROR_US;
  return {
    clockErrorUs: Math.round(uniformBetweenAt(-errorUs, errorUs, seed, SENSOR_SALT, index, 1)),
    gain: uniformBetweenAt(0.9, 1.1, seed, SENSOR_SALT, index, 2),
    // Skewed distribution: most sites are quiet, a few are noisy.
    noiseMs2: 0.0008 * 10 ** (uniformBetweenAt(0, 0.8, seed, SENSOR_SALT, index, 3) ** 2),
  };
}

function arrivalOf(
  kind: RealisticScenarioKind,
  { seed, startUs }: RealisticNetworkOptions,
  index: number,
  sentUs: number,
): number | undefined {
  const slow = kind === 'quake-over-slow-network' || kind === 'slow-network';
  const delayUs = slow
    ? uniformBetweenAt(100_000, 600_000, seed, NETWORK_SALT, index, 1) +
      uniformBetweenAt(0, 300_000, seed, NETWORK_SALT, index, sentUs)
    : uniformBetweenAt(30_000, 120_000, seed, NETWORK_SALT, index, sentUs);
  if (kind === 'quake-with-dropouts') {
    // 10 % packet loss, and every sixth device is offline.
    const isOff = index % 6 === 5;
    if (isOff || uniformAt(seed, NETWORK_SALT, index, sentUs, 2) < 0.1) return undefined;
  }
  const backUs = startUs + (kind === 'quake-after-reconnect' ? QUAKE_AFTER_S - 4 : QUAKE_AFTER_S + 8) * 1e6;
  const isCutOff = (kind === 'reconnect' || kind === 'quake-after-reconnect') && index % 5 !== 0;
  // After a ten-second network outage, the buffered packs arrive in a burst.
  if (isCutOff && sentUs > backUs - 10e6 && sentUs < backUs)
    return backUs + uniformBetweenAt(0, 2e6, seed, NETWORK_SALT, index, 3);
  return sentUs + delayUs;
}
