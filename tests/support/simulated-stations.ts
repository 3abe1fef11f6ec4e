/** Small simulated networks at 25 Hz, for running the earthquake rules in virtual time. */
import { readRules } from '../../cli/rules-file.ts';
import { DetectionReplay, type ReplayDevice, type ReplayPack } from '../../core/detection/engine/detection-replay.ts';
import type { QuorumTransition } from '../../core/detection/quorum/quorum-event.ts';
import type { Rule } from '../../core/detection/rules/rule.ts';
import { LocalPlaneProjection } from '../../core/geo/local-plane.ts';
import type { Position } from '../../core/geo/position.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { QuakeSource } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../firmware-sim/ground-motion/shaking.ts';
import type { Vector3 } from '../../firmware-sim/pack.ts';
import { sumVectors } from '../../firmware-sim/scenarios/field/disturbance.ts';

export const START_US = 1_700_000_000e6;
const SAMPLE_US = 40_000;
const PLANE = new LocalPlaneProjection({ lat: 16.5, lon: -99 });

export const atKm = (east: number, north: number): Position => PLANE.toPosition({ x: east * 1000, y: north * 1000 });

export const earthquakeRules = (): readonly Rule[] => readRules('deploy/rules/earthquake.json');

export type Station = ReplayDevice & { readonly position: Position; readonly index: number };

/** Acceleration at a station, seconds after the start. */
export type Motion = (station: Station, elapsedS: number) => Vector3;

export function stationsAt(places: readonly (readonly [eastKm: number, northKm: number])[]): Station[] {
  return places.map(([east, north], index) => {
    const identity = { device: `dev-${index}`, site: null, owner: null, zones: [], tags: [] };
    return { ...identity, index, position: atKm(east, north), status: 'Actual' };
  });
}

export const SPARSE_NETWORK = stationsAt([
  [0, 20],
  [25, 5],
  [-30, 10],
  [10, 50],
  [60, 30],
  [-55, 45],
]);

export function quakeAt(
  position: Position & Pick<QuakeSource, 'rupture'>,
  magnitude: number,
  atS: number,
  startUs = START_US,
): Motion {
  const quake = { ...position, depthKm: 15, magnitude, originMs: startUs / 1000 + atS * 1000, seed: 7 };
  const sites = new Map<number, Parameters<typeof groundAccelerationAt>[0]>();
  return ({ index, position: at }, elapsedS) => {
    const site = sites.get(index) ?? { index, position: at, sampleUs: SAMPLE_US };
    sites.set(index, site);
    return groundAccelerationAt(site, quake, startUs + Math.round(elapsedS * 1e6));
  };
}

export interface Recording {
  readonly stations: readonly Station[];
  readonly motions: readonly Motion[];
  readonly untilS: number;
  readonly fromS?: number;
  readonly startUs?: number;
  /** Multiplies what a station sends. */
  readonly gainOf?: (station: Station) => number;
}

/** One message a second from each station, with gravity and the noise of a good MEMS sensor. */
export function packsOf({ stations, motions, fromS = 0, untilS, startUs = START_US, gainOf }: Recording): ReplayPack[] {
  const packs: ReplayPack[] = [];
  for (let second = fromS; second < untilS; second += 1) {
    for (const station of stations) {
      const firstUs = second * 1e6 + Math.floor((25 * station.index) / stations.length) * SAMPLE_US;
      const { device } = station;
      const gain = gainOf?.(station) ?? 1;
      const readings = [];
      for (let elapsedUs = firstUs; elapsedUs < firstUs + 1e6; elapsedUs += SAMPLE_US) {
        const parts: Vector3[] = [[0, 0, 9.81], sensorNoiseAt(1, station.index, elapsedUs, 0.0005)];
        for (const motion of motions) parts.push(motion(station, elapsedUs / 1e6));
        const vector = sumVectors(parts);
        const timeUs = startUs + elapsedUs;
        readings.push(
          { device, metric: 'acc_x', timeUs, value: vector[0] * gain },
          { device, metric: 'acc_y', timeUs, value: vector[1] * gain },
          { device, metric: 'acc_z', timeUs, value: vector[2] * gain },
        );
      }
      packs.push({ device, arrivedUs: startUs + firstUs + 1.05e6, readings });
    }
  }
  return packs;
}

export type Version = QuorumTransition & { readonly publishedS: number };

/** The versions of each alert, up to its end. */
export function alertsOf(recording: Recording, rules = earthquakeRules(), packs = packsOf(recording)): Version[][] {
  const run = new DetectionReplay(rules, recording.stations);
  const startUs = recording.startUs ?? START_US;
  const alerts = new Map<string, Version[]>();
  for (const decided of [...packs.flatMap((pack) => run.receive(pack)), ...run.advanceTo(startUs + 900e6)]) {
    if (decided.of !== 'quorum') continue;
    const version = { ...decided.transition, publishedS: (decided.nowUs - startUs) / 1e6 };
    alerts.set(version.subject, [...(alerts.get(version.subject) ?? []), version]);
  }
  return [...alerts.values()];
}
