import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { join } from 'node:path';
import { readRecordedDataset } from '../detection/network-folder.ts';
import { loadRecording } from '../detection/replay-recording.ts';

export const SHAKE_RECORDINGS = join('..', 'shared', 'data', 'california');
export const FRAMES_PER_S = 4;
export const SAMPLES_PER_FRAME = 25;
/** Of a Raspberry Shake 4D's accelerometer. */
export const COUNTS_PER_M_S2 = 384_500;
/** The excerpt: enough before the origin for the rule's long-term average. */
export const BEFORE_ORIGIN_S = 24;
export const EXCERPT_FRAMES = (BEFORE_ORIGIN_S + 7) * FRAMES_PER_S;

export type Counts = Readonly<Record<string, readonly number[]>>;

export interface RecordedStation {
  readonly lat: number;
  readonly lon: number;
  /** By channel, at 100 Hz. */
  readonly counts: Counts;
}

/** The Pleasant Hill earthquake (M 4.5), in the counts that a Shake 4D would send, with gravity. */
export async function readRecordedStations(folder = SHAKE_RECORDINGS): Promise<RecordedStation[]> {
  const { devices, quakes } = readRecordedDataset(folder);
  const quake = quakes.find(({ recording }) => recording === 'pleasant_hill_2019');
  if (quake === undefined) throw new Error(`${folder} has no recording pleasant_hill_2019`);
  const startS = quake.originUs / 1e6 - BEFORE_ORIGIN_S;
  const records = await loadRecording(quake);
  return devices.flatMap(({ device, position }) => {
    const own = records.filter(({ device_id: id }) => id === device);
    if (own.length === 0 || position === undefined) return [];
    const channel = (axis: 'x' | 'y' | 'z'): number[] => {
      const gal = new Array<number>(EXCERPT_FRAMES * SAMPLES_PER_FRAME).fill(0);
      for (const { device_t: lastS, sr, [axis]: values } of own) {
        for (const [index, value] of values.entries()) {
          const at = Math.round((lastS - (values.length - 1 - index) / sr - startS) * 100);
          if (at >= 0 && at < gal.length) gal[at] = value;
        }
      }
      return gal.map((value) => Math.round((value / 100 + (axis === 'z' ? 9.81 : 0)) * COUNTS_PER_M_S2));
    };
    return [
      { lat: position.lat, lon: position.lon, counts: { ENE: channel('x'), ENN: channel('y'), ENZ: channel('z') } },
    ];
  });
}

export const frameOf = (counts: Counts, frame: number): Counts =>
  Object.fromEntries(
    Object.entries(counts).map(([channel, all]) => [
      channel,
      all.slice(frame * SAMPLES_PER_FRAME, (frame + 1) * SAMPLES_PER_FRAME),
    ]),
  );

/** `findFreePort` does not serve: it reserves a port by binding it for UDP. */
export async function findFreeUdpPort(): Promise<number> {
  const socket = createSocket('udp4');
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const { port } = socket.address();
  await once(socket.close(), 'close');
  return port;
}

/** Sends a Shake's datagrams to a local gateway, from a loopback address of its own. */
export class ShakeSender implements Disposable {
  /** The id under which the gateway offers it. */
  readonly sensor: string;
  readonly #socket: Socket;
  readonly #port: number;

  private constructor(socket: Socket, port: number) {
    this.sensor = `shake-${socket.address().address}`;
    this.#socket = socket;
    this.#port = port;
  }

  static async open(number: number, port: number): Promise<ShakeSender> {
    const socket = createSocket('udp4').unref();
    await once(socket.bind(0, `127.0.0.${number + 2}`), 'listening');
    return new ShakeSender(socket, port);
  }

  /** @param timeS of the first sample */
  send(timeS: number, frame: Counts): void {
    for (const [channel, counts] of Object.entries(frame)) {
      this.#socket.send(`{'${channel}', ${timeS.toFixed(3)}, ${counts.join(', ')}}`, this.#port, '127.0.0.1');
    }
  }

  [Symbol.dispose](): void {
    this.#socket.close();
  }
}
