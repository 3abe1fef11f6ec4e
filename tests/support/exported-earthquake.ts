/** Three stations with waveforms in two zones, and earthquake alerts on which they voted. */
import type { Pool } from 'pg';
import type { Evidence } from '../../core/alerts/alert.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';
import { ReadingsStore } from '../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, noise } from '../../testbed/readings/waveforms.ts';
import { deviceRegistration } from '../../testbed/registry/registrations.ts';
import { Registry } from '../../testbed/registry/registry.ts';
import { shakingOfMagnitude } from '../../testbed/alerts/shaking.ts';

export const ORIGIN_US = Date.parse('2025-10-29T12:00:00Z') * 1000 + 123_456;
export const QUAKE_EPICENTRE = { lat: 16.684_567, lon: -98.404_567 };
/** `west` records only the S wave. */
const STATIONS = [
  { id: 'east-1', position: { lat: 16.7, lon: -98.3 }, speed: 6000 },
  { id: 'east-2', position: { lat: 16.9, lon: -98.2 }, speed: 6000 },
  { id: 'west', position: { lat: 16.6, lon: -98.9 }, speed: 3500 },
];

/** Each station has 20 s at 25 Hz, from 100 s before the origin time. */
export async function storeStations(database: Pool): Promise<void> {
  await new Registry(database).registerDevices(
    STATIONS.map(({ id, position }) => deviceRegistration(id, { position })),
  );
  const metrics = { acc_x: noise, acc_y: noise, acc_z: noise };
  const timesUs = evenTimes(ORIGIN_US - 100e6, 500, 40_000);
  await new ReadingsStore(database, 1).store(STATIONS.map(({ id }) => chunkPack({ device: id, timesUs, metrics })));
}

/** The evidence of an earthquake whose votes are each 0.25 s late. */
export function quakeEvidence(magnitude: number, timeUs = ORIGIN_US, epicentre: Position = QUAKE_EPICENTRE): Evidence {
  return {
    rule_version: 1,
    limit: 3,
    measure: 3,
    shaking: shakingOfMagnitude(epicentre, magnitude),
    origin: { ...epicentre, depth_m: 10_000, time_us: timeUs, error_m: 2000 },
    readings: STATIONS.map(({ id, position, speed }) => ({
      device: id,
      metric: 'acc_z',
      value: 0.5,
      time_us: timeUs + Math.round((Math.hypot(distanceM(epicentre, position), 10_000) / speed + 0.25) * 1e6),
    })),
  };
}
