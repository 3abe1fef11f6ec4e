import { LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import type { DiskQueue, QueueRecord } from '../queue/disk-queue.ts';
import { countReadings, newestTimeUs, type QueueEntry } from '../queue/entry.ts';
import { BacklogLane } from './backlog-lane.ts';
import type { BinaryStates } from './binary-states.ts';
import { DeviceSender, type SenderContext } from './device-sender.ts';
import { LiveLane } from './live-lane.ts';

/** Leaves time to reach the rules before a reading counts as late. */
const LIVE_WINDOW_US = LATE_READING_THRESHOLD_US - 10e6;
/**
 * The backlog has only readings that are late when signed. Rules that emit triggers skip those, so a backlog never
 * votes. Thresholds evaluate them, whereas they skip a recent reading that is out of order.
 */
const BACKLOG_AGE_US = LATE_READING_THRESHOLD_US + 2e6;

export interface ForwarderOptions extends SenderContext {
  readonly queue: DiskQueue;
  readonly binaryStates: BinaryStates;
  readonly isAdopted: (device: string) => boolean;
  readonly canVote: (metric: string) => boolean;
  /** Whether a broker may still deliver newer values than the ones known. */
  readonly isCatchingUp: () => boolean;
}

/** Queues readings and assigns them to the live lane or the backlog. */
export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #senders = new Map<string, DeviceSender>();
  readonly #live: LiveLane;
  readonly #backlog: BacklogLane;

  constructor(options: ForwarderOptions) {
    this.#options = options;
    const { queue, uplink, binaryStates, clock } = options;
    const shared = { senderOf: (device: string) => this.#senderOf(device), canSend: () => uplink.isUp };
    this.#live = new LiveLane({
      ...shared,
      isFresh: ({ entry }) => this.#ageUs(entry) < LIVE_WINDOW_US,
      onDelivered: (record) => {
        queue.settle(record);
        binaryStates.record(record.entry, 'delivered', clock.nowUs());
      },
      onExpired: (record) => this.#release(record),
    });
    this.#backlog = new BacklogLane({
      ...shared,
      queue,
      isCongested: () => this.#live.isCongested,
      dueInMs: ({ entry }) => {
        const ageUs = this.#ageUs(entry);
        // A time far ahead is due now, to be discarded.
        return ageUs < -BACKLOG_AGE_US ? 0 : (BACKLOG_AGE_US - ageUs) / 1000;
      },
      discardIfOrphaned: (record) => this.#discardIfOrphaned(record),
    });
    uplink.onUp = () => this.tick();
  }

  /** Why ingest refuses devices, for those that it does. */
  get deviceErrors(): string[] {
    return [...this.#senders.values()].flatMap(({ error }) => error ?? []);
  }

  submit(entry: QueueEntry): QueueRecord {
    const record = this.#options.queue.append(entry);
    this.route(record);
    return record;
  }

  /** Takes a new or recovered record. */
  route(record: QueueRecord): void {
    const { entry } = record;
    if (entry.held === true || this.#ageUs(entry) >= LIVE_WINDOW_US) return this.#release(record);
    this.#options.binaryStates.record(entry, 'live', this.#options.clock.nowUs());
    this.#live.add(record);
  }

  /** Call several times a second. */
  tick(): void {
    this.#live.expire();
    if (!this.#options.uplink.isUp) return;
    if (!this.#options.isCatchingUp()) this.#restate();
    this.#live.wake();
    void this.#backlog.drain();
  }

  /** Call when adoptions or keys have changed. */
  refreshDevices(): void {
    const { isAdopted, binaryStates } = this.#options;
    binaryStates.retainDevices(isAdopted);
    for (const device of this.#senders.keys()) if (!isAdopted(device)) this.#senders.delete(device);
  }

  /** Resolves when the backlog lane has stopped. Close the uplink first. */
  async close(): Promise<void> {
    await this.#backlog.drain();
  }

  /** Repeats missed binary values with the present time, except those that could then coincide in a quorum. */
  #restate(): void {
    const { binaryStates, canVote, clock } = this.#options;
    for (const { device, metric, value } of binaryStates.takeMissed()) {
      if (!canVote(metric)) this.submit({ device, series: [{ n: metric, u: null, t: clock.stampUs(), v: value }] });
    }
  }

  #release(record: QueueRecord): void {
    const { queue, binaryStates, clock } = this.#options;
    queue.release(record);
    binaryStates.record(record.entry, 'missed', clock.nowUs());
  }

  #discardIfOrphaned(record: QueueRecord): boolean {
    const { isAdopted, queue, onDiscard } = this.#options;
    const { device, series } = record.entry;
    if (isAdopted(device)) return false;
    onDiscard('not_adopted', countReadings(series), `${device}: it is no longer adopted`);
    queue.settle(record);
    return true;
  }

  #ageUs(entry: QueueEntry): number {
    const { clock } = this.#options;
    return clock.nowUs() - newestTimeUs(entry) - clock.correctionUs(entry.run);
  }

  #senderOf(device: string): DeviceSender {
    const sender = this.#senders.get(device) ?? new DeviceSender(device, this.#options);
    this.#senders.set(device, sender);
    return sender;
  }
}
