/** A data centre that has a recorded earthquake in its archive, and can play it again on its SeedLink feed. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readRecording } from '../../firmware-sim/replay/recording.ts';
import { makeRecords } from '../../testbed/seismic/make-records.ts';
import { SeedLinkServer } from '../../testbed/seismic/seedlink-server.ts';
import { FdsnServer } from '../../testbed/seismic/fdsn-server.ts';
import { findRecording } from './find-recording.ts';

export const PLEASANT_HILL = {
  id: 'nc73291880',
  time: '2019-10-15T05:33:42.810',
  lat: 37.938,
  lon: -122.057,
  depthKm: 14,
  magnitude: 4.5,
  place: 'Pleasant Hill, CA',
};
export const ORIGIN_MS = Date.parse(`${PLEASANT_HILL.time}Z`);
/** What the backtest assumes. */
const TRAVEL_MS = 3000;
const COUNTS_PER_GAL = 1000;
const AXES = { x: 'HNE', y: 'HNN', z: 'HNZ' } as const;

/** @param untilS seconds after the origin at which the recording is cut */
export async function serveRecordedCentre(stationCount: number, untilS: number) {
  const path = findRecording('california/pleasant_hill_2019');
  const traces = new Map<string, { startUs: number; rateHz: number; counts: number[] }>();
  for await (const second of readRecording(path)) {
    const { device_id: id, device_t: lastS, sr: rateHz } = second;
    if (lastS * 1000 > ORIGIN_MS + untilS * 1000) break;
    for (const axis of ['x', 'y', 'z'] as const) {
      const startUs = Math.round((lastS - (second.x.length - 1) / rateHz) * 1e4) * 100;
      const trace = traces.get(`${id}..${AXES[axis]}`) ?? { startUs, rateHz, counts: [] };
      trace.counts.push(...second[axis].map((gal) => Math.round(gal * COUNTS_PER_GAL)));
      traces.set(`${id}..${AXES[axis]}`, trace);
    }
  }
  const devices = JSON.parse(readFileSync(join(dirname(path), 'devices.json'), 'utf8')) as readonly {
    device_id: string;
    latitude: number;
    longitude: number;
  }[];
  const channels = devices
    .filter(({ device_id: id }) => traces.has(`${id}..HNZ`))
    .slice(0, stationCount)
    .flatMap(({ device_id: station, latitude: lat, longitude: lon }) =>
      Object.values(AXES).map((code) => {
        const id = `${station}..${code}`;
        return { id, lat, lon, sensitivity: COUNTS_PER_GAL * 100, ...traces.get(id)! };
      }),
    );
  /** In the order in which they are full. */
  const recordsAt = (originMs: number) =>
    channels
      .flatMap((each) =>
        makeRecords({ ...each, channel: each.id, startUs: each.startUs + (originMs - ORIGIN_MS) * 1000 }),
      )
      .sort((a, b) => a.fullAtMs - b.fullAtMs);

  const fdsn = new FdsnServer();
  fdsn.channels = channels;
  fdsn.earthquakes = [PLEASANT_HILL];
  fdsn.records = recordsAt(ORIGIN_MS).map(({ record }) => record);
  await fdsn.start();
  const seedlink = await SeedLinkServer.start(channels.map(({ id }) => id));
  return {
    fdsn,
    seedlink,
    /** Repeats the earthquake at this time. Call the result often: it sends what has arrived, and returns how many records are left. */
    repeatAt(originMs: number) {
      const records = recordsAt(originMs);
      return (untilMs: number): number => {
        while (records[0] && records[0].fullAtMs + TRAVEL_MS <= untilMs) seedlink.publish(records.shift()!.record);
        return records.length;
      };
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all([fdsn[Symbol.asyncDispose](), seedlink[Symbol.asyncDispose]()]);
    },
  };
}
