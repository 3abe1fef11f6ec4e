/** Chooses the one sensor with which a station votes, and assigns its channels to axes. */
import { distanceM, type Position } from '../../core/geo/position.ts';
import { isPlaceholderPosition } from '../../core/seismic-formats/placeholder-position.ts';
import type { CalibratedChannel } from './calibrate-channel.ts';
import type { GroundMotionQuantity } from './ground-motion-unit.ts';
import { joinBands } from './join-bands.ts';
import { MOVED_M } from './metadata-conflicts.ts';

export interface RecordedStation {
  /** `NET.STA` */
  readonly id: string;
  readonly position: Position;
  /** Some of its data comes from a demo, test or exercise device. */
  readonly isTest: boolean;
  readonly quantity: GroundMotionQuantity;
  readonly axes: Axes<CalibratedChannel>;
}

type Axes<Channel> = { readonly [Axis in 'x' | 'y' | 'z']?: Channel | undefined };
export type SensorChannel = Omit<CalibratedChannel, 'records'>;

/** A channel that dips more steeply than this is the vertical one. */
const VERTICAL_DIP = 45;

export function channelsOf<Channel>({ axes }: { readonly axes: Axes<Channel> }): readonly Channel[] {
  return [axes.x, axes.y, axes.z].filter((channel) => channel !== undefined);
}

/** Of one station's sensors with the least penalty, prefers an accelerometer, which does not clip, then more axes, the surface and a higher rate. */
export function bestSensor<Channel extends SensorChannel>(
  channels: readonly Channel[],
  penalty: (channel: Channel) => number = () => 0,
): { readonly axes: Axes<Channel>; readonly used: readonly Channel[]; readonly main: Channel } | undefined {
  const sensorOf = (channel: Channel): string => `${channel.id.slice(0, -1)} ${channel.quantity}`;
  return [...new Set(channels.map(sensorOf))]
    .flatMap((sensor) => {
      const axes = assignAxes(channels.filter((channel) => sensorOf(channel) === sensor));
      const used = channelsOf({ axes });
      const [main] = used.slice(-1);
      // The detector reads velocity only from stations with a vertical axis.
      return main === undefined || (main.quantity === 'velocity' && axes.z === undefined) ? [] : [{ axes, used, main }];
    })
    .sort(
      (a, b) =>
        penalty(a.main) - penalty(b.main) ||
        Number(b.main.quantity === 'acceleration') - Number(a.main.quantity === 'acceleration') ||
        b.used.length - a.used.length ||
        a.main.epoch.depthM - b.main.epoch.depthM ||
        b.main.rateHz - a.main.rateHz,
    )[0];
}

/**
 * Takes the best of the sensors that recorded at least half as long as any other.
 * @param notes receives what the user should know about the choice
 */
export function selectSensor(
  id: string,
  recorded: readonly CalibratedChannel[],
  notes: string[],
): RecordedStation | undefined {
  const channels = joinBands(recorded);
  const longestS = Math.max(...channels.map(durationS));
  const best = bestSensor(channels, (channel) => Number(2 * durationS(channel) < longestS));
  if (best === undefined) {
    notes.push(`Skipped ${id}: its velocity sensor has no vertical channel.`);
    return undefined;
  }
  const { axes, used, main } = best;
  const { position } = main.epoch;
  const unused = channels.filter((channel) => !used.includes(channel)).map((channel) => channel.id);
  if (unused.length > 0) notes.push(`Skipped ${unused.join(', ')}: a station votes with one sensor.`);
  if (main.quantity === 'acceleration' && used.length < 3) {
    notes.push(`${id} has ${used.length} of 3 axes. The missing ones count as zero, which lowers its magnitude.`);
  }
  if (isPlaceholderPosition(position)) notes.push(`${id} is at 0° N, 0° E, which is probably a placeholder.`);
  const moved = main.records.find(({ epoch }) => distanceM(epoch.position, position) > MOVED_M);
  if (moved !== undefined) {
    const { startUs } = moved.epoch.startUs > main.epoch.startUs ? moved.epoch : moved.header;
    const time = new Date(startUs / 1000).toISOString();
    notes.push(`${id} moved at ${time}, and its first position is used. Give that time as --from for the next one.`);
  }
  const isTest = main.records.some(({ epoch }) => epoch.isTest);
  return { id, position, isTest, quantity: main.quantity, axes };
}

const durationS = ({ records }: CalibratedChannel): number =>
  records.reduce((sum, { header }) => sum + header.samples / header.rateHz, 0);

/** Detection uses the length of the vector, so the horizontals need no rotation to north and east. */
function assignAxes<Channel extends SensorChannel>(channels: readonly Channel[]): Axes<Channel> {
  const isNumbered = ({ id }: Channel): number => Number(/\d$/.test(id));
  const sorted = channels.toSorted((a, b) => isNumbered(a) - isNumbered(b) || (a.id < b.id ? -1 : 1));
  const z =
    sorted.find(({ epoch }) => Math.abs(epoch.dip ?? 0) > VERTICAL_DIP) ??
    sorted.find(({ id }) => id.endsWith('Z')) ??
    sorted[2];
  const [x, y] = sorted.filter((channel) => channel !== z);
  return { x, y, z };
}
