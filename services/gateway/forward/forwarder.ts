import { LATE_READING_THRESHOLD_US } from '../../../core/telemetry/reading.ts';
import type { DiskQueue, QueueRecord } from '../queue/disk-queue.ts';
import { countReadings, newestTimeUs, type QueueEntry } from '../queue/entry.ts';
import { BacklogLane } from './backlog-lane.ts';
import type { BinaryState, BinaryStates } from './binary-states.ts';
import { DeviceSender, type SenderContext } from './device-sender.ts';
import { LiveLane, type LaneLimits } from './live-lane.ts';

/** Leaves time to reach the rules before a reading counts as late. */
const LIVE_WINDOW_US = LATE_READING_THRESHOLD_US - 10e6;
/**
 * The backlog has only readings that are late when signed. Rules that emit triggers skip those, so a backlog never
 * votes. Thresholds evaluate them, whereas they skip a recent reading that is out of order.
 */
const BACKLOG_AGE_US = LATE_READING_THRESHOLD_US + 2e6;
/** If an outage delays a binary reading (such as a smoke alarm's) this long, its current value is sent again afterwards. */
const RESTATE_AFTER_US = 2e6;
/** Holds the whole live window of 200 stations, which a feed delivers at once after a stall. */
const LIVE_LIMITS: LaneLimits = { records: 20_000, readings: 3_000_000, retainedPerDevice: 1 };
const ORDERED_LIMITS: LaneLimits = { records: 20_000, readings: 60_000, retainedPerDevice: 32 };
/** The longest that the ordered lane waits for older readings in the backlog. Devices with binary values do not wait. */
const MAX_BACKLOG_WAIT_MS = 60_000;

export interface ForwarderOptions extends SenderContext {
  readonly queue: DiskQueue;
  readonly binaryStates: BinaryStates;
  readonly isAdopted: (device: string) => boolean;
  readonly canVote: (metric: string) => boolean;
  readonly isDeleted?: (state: BinaryState) => boolean;
  /** Whether a broker may still deliver newer values than the ones known. */
  readonly isCatchingUp: () => boolean;
  readonly orderedLimits?: LaneLimits;
}

/**
 * Queues readings and assigns them to a lane.
 *
 * - Live: devices that vote or send waveforms. Recent readings go first, and older ones follow in the backlog.
 * - Ordered: all other devices. Readings go oldest first, so that rules see each excursion once and with its true times.
 * - Backlog: read from disk. Has what is too old for the live lane, or exceeds the memory of the ordered lane.
 */
export class Forwarder {
  readonly #options: ForwarderOptions;
  readonly #senders = new Map<string, DeviceSender>();
  readonly #live: LiveLane;
  readonly #ordered: LiveLane;
  readonly #backlog: BacklogLane;
  /** Devices of the live lane. A device stays in one lane, because two would reorder its readings. */
  readonly #liveDevices = new Set<string>();
  /** The backlog may have readings that precede those of the ordered lane. */
  #isBacklogFirst = false;
  /** Monotonic time at which the uplink was last seen down. */
  #downMs = performance.now();

  constructor(options: ForwarderOptions) {
    this.#options = options;
    const { queue, uplink, binaryStates, clock } = options;
    const shared = { senderOf: (device: string) => this.#senderOf(device), canSend: () => uplink.isUp };
    const onDelivered = (record: QueueRecord): void => {
      queue.settle(record);
      binaryStates.record(record.entry, 'delivered', clock.nowUs());
    };
    this.#live = new LiveLane({
      ...shared,
      limits: LIVE_LIMITS,
      onDelivered,
      onExpired: (record) => this.#release(record),
    });
    this.#ordered = new LiveLane({
      ...shared,
      limits: options.orderedLimits ?? ORDERED_LIMITS,
      maxBulkRequests: 4,
      isUrgentOnly: () => this.#isBacklogFirst && performance.now() - this.#downMs < MAX_BACKLOG_WAIT_MS,
      onDelivered,
      onExpired: (record) => {
        this.#isBacklogFirst ||= !uplink.isUp;
        this.#release(record);
      },
    });
    this.#backlog = new BacklogLane({
      ...shared,
      queue,
      isCongested: () => this.#live.isCongested || this.#ordered.isCongested,
      dueInMs: ({ entry }) => {
        const ageUs = this.#ageUs(entry);
        // A time far ahead is due now, to be discarded.
        return ageUs < -BACKLOG_AGE_US ? 0 : (BACKLOG_AGE_US - ageUs) / 1000;
      },
      discardIfOrphaned: (record) => this.#discardIfOrphaned(record),
    });
    uplink.onUp = () => this.tick();
  }

  /** The metrics whose latest readings ingest rejected. */
  get rejectedValues() {
    return [...this.#senders].flatMap(([device, { rejections }]) =>
      [...rejections].map(([metric, reason]) => ({ device, metric, reason, ongoing: true })),
    );
  }

  /** Why ingest refuses devices, for those that it does. */
  get deviceErrors(): string[] {
    return [...this.#senders.values()].flatMap(({ error }) => error ?? []);
  }

  submit(entry: QueueEntry): QueueRecord {
    const record = this.#options.queue.append(entry);
    this.#route(record);
    return record;
  }

  /** Resumes the queue of an earlier run. Returns its newest records. */
  async recover(): Promise<readonly QueueRecord[]> {
    const { queue, binaryStates } = this.#options;
    const records = await queue.recover();
    const recovered = records.reduce((sum, { entry }) => sum + countReadings(entry.series), 0);
    this.#isBacklogFirst = queue.readings > recovered;
    for (const record of records) this.#route(record);
    // A sensor may have changed while the gateway was down.
    binaryStates.skipOffValues();
    return records;
  }

  /** Call several times a second. */
  tick(): void {
    const { uplink, binaryStates, clock, isCatchingUp } = this.#options;
    const nowUs = clock.nowUs();
    this.#live.retain(({ entry }) => this.#ageUs(entry, nowUs) < LIVE_WINDOW_US);
    binaryStates.markDelayed(nowUs - (uplink.isUp ? LIVE_WINDOW_US : RESTATE_AFTER_US));
    if (!uplink.isUp) {
      this.#downMs = performance.now();
      return;
    }
    if (!isCatchingUp()) this.#restate();
    this.#live.wake();
    this.#ordered.wake();
    void this.#backlog.drain().then(() => (this.#isBacklogFirst &&= !uplink.isUp));
  }

  /** Call when adoptions or keys have changed. */
  refreshDevices(): void {
    const { isAdopted, binaryStates } = this.#options;
    this.#ordered.retain(({ entry }) => isAdopted(entry.device));
    binaryStates.retainDevices(isAdopted);
    for (const device of this.#liveDevices) if (!isAdopted(device)) this.#liveDevices.delete(device);
    for (const device of this.#senders.keys()) if (!isAdopted(device)) this.#senders.delete(device);
  }

  /** Resolves when the backlog lane has stopped. Close the uplink first. */
  async close(): Promise<void> {
    await this.#backlog.drain();
  }

  #route(record: QueueRecord): void {
    const { binaryStates, canVote, clock, isAdopted } = this.#options;
    const { entry } = record;
    if (entry.series.some((each) => 'vi' in each || canVote(each.n))) this.#liveDevices.add(entry.device);
    const isLive = this.#liveDevices.has(entry.device);
    const isOld = this.#ageUs(entry) >= LIVE_WINDOW_US;
    if (entry.held === true || (isLive && isOld) || !isAdopted(entry.device)) return this.#release(record);
    binaryStates.record(entry, isOld ? 'missed' : 'live', clock.nowUs());
    (isLive ? this.#live : this.#ordered).add(record);
  }

  /** Repeats missed binary values with the present time, except deleted ones and those that could then coincide in a quorum. */
  #restate(): void {
    const { binaryStates, canVote, isDeleted, clock } = this.#options;
    const mayRestate = (state: BinaryState) => !canVote(state.metric) && isDeleted?.(state) !== true;
    for (const entry of binaryStates.takeRestatements(() => clock.stampUs(), mayRestate)) this.submit(entry);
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

  #ageUs(entry: QueueEntry, nowUs = this.#options.clock.nowUs()): number {
    return nowUs - newestTimeUs(entry) - this.#options.clock.correctionUs(entry.run);
  }

  #senderOf(device: string): DeviceSender {
    const sender = this.#senders.get(device) ?? new DeviceSender(device, this.#options);
    this.#senders.set(device, sender);
    return sender;
  }
}
