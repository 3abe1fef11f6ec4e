import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../firmware-sim/ground-motion/shaking.ts';
import { makeRecords } from '../../testbed/seismic/make-records.ts';
import { FdsnServer } from '../../testbed/seismic/fdsn-server.ts';

const TIME = '2020-02-01T00:00:00';
/** Exactly 0, 0 is a catalogue's placeholder. */
const EPICENTRE = { lat: 0.001, lon: 0 };
const QUAKE: Quake = { originMs: Date.parse(`${TIME}Z`), ...EPICENTRE, depthKm: 10, magnitude: 6.2, seed: 1 };
const [RATE_HZ, QUIET_S, RECORDED_S, SENSITIVITY] = [25, 25, 50, 1e6];
const POSITIONS = { A: [0.1, 0.05], B: [-0.15, 0.1], C: [0.05, -0.2], D: [-0.1, -0.22] } as const;

/** A data centre with one simulated M6.2 near 0° N, 0° E, which the stations XX.A to XX.D recorded. */
export async function serveEarthquake(): Promise<FdsnServer> {
  const server = new FdsnServer();
  const startUs = (QUAKE.originMs - QUIET_S * 1000) * 1000;
  server.earthquakes = [{ id: '../a/b', time: TIME, ...EPICENTRE, depthKm: 10, magnitude: 6.2, place: 'Gulf' }];
  for (const [index, [code, [lat, lon]]] of Object.entries(POSITIONS).entries()) {
    const site = { device: code, index, sampleUs: 1e6 / RATE_HZ, position: { lat, lon } };
    const motion = Array.from({ length: RECORDED_S * RATE_HZ }, (_, sample) =>
      groundAccelerationAt(site, QUAKE, startUs + sample * site.sampleUs),
    );
    for (const [axis, direction] of ['E', 'N', 'Z'].entries()) {
      const id = `XX.${code}..BN${direction}`;
      const counts = motion.map((values) => Math.round((values[axis] ?? 0) * SENSITIVITY));
      const records = makeRecords({ channel: id, startUs, rateHz: RATE_HZ, counts }).map(({ record }) => record);
      server.channels = [...server.channels, { id, lat, lon, rateHz: RATE_HZ, sensitivity: SENSITIVITY }];
      server.records = [...server.records, ...records];
    }
  }
  return await server.start();
}
