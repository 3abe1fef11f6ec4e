import { MAX_READINGS_PER_PACK } from '../../../core/telemetry/reading.ts';
import type { QueueRecord } from '../queue/disk-queue.ts';
import { countReadings } from '../queue/entry.ts';
import type { DeviceSender } from './device-sender.ts';

const MAX_CONCURRENT_REQUESTS = 32;
/** Keeps a device at half of ingest's default quota. What arrives in between shares the next pack. */
const MIN_REQUEST_INTERVAL_MS = 40;
/** Memory bounds. Beyond them a device's oldest records go to the backlog. */
const MAX_RECORDS = 20_000;
const MAX_READINGS = 300_000;
/** Requests that take longer than this suggest a congested link. */
const SLOW_REQUEST_MS = 500;

interface DeviceLane {
  readonly sender: DeviceSender;
  waiting: QueueRecord[];
  /** Has binary values or waveforms, which go before other devices' readings. */
  isUrgent: boolean;
  /** Monotonic start of the request in flight. */
  sendingSinceMs: number | undefined;
}

export interface LiveLaneOptions {
  readonly senderOf: (device: string) => DeviceSender;
  readonly canSend: () => boolean;
  readonly isFresh: (record: QueueRecord) => boolean;
  readonly onDelivered: (record: QueueRecord) => void;
  readonly onExpired: (record: QueueRecord) => void;
}

/** Sends recent readings from memory: in order and one request at a time for each device. */
export class LiveLane {
  readonly #options: LiveLaneOptions;
  /** Devices that have something to send, longest waiting first. */
  readonly #lanes = new Map<string, DeviceLane>();
  #records = 0;
  #readings = 0;
  #requests = 0;
  #isScheduled = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: LiveLaneOptions) {
    this.#options = options;
  }

  /** Whether the backlog must yield. */
  get isCongested(): boolean {
    if (this.#requests >= MAX_CONCURRENT_REQUESTS) return true;
    const cutoffMs = performance.now() - SLOW_REQUEST_MS;
    return [...this.#lanes.values()].some(({ sendingSinceMs = Infinity }) => sendingSinceMs < cutoffMs);
  }

  add(record: QueueRecord): void {
    const { device, series } = record.entry;
    let lane = this.#lanes.get(device);
    if (lane === undefined) {
      lane = { sender: this.#options.senderOf(device), waiting: [], isUrgent: false, sendingSinceMs: undefined };
      this.#lanes.set(device, lane);
    }
    lane.waiting.push(record);
    lane.isUrgent ||= series.some((each) => 'vi' in each || typeof each.v === 'boolean');
    this.#count(record, 1);
    if (lane.waiting.length > 1 && (this.#records > MAX_RECORDS || this.#readings > MAX_READINGS)) {
      for (const oldest of lane.waiting.splice(0, 1)) this.#expire(oldest);
    }
    this.wake();
  }

  /** Hands records that are no longer recent to the backlog. */
  expire(): void {
    for (const [device, lane] of this.#lanes) {
      lane.waiting = lane.waiting.filter((record) => this.#options.isFresh(record) || this.#expire(record));
      if (lane.waiting.length === 0 && lane.sendingSinceMs === undefined) this.#lanes.delete(device);
    }
  }

  wake(): void {
    if (this.#isScheduled || !this.#options.canSend()) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#dispatch();
    });
  }

  #dispatch(): void {
    if (!this.#options.canSend()) return;
    const nowMs = performance.now();
    let nextMs = Infinity;
    for (const isUrgent of [true, false]) {
      for (const [device, lane] of this.#lanes) {
        if (this.#requests >= MAX_CONCURRENT_REQUESTS) return;
        if (lane.isUrgent !== isUrgent || lane.sendingSinceMs !== undefined || lane.waiting.length === 0) continue;
        if (lane.sender.notBeforeMs <= nowMs) void this.#send(device, lane, nowMs);
        else nextMs = Math.min(nextMs, lane.sender.notBeforeMs);
      }
    }
    clearTimeout(this.#timer);
    if (nextMs < Infinity) this.#timer = setTimeout(() => this.wake(), nextMs - nowMs + 1).unref();
  }

  async #send(device: string, lane: DeviceLane, nowMs: number): Promise<void> {
    let readings = 0;
    const end = lane.waiting.findIndex(
      ({ entry }) => (readings += countReadings(entry.series)) > MAX_READINGS_PER_PACK,
    );
    const records = lane.waiting.splice(0, end < 0 ? lane.waiting.length : Math.max(1, end));
    lane.sendingSinceMs = nowMs;
    lane.sender.notBeforeMs = nowMs + MIN_REQUEST_INTERVAL_MS;
    this.#requests += 1;
    const isDone = await lane.sender.send(records.map(({ entry }) => entry));
    this.#requests -= 1;
    lane.sendingSinceMs = undefined;
    if (isDone) {
      for (const record of records) {
        this.#count(record, -1);
        this.#options.onDelivered(record);
      }
    } else lane.waiting.unshift(...records);
    this.#lanes.delete(device);
    if (lane.waiting.length > 0) this.#lanes.set(device, lane);
    this.wake();
  }

  #expire(record: QueueRecord): false {
    this.#count(record, -1);
    this.#options.onExpired(record);
    return false;
  }

  #count({ entry }: QueueRecord, sign: 1 | -1): void {
    this.#records += sign;
    this.#readings += sign * countReadings(entry.series);
  }
}
