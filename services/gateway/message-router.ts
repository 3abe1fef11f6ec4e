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
import type { GatewayMetrics } from './metrics.ts';
import type { DiskQueue, QueueRecord } from './queue/disk-queue.ts';
import type { QueueEntry } from './queue/entry.ts';
import { isPlainSource, type DecodedReading, type DecodeResult, type MessageDecoder } from './sources/decoder.ts';
import { traitsOf } from './sources/drop-codes.ts';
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
  readonly metrics: GatewayMetrics;
}

const MAX_TAKEN_OVER_AGE_S = 600;

type EntryFlags = Omit<QueueEntry, 'series'>;

/** A wrong clock must not cost an alarm. The drop reason stays, since it tells the operator about the clock. */
const withFutureAlarms = (result: DecodeResult): DecodeResult =>
  result.futureAlarms === undefined ? result : { ...result, readings: [...result.readings, ...result.futureAlarms] };

/** A replacement's states and recent values count from when it takes over. Earlier readings are the old hardware's to rules. */
function asTakenOver(reading: DecodedReading, nowS: number): DecodedReading {
  const isCurrent = typeof reading.value !== 'number' || nowS - reading.time <= MAX_TAKEN_OVER_AGE_S;
  return isCurrent ? { ...reading, time: nowS, timeSource: 'arrival' } : reading;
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
    const { decoder, clock, inventory, metrics, queue, adoptions } = this.#options;
    const at = clock.stampUs() / 1e6;
    const result =
      message.isTruncated === true
        ? tooLarge(message.path)
        : this.#withMissedChanges(withFutureAlarms(decoder.decode({ ...message, at })));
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

  startSensor({ adopted, isNewSensor, isReplacement }: AdoptionChange): void {
    const { decoder, inventory, binaryStates } = this.#options;
    if (isReplacement) binaryStates.retainDevices((device) => device !== adopted.device);
    if (isNewSensor) {
      this.#queue({ isBacklog: true }, this.#latestValuesOf(adopted, isReplacement));
      binaryStates.skipOffValues(adopted.device);
      return;
    }
    // Under the same id, nothing tells the new hardware's last values from the old one's.
    decoder.forgetMetrics(adopted.sensor);
    inventory.forget(adopted.sensor);
  }

  flush(): void {
    this.#joiner.flushAll();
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
      return latest.map((reading) => asTakenOver(reading, clock.stampUs() / 1e6));
    if (!isPlainSource(source) || Object.keys(metrics).length === 0) return latest;
    // These were named before the gateway knew under which names the device that they continue is stored.
    const stored = latest.filter(({ metric }) => Object.hasOwn(metrics, metric));
    return stored.length === latest.length || Object.keys(origins).length > 0 ? stored : [];
  }

  #queueChannel(samples: readonly DecodedReading[]): QueueRecord[] {
    const { adoptions, decoder } = this.#options;
    const sensor = samples[0]?.device ?? '';
    const device = adoptions.deviceOf(sensor);
    if (device !== undefined)
      this.#joiner.add(device, toWaveformSeries(samples), decoder.device(sensor)?.metrics.length ?? 1);
    return [];
  }

  /**
   * Compares on/off values with the saved states, because the decoder forgets values at a restart. Takes the retained ones that
   * changed meanwhile, and dates a change that has the time of the saved state after it.
   */
  #withMissedChanges(result: DecodeResult): DecodeResult {
    const changes = result.retainedStates?.filter((state) => (this.#changeAfterUs(state) ?? -1) >= 0) ?? [];
    const readings = [...result.readings, ...changes].map((reading) =>
      this.#changeAfterUs(reading) === 0 ? { ...reading, time: reading.time + 0.001 } : reading,
    );
    const dropped = result.dropped.filter(({ code }) => code !== 'retained' || changes.length === 0);
    return { ...result, readings, dropped };
  }

  #changeAfterUs(reading: DecodedReading): number | undefined {
    const { adoptions, binaryStates } = this.#options;
    const device = adoptions.deviceOf(reading.device);
    if (device === undefined || typeof reading.value !== 'boolean') return undefined;
    const timeUs = Math.round(reading.time * 1e6);
    return binaryStates.changeAfterUs(device, this.#renamed(reading).metric, reading.value, timeUs);
  }

  #renamed(reading: DecodedReading): DecodedReading {
    const { adoptions, decoder } = this.#options;
    const fields = adoptions.fieldsOf(reading.device);
    const device = fields === null ? undefined : decoder.device(reading.device);
    return fields === null || device === undefined
      ? reading
      : { ...reading, metric: renameMetric(device, fields, reading.metric) };
  }

  #queue(message: Omit<InputMessage, 'payload'>, readings: readonly DecodedReading[]): QueueRecord[] {
    const { adoptions, clock, forwarder, receipts } = this.#options;
    const isOfUnknownAge = message.isBacklog === true || message.retained === true;
    const groups = new Map<string, { readonly flags: EntryFlags; readonly readings: DecodedReading[] }>();
    for (const reading of readings.map((each) => this.#renamed(each))) {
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
