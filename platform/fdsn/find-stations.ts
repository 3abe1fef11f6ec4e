/** Finds the stations around a position whose sensors the detector can read. */
import { distanceM, KM_PER_DEGREE, type Position } from '../../core/geo/position.ts';
import { failureResult, successResult, type Result } from '../../core/result.ts';
import { parseFdsnTime } from '../../core/seismic-formats/fdsn-time.ts';
import { readTextTable, type TextRow } from '../../core/seismic-formats/read-text-table.ts';
import { parseGroundMotionUnit } from '../seismic-files/calibrate-channel.ts';
import { bestSensor, type SensorChannel } from '../seismic-files/select-sensor.ts';
import type { ChannelEpoch } from '../seismic-files/station-xml.ts';
import type { FdsnClient, FdsnQueryOptions } from './fdsn-client.ts';

export interface PublicStation extends NonNullable<ReturnType<typeof bestSensor<SensorChannel>>> {
  /** `NET.STA` */
  readonly id: string;
  readonly position: Position;
}

/** Accelerometers and seismometers at 10 Hz or more. */
export const GROUND_MOTION_CHANNELS = 'HN?,HL?,HG?,EN?,BN?,HH?,EH?,BH?,SH?';
const CHANNEL_ID = /^[A-Z\d]{1,8}\.[A-Z\d]{1,8}\.[A-Z\d]{0,8}\.[A-Z\d]{3}$/;
const LOWEST_RATE_HZ = { acceleration: 25, velocity: 10 };
const COLUMNS = ['network', 'station', 'channel', 'latitude', 'longitude'];
const MAX_BYTES = 20e6;

/** The stations that were open at a time, nearest first. */
export async function findPublicStations(
  client: FdsnClient,
  { position, radiusKm, atUs }: { readonly position: Position; readonly radiusKm: number; readonly atUs: number },
  options: Omit<FdsnQueryOptions, 'maxBytes'> = {},
): Promise<Result<readonly PublicStation[], string>> {
  const day = (offsetMs: number): string => new Date(atUs / 1000 + offsetMs).toISOString().slice(0, 10);
  const query = { level: 'channel', format: 'text', channel: GROUND_MOTION_CHANNELS };
  let epochs: readonly ChannelEpoch[] = [];
  for (const box of boxesAround(position, radiusKm)) {
    const parameters = { ...query, ...box, starttime: day(0), endtime: day(86_400_000) };
    const reply = await client.query('station', parameters, { ...options, maxBytes: MAX_BYTES });
    if (!reply.ok) return reply;
    const table = readTextTable(reply.value.toString(), COLUMNS);
    if (!table.ok) return failureResult(`the answer of the station service ${table.error}`);
    epochs = epochs.concat(table.value.flatMap(toEpoch));
  }
  const awayM = (station: PublicStation): number => distanceM(position, station.position);
  const near = stationsOfEpochs(epochs, atUs).filter((station) => awayM(station) <= radiusKm * 1000);
  return successResult(near.sort((a, b) => awayM(a) - awayM(b)));
}

/** Each station with its best sensor. Codes that are not plain letters and digits are left out. */
export function stationsOfEpochs(epochs: readonly ChannelEpoch[], atUs: number): PublicStation[] {
  const stations = new Map<string, Map<string, SensorChannel>>();
  // A later epoch replaces one that was left open.
  for (const epoch of epochs.toSorted((a, b) => a.startUs - b.startUs)) {
    const { channel: id, rateHz = 0, sensitivity } = epoch;
    const quantity = parseGroundMotionUnit(epoch.inputUnit)?.quantity;
    if (!CHANNEL_ID.test(id) || epoch.startUs > atUs || epoch.endUs <= atUs) continue;
    if (quantity === undefined || sensitivity === undefined || rateHz < LOWEST_RATE_HZ[quantity]) continue;
    const station = id.split('.', 2).join('.');
    stations.set(
      station,
      (stations.get(station) ?? new Map<string, SensorChannel>()).set(id, { id, quantity, epoch, rateHz }),
    );
  }
  return [...stations].flatMap(([id, channels]) => {
    const sensor = bestSensor([...channels.values()]);
    return sensor === undefined ? [] : { id, position: sensor.main.epoch.position, ...sensor };
  });
}

/**
 * Thins stations out to a limit, and keeps them denser near the centre.
 * @param stations nearest first
 */
export function spreadOut<Station extends { readonly position: Position }>(
  stations: readonly Station[],
  centre: Position,
  limit: number,
): readonly Station[] {
  let kept = stations;
  for (let spacing = 0.1; kept.length > limit && spacing < 4; spacing *= 1.25) {
    const spread: Station[] = [];
    for (const station of kept) {
      const apartM = spacing * Math.max(10_000, distanceM(centre, station.position));
      if (spread.every(({ position }) => distanceM(position, station.position) >= apartM)) spread.push(station);
    }
    kept = spread;
  }
  return kept.slice(0, limit);
}

/** Every FDSN service accepts a box, but not a radius. It takes two to cross the date line. */
export function boxesAround({ lat, lon }: Position, radiusKm: number): readonly Readonly<Record<string, string>>[] {
  const height = radiusKm / KM_PER_DEGREE;
  const width = Math.min(180, height / Math.cos((Math.min(89, Math.abs(lat) + height) * Math.PI) / 180));
  return [0, -360, 360]
    .map((turn) => [Math.max(-180, lon + turn - width), Math.min(180, lon + turn + width)] as const)
    .filter(([west, east]) => west < east)
    .map(([west, east]) => ({
      minlatitude: Math.max(-90, lat - height).toFixed(3),
      maxlatitude: Math.min(90, lat + height).toFixed(3),
      minlongitude: west.toFixed(3),
      maxlongitude: east.toFixed(3),
    }));
}

function toEpoch(row: TextRow): ChannelEpoch[] {
  const [lat = NaN, lon = NaN] = [row.number('latitude'), row.number('longitude')];
  if (!(Math.abs(lat) <= 90 && Math.abs(lon) <= 180)) return [];
  const timeUs = (column: string, open: number): number => (parseFdsnTime(row.text(column)) ?? open) * 1000;
  const location = row.text('location').replace('--', '');
  return [
    {
      file: 'the station service',
      channel: [row.text('network'), row.text('station'), location, row.text('channel')].join('.'),
      startUs: timeUs('starttime', -Infinity),
      endUs: timeUs('endtime', Infinity),
      position: { lat, lon },
      depthM: row.number('depth') ?? 0,
      dip: row.number('dip'),
      rateHz: row.number('samplerate'),
      sensitivity: row.number('scale') || undefined,
      inputUnit: row.text('scaleunits'),
      isTest: false,
    },
  ];
}
