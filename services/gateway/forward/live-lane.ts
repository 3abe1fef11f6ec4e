import { MAX_READINGS_PER_PACK } from '../../../core/telemetry/reading.ts';
import type { QueueRecord } from '../queue/disk-queue.ts';
import { countReadings } from '../queue/entry.ts';
import type { DeviceSender } from './device-sender.ts';

const MAX_CONCURRENT_REQUESTS = 32;
/** Keeps a device at half of ingest's default quota. What arrives in between shares the next pack. */
const MIN_REQUEST_INTERVAL_MS = 40;
/** A request with more records than this is a bulk request. */
const BULK_RECORDS = 50;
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

/** Memory bounds. Beyond them a device's oldest records go to the backlog, except for its last `retainedPerDevice`. */
export interface LaneLimits {
  readonly records: number;
  readonly readings: number;
  readonly retainedPerDevice: number;
}

export interface LiveLaneOptions {
  readonly limits: LaneLimits;
  /** Many full packs at once would all time out on a slow link. Devices with little to send are not held up. */
  readonly maxBulkRequests?: number;
  readonly senderOf: (device: string) => DeviceSender;
  readonly canSend: () => boolean;
  /** While this returns true, only urgent devices (those with binary readings or waveforms) are forwarded. */
  readonly isUrgentOnly?: () => boolean;
  readonly onDelivered: (record: QueueRecord) => void;
  readonly onExpired: (record: QueueRecord) => void;
}

/** Sends readings from memory: in order and one request at a time for each device. */
export class LiveLane {
  readonly #options: LiveLaneOptions;
  /** Devices that have something to send, longest waiting first. */
  readonly #lanes = new Map<string, DeviceLane>();
  #records = 0;
  #readings = 0;
  #requests = 0;
  #bulkRequests = 0;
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
    const { records, readings, retainedPerDevice } = this.#options.limits;
    if (lane.waiting.length > retainedPerDevice && (this.#records > records || this.#readings > readings)) {
      for (const oldest of lane.waiting.splice(0, 1)) this.#expire(oldest);
    }
    this.wake();
  }

  /** Hands all other waiting records to the backlog. */
  retain(isRetained: (record: QueueRecord) => boolean): void {
    for (const [device, lane] of this.#lanes) {
      lane.waiting = lane.waiting.filter((record) => isRetained(record) || this.#expire(record));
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
    for (const isUrgent of this.#options.isUrgentOnly?.() === true ? [true] : [true, false]) {
      for (const [device, lane] of this.#lanes) {
        if (this.#requests >= MAX_CONCURRENT_REQUESTS) return;
        if (lane.isUrgent !== isUrgent || lane.sendingSinceMs !== undefined || lane.waiting.length === 0) continue;
        if (lane.waiting.length > BULK_RECORDS && this.#bulkRequests >= (this.#options.maxBulkRequests ?? Infinity))
          continue;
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
    const bulk = records.length > BULK_RECORDS ? 1 : 0;
    this.#requests += 1;
    this.#bulkRequests += bulk;
    const isDone = await lane.sender.send(records.map(({ entry }) => entry));
    this.#requests -= 1;
    this.#bulkRequests -= bulk;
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
