/** Finds the stations around a position whose sensors the detector can read. */
import { distanceM, KM_PER_DEGREE, type Position } from '../../core/geo/position.ts';
import { failureResult, successResult, type Result } from '../../core/result.ts';
import { parseGroundMotionUnit } from '../seismic-files/ground-motion-unit.ts';
import { findDescriptionConflict } from '../seismic-files/metadata-conflicts.ts';
import { bestSensor, type SensorChannel } from '../seismic-files/select-sensor.ts';
import { parseStationText } from '../seismic-files/station-text.ts';
import type { ChannelEpoch } from '../seismic-files/station-xml.ts';
import type { FdsnClient, FdsnQueryOptions } from './fdsn-client.ts';

export interface PublicStation extends NonNullable<ReturnType<typeof bestSensor<SensorChannel>>> {
  /** `NET.STA` */
  readonly id: string;
  readonly position: Position;
  /** Why the station must not vote: its best sensor has a channel whose description is contradicted. */
  readonly conflict?: string | undefined;
  /** The metadata conflict of a sensor that was skipped in favour of another. */
  readonly avoidedConflict?: string | undefined;
}

interface StationSearch {
  readonly position: Position;
  readonly radiusKm: number;
  readonly atUs: number;
}

type SearchOptions = Omit<FdsnQueryOptions, 'maxBytes'>;

/** Accelerometers and seismometers at 10 Hz or more. */
export const GROUND_MOTION_CHANNELS = 'HN?,HL?,HG?,EN?,BN?,HH?,EH?,BH?,SH?';
const CHANNEL_ID = /^[A-Z\d]{1,8}\.[A-Z\d]{1,8}\.[A-Z\d]{0,8}\.[A-Z\d]{3}$/;
const LOWEST_RATE_HZ = { acceleration: 25, velocity: 10 };
const MAX_BYTES = 20e6;

/** The stations that were open at a time, nearest first, and the lines of the answer that could not be read. */
export async function listPublicStations(
  client: FdsnClient,
  { position, radiusKm, atUs }: StationSearch,
  options: SearchOptions = {},
): Promise<Result<{ readonly stations: readonly PublicStation[]; readonly problems: readonly string[] }, string>> {
  const problems: string[] = [];
  const day = (offsetMs: number): string => new Date(atUs / 1000 + offsetMs).toISOString().slice(0, 10);
  const query = { level: 'channel', format: 'text', channel: GROUND_MOTION_CHANNELS };
  let epochs: readonly ChannelEpoch[] = [];
  for (const box of boxesAround(position, radiusKm)) {
    const parameters = { ...query, ...box, starttime: day(0), endtime: day(86_400_000) };
    const reply = await client.query('station', parameters, { ...options, maxBytes: MAX_BYTES });
    if (!reply.ok) return reply;
    const read = await parseStationText(reply.value, 'the station service');
    if (!read.ok) return failureResult(`the answer of the station service ${read.error}`);
    if (read.value.problem !== undefined) problems.push(`the answer of the station service ${read.value.problem}`);
    epochs = epochs.concat(read.value.epochs);
  }
  const awayM = (station: PublicStation): number => distanceM(position, station.position);
  const near = stationsOfEpochs(epochs, atUs).filter((station) => awayM(station) <= radiusKm * 1000);
  return successResult({ stations: near.sort((a, b) => awayM(a) - awayM(b)), problems });
}

/** Each station with its best sensor. Codes that are not plain letters and digits are left out. */
export function stationsOfEpochs(epochs: readonly ChannelEpoch[], atUs: number): PublicStation[] {
  const current = epochs.filter(
    ({ channel, startUs, endUs }) => startUs <= atUs && atUs < endUs && CHANNEL_ID.test(channel),
  );
  return [...Map.groupBy(current, ({ channel }) => channel.split('.', 2).join('.'))].flatMap(
    ([id, own]) => toStation(id, own) ?? [],
  );
}

/** Prefers a sensor without a conflict. */
function toStation(id: string, epochs: readonly ChannelEpoch[]): PublicStation | undefined {
  const channels: SensorChannel[] = [];
  const conflictOfSensor = new Map<string, string>();
  const sensorOf = (channel: SensorChannel): string => channel.id.slice(0, -1);
  for (const simultaneous of Map.groupBy(epochs, ({ channel }) => channel).values()) {
    const channel = simultaneous.map(toSensorChannel).findLast((each) => each !== undefined);
    if (channel === undefined) continue;
    channels.push(channel);
    const others = simultaneous.filter((epoch) => epoch !== channel.epoch);
    const conflict = findDescriptionConflict(channel.epoch, others);
    if (conflict !== undefined) conflictOfSensor.set(sensorOf(channel), `${channel.id} ${conflict}`);
  }
  const sensor = bestSensor(channels, (channel) => Number(conflictOfSensor.has(sensorOf(channel))));
  if (sensor === undefined) return undefined;
  const conflict = conflictOfSensor.get(sensorOf(sensor.main));
  const preferred = conflictOfSensor.size === 0 ? undefined : bestSensor(channels);
  const avoidedConflict =
    preferred && conflict === undefined ? conflictOfSensor.get(sensorOf(preferred.main)) : undefined;
  return { id, position: sensor.main.epoch.position, ...sensor, conflict, avoidedConflict };
}

function toSensorChannel(epoch: ChannelEpoch): SensorChannel | undefined {
  const { channel: id, rateHz = 0, sensitivity } = epoch;
  const quantity = parseGroundMotionUnit(epoch.inputUnit)?.quantity;
  if (quantity === undefined || sensitivity === undefined || rateHz < LOWEST_RATE_HZ[quantity]) return undefined;
  return { id, quantity, epoch, rateHz };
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
