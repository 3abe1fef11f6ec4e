import type { Series } from '../queue/entry.ts';

/** How long a channel waits for the others. It adds latency only when a datagram is lost. */
const WAIT_MS = 150;

interface PartialFrame {
  readonly device: string;
  readonly series: Series[];
  readonly channels: Set<string>;
  readonly timer: NodeJS.Timeout;
}

/** Joins the datagrams of a seismometer's channels: rules combine axes only if they are in one pack with equal times. */
export class ChannelJoiner {
  readonly #frames = new Map<string, PartialFrame>();
  readonly #emit: (device: string, series: readonly Series[]) => void;

  constructor(emit: (device: string, series: readonly Series[]) => void) {
    this.#emit = emit;
  }

  /** @param channels how many the device is known to send */
  add(device: string, series: readonly Series[], channels: number): void {
    const [first] = series;
    if (first === undefined) return;
    const key = `${device} ${first.t}`;
    const frame = this.#frames.get(key) ?? {
      device,
      series: [],
      channels: new Set(),
      // After a stall of this process, the missing datagrams are read before the immediate runs.
      timer: setTimeout(() => setImmediate(() => this.#flush(key)), WAIT_MS),
    };
    this.#frames.set(key, frame);
    frame.series.push(...series);
    frame.channels.add(first.n);
    if (frame.channels.size < channels) return;
    // Rules skip samples that are out of order, so an earlier incomplete frame goes first.
    for (const [earlierKey, earlier] of this.#frames) {
      if (earlier.device === device && (earlier.series[0]?.t ?? 0) < first.t) this.#flush(earlierKey);
    }
    this.#flush(key);
  }

  flushAll(): void {
    for (const key of this.#frames.keys()) this.#flush(key);
  }

  #flush(key: string): void {
    const frame = this.#frames.get(key);
    if (frame === undefined) return;
    this.#frames.delete(key);
    clearTimeout(frame.timer);
    this.#emit(frame.device, frame.series);
  }
}
