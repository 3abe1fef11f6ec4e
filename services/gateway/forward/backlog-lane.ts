import { setTimeout as delay } from 'node:timers/promises';
import type { DiskQueue, QueueRecord } from '../queue/disk-queue.ts';
import { countReadings } from '../queue/entry.ts';
import type { DeviceSender } from './device-sender.ts';
import { splitIntoPacks } from './series.ts';

const CONCURRENT_REQUESTS = 4;
/** Ingest's default quotas are 50 requests a second for a device and 1,000 for an address. */
const DEVICE_REQUESTS_PER_S = 20;
const REQUESTS_PER_S = 200;
const READINGS_PER_S = 50_000;
/** A device that must wait longer than this is skipped, and its records are offered again later. */
const MAX_INLINE_WAIT_MS = 1000;
const CONGESTION_PAUSE_MS = 200;

export interface BacklogLaneOptions {
  readonly queue: DiskQueue;
  readonly senderOf: (device: string) => DeviceSender;
  readonly canSend: () => boolean;
  readonly isCongested: () => boolean;
  /** Time until a record may be sent as backlog; not positive if it may be sent now. */
  readonly dueInMs: (record: QueueRecord) => number;
  /** Settles the record and returns true if it must not be sent at all. */
  readonly discardIfOrphaned: (record: QueueRecord) => boolean;
}

/** Uploads the queue's segments oldest first, in full packs, paced so that live readings keep their quota. */
export class BacklogLane {
  readonly #options: BacklogLaneOptions;
  #running: Promise<void> | undefined;
  #nextRequestMs = 0;

  constructor(options: BacklogLaneOptions) {
    this.#options = options;
  }

  /** Resolves when nothing more can be sent for now. */
  drain(): Promise<void> {
    this.#running ??= this.#drainSegments().finally(() => (this.#running = undefined));
    return this.#running;
  }

  async #drainSegments(): Promise<void> {
    const { queue, canSend, dueInMs, discardIfOrphaned } = this.#options;
    while (canSend()) {
      const batch = await queue.nextBacklog();
      if (batch === undefined) return;
      let retryInMs = Infinity;
      const byDevice = new Map<string, QueueRecord[]>();
      for (const record of batch.records) {
        if (discardIfOrphaned(record)) continue;
        const waitMs = dueInMs(record);
        const { device } = record.entry;
        if (waitMs > 0) retryInMs = Math.min(retryInMs, waitMs);
        else if (byDevice.get(device)?.push(record) === undefined) byDevice.set(device, [record]);
      }
      const devices = byDevice.entries();
      const work = async (): Promise<void> => {
        for (const [device, records] of devices) {
          const waitMs = await this.#sendDevice(device, records);
          retryInMs = Math.min(retryInMs, waitMs);
        }
      };
      await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, work));
      await batch.finish(canSend() ? Math.max(MAX_INLINE_WAIT_MS, retryInMs) : 0);
    }
  }

  /** Returns the time after which the rest can be sent; Infinity if nothing is left. */
  async #sendDevice(device: string, records: readonly QueueRecord[]): Promise<number> {
    const { queue, senderOf, canSend, isCongested } = this.#options;
    const sender = senderOf(device);
    const waitMs = () => Math.max(sender.notBeforeMs, sender.backlogNotBeforeMs) - performance.now();
    for (const pack of splitIntoPacks(records, ({ entry }) => countReadings(entry.series))) {
      if (!canSend() || waitMs() > MAX_INLINE_WAIT_MS) return waitMs();
      const entries = pack.map(({ entry }) => entry);
      const readings = entries.reduce((sum, { series }) => sum + countReadings(series), 0);
      const pauseMs = Math.max(waitMs(), this.#reserve(readings)) + (isCongested() ? CONGESTION_PAUSE_MS : 0);
      if (pauseMs > 0) await delay(pauseMs);
      sender.backlogNotBeforeMs = Math.max(sender.backlogNotBeforeMs, performance.now() + 1000 / DEVICE_REQUESTS_PER_S);
      if (!canSend() || !(await sender.send(entries))) return waitMs();
      for (const record of pack) queue.settle(record);
    }
    return Infinity;
  }

  /** Returns the time until the request's turn. */
  #reserve(readings: number): number {
    const nowMs = performance.now();
    const turnMs = Math.max(nowMs, this.#nextRequestMs);
    this.#nextRequestMs = turnMs + 1000 * Math.max(1 / REQUESTS_PER_S, readings / READINGS_PER_S);
    return turnMs - nowMs;
  }
}
