import type { GatewayClock } from './clock.ts';
import type { AdoptedDevice, AdoptionChange, Adoptions } from './control/adoptions.ts';
import type { Inventory } from './control/inventory.ts';
import { renameMetric } from './control/rename-metric.ts';
import type { BinaryStates } from './forward/binary-states.ts';
import { ChannelJoiner } from './forward/channel-joiner.ts';
import type { Forwarder } from './forward/forwarder.ts';
import { splitSeries, toScalarSeries, toWaveformSeries } from './forward/series.ts';
import type { InputMessage, MessageHandler } from './inputs/input.ts';
import type { Receipts } from './inputs/receipts.ts';
import type { RetainedCopies } from './inputs/retained-copies.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { DiskQueue, QueueRecord } from './queue/disk-queue.ts';
import type { QueueEntry } from './queue/entry.ts';
import {
  isPlainSource,
  type DecodedReading,
  type DecodeResult,
  type MessageDecoder,
  type SourceMessage,
} from './sources/decoder.ts';
import { traitsOf } from './sources/drop-codes.ts';
import { isState } from './sources/judge-retained.ts';
import { tooLarge } from './sources/size-limits.ts';

export interface MessageRouterOptions {
  readonly decoder: MessageDecoder;
  readonly clock: GatewayClock;
  readonly adoptions: Adoptions;
  readonly inventory: Inventory;
  readonly forwarder: Forwarder;
  readonly binaryStates: BinaryStates;
  readonly queue: DiskQueue;
  readonly receipts: Receipts;
  readonly copies: RetainedCopies;
  readonly metrics: GatewayMetrics;
}

const MAX_TAKEN_OVER_AGE_S = 600;

type EntryFlags = Omit<QueueEntry, 'series'>;

/** A replacement's states and recent values count from when it takes over. What it measured before that was elsewhere. */
function takeOver(readings: readonly DecodedReading[], nowS: number): DecodedReading[] {
  return readings
    .filter(
      (reading) => isState(reading) || typeof reading.value === 'string' || nowS - reading.time <= MAX_TAKEN_OVER_AGE_S,
    )
    .map((reading) => ({ ...reading, time: nowS, timeSource: 'arrival' }));
}

/** Decodes each message, records it for the console, and queues the readings of adopted sensors. */
export class MessageRouter {
  readonly #options: MessageRouterOptions;
  readonly #joiner: ChannelJoiner;

  constructor(options: MessageRouterOptions) {
    this.#options = options;
    this.#joiner = new ChannelJoiner((device, joined) => {
      for (const series of splitSeries(joined)) options.forwarder.submit({ device, series });
    });
  }

  readonly handle: MessageHandler = (message) => {
    const { clock, inventory, metrics, queue, adoptions, copies } = this.#options;
    const copy = copies.inspect(message);
    if (copy === 'superseded') return () => Promise.resolve();
    const at = clock.stampUs() / 1e6;
    const result = message.isTruncated === true ? tooLarge(message.path) : this.#decode({ ...message, at, copy });
    copies.record(message, result);
    inventory.record(message, at, result);
    message.onDecoded?.(result, (sensor) => adoptions.deviceOf(sensor) !== undefined);
    metrics.messages.labels(result.source ?? 'unknown').inc();
    for (const { code } of result.dropped)
      if (traitsOf(code).kind !== 'warning') metrics.decodeDrops.labels(code).inc();
    const readings = result.readings.filter(({ device }) => adoptions.deviceOf(device) !== undefined);
    if (readings.length > 0) metrics.queued.inc(readings.length);
    const records = result.source === 'raspberry-shake' ? this.#queueChannel(readings) : this.#queue(message, readings);
    return () => Promise.all(records.map((record) => queue.whenSafe(record)));
  };

  /** Call when the decoder has the new adoptions. */
  followAdoptions(changes: readonly AdoptionChange[]): void {
    const { adoptions, inventory } = this.#options;
    inventory.forgetRemovedMetrics((sensor) => adoptions.deviceOf(sensor) === undefined);
    for (const change of changes) this.#startSensor(change);
  }

  flush(): void {
    this.#joiner.flushAll();
  }

  #startSensor({ adopted, isNewSensor, isReplacement }: AdoptionChange): void {
    const { decoder, inventory, binaryStates, copies } = this.#options;
    if (isReplacement) binaryStates.retainDevices((device) => device !== adopted.device);
    if (isNewSensor) {
      this.#queue({ isBacklog: true }, this.#latestValuesOf(adopted, isReplacement));
      binaryStates.skipOffValues(adopted.device);
      return;
    }
    // Under the same id, nothing tells the new hardware's last values from the old one's.
    copies.supersede(decoder.topicsOf(adopted.sensor));
    decoder.forgetMetrics(adopted.sensor);
    inventory.forget(adopted.sensor);
  }

  /** A newly adopted sensor's last values. It may send only changes, or sleep for a day. */
  #latestValuesOf(adopted: AdoptedDevice, isReplacement: boolean): DecodedReading[] {
    const { sensor, fields, metrics = {}, metric_origins: origins = {} } = adopted;
    const { decoder, inventory, clock } = this.#options;
    const source = decoder.device(sensor)?.source;
    if (source === 'raspberry-shake') return [];
    if (fields !== null) inventory.remapLatestValues(sensor, fields);
    const latest = inventory.latestValues(sensor);
    // The replaced sensor may have been another gateway's.
    if (isReplacement || latest.some(({ time }) => time < (adopted.replaced_at ?? 0)))
      return takeOver(latest, clock.stampUs() / 1e6);
    if (!isPlainSource(source) || Object.keys(metrics).length === 0) return latest;
    // These were named before the gateway knew under which names the device that they continue is stored.
    if (Object.keys(origins).length > 0) return latest.filter(({ metric }) => Object.hasOwn(origins, metric));
    return latest.every(({ metric }) => Object.hasOwn(metrics, metric)) ? latest : [];
  }

  #queueChannel(samples: readonly DecodedReading[]): QueueRecord[] {
    const { adoptions, decoder } = this.#options;
    const sensor = samples[0]?.device ?? '';
    const device = adoptions.deviceOf(sensor);
    if (device !== undefined)
      this.#joiner.add(device, toWaveformSeries(samples), decoder.device(sensor)?.metrics.length ?? 1);
    return [];
  }

  #decode(message: SourceMessage): DecodeResult {
    const result = this.#options.decoder.decode({ ...message, storedStateOf: this.#storedStateOf });
    // A wrong clock must not cost an alarm. The drop reason stays, since it tells the operator about the clock.
    const readings = [...result.readings, ...(result.futureAlarms ?? [])];
    return { ...result, readings: readings.map((reading) => this.#afterStoredState(reading, message)) };
  }

  /**
   * Compares an on/off reading with the stored state, which the decoder forgets at a restart. Marks a retained copy of
   * it as restated, and dates a change with the same timestamp just after it.
   */
  #afterStoredState(reading: DecodedReading, { retained }: SourceMessage): DecodedReading {
    const { device, metric, value, time } = reading;
    const stored = typeof value === 'boolean' ? this.#storedStateOf(device, metric) : undefined;
    if (retained === true && stored?.value === value) return { ...reading, isRestated: true };
    return stored?.time === time && stored.value !== value ? { ...reading, time: time + 0.001 } : reading;
  }

  readonly #storedStateOf = (sensor: string, metric: string) => {
    const { adoptions, binaryStates } = this.#options;
    const device = adoptions.deviceOf(sensor);
    const state = device === undefined ? undefined : binaryStates.find(device, this.#storedNameOf(sensor, metric));
    if (state === undefined || adoptions.isOfFormerHardware(state)) return undefined;
    return { value: state.value, time: state.timeUs / 1e6, isDeleted: adoptions.isDeleted(state) };
  };

  #storedNameOf(sensor: string, metric: string): string {
    const { adoptions, decoder } = this.#options;
    const fields = adoptions.fieldsOf(sensor);
    const device = fields === null ? undefined : decoder.device(sensor);
    return fields === null || device === undefined ? metric : renameMetric(device, fields, metric);
  }

  #queue(message: Omit<InputMessage, 'payload'>, readings: readonly DecodedReading[]): QueueRecord[] {
    const { adoptions, clock, forwarder, receipts } = this.#options;
    const isOfUnknownAge = message.isBacklog === true || message.retained === true;
    const groups = new Map<string, { readonly flags: EntryFlags; readonly readings: DecodedReading[] }>();
    for (const each of readings) {
      const reading = { ...each, metric: this.#storedNameOf(each.device, each.metric) };
      const isStamped = reading.timeSource === 'arrival';
      const flags: EntryFlags = {
        device: adoptions.deviceOf(reading.device) ?? reading.device,
        ...(isStamped && isOfUnknownAge && adoptions.canVote(reading.metric) && { held: true }),
        ...(isStamped && !clock.isSynchronised && { run: clock.run }),
      };
      const key = JSON.stringify(flags);
      if (groups.get(key)?.readings.push(reading) === undefined) groups.set(key, { flags, readings: [reading] });
    }
    const entries = [...groups.values()].flatMap((group) =>
      splitSeries(toScalarSeries(group.readings)).map((series) => ({ ...group.flags, series })),
    );
    const { receipt } = message;
    if (receipt !== undefined && entries.length > 0) receipts.add(receipt);
    // The receipt is written last: after a crash in between, the message must be processed again.
    return entries.map((entry, index) =>
      forwarder.submit(receipt !== undefined && index === entries.length - 1 ? { ...entry, receipt } : entry),
    );
  }
}
