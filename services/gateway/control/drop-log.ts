import { GATEWAY_LIMITS, type SensorDrop } from '../../../contracts/protocol/gateway.ts';
import type { DecodeResult } from '../sources/decoder.ts';
import { traitsOf } from '../sources/drop-codes.ts';

/** Stands for every metric of a sensor whose latest message could not be read. */
export const ALL_METRICS = '*';
const MAX_TOPICS = 4 * GATEWAY_LIMITS.adoptedSensors;
const MAX_LOST_METRICS = 4 * GATEWAY_LIMITS.values;
/** A sensor counts as still sending until it has missed this many messages, and at least for `MIN_SILENCE_S`. */
const MISSED_MESSAGES = 3;
const MIN_SILENCE_S = 60;

interface LostMessage {
  readonly reason: string;
  readonly atS: number;
  /** The time since the lost message before it, or 0. */
  readonly gapS: number;
}

/** Why each sensor's values were dropped since the gateway started. A later message does not erase a reason. */
export class DropLog {
  /** By sensor, then by code and metric. Least recent first. */
  readonly #drops = new Map<string, Map<string, SensorDrop>>();
  /** The sensors last heard on each topic, for a message that is too broken to name its own. */
  readonly #senders = new Map<string, readonly string[]>();
  /** By sensor and metric: why the latest value was dropped, and how many in a row. */
  readonly #latest = new Map<string, Map<string, { reason: string; count: number }>>();
  /** By sensor: its latest message, if that had losses and no reading. */
  readonly #lostMessages = new Map<string, LostMessage>();

  record(topic: string | undefined, atS: number, result: DecodeResult): void {
    const { source, devices, dropped } = result;
    // All sensors of an rtl_433 receiver share its topic.
    if (topic !== undefined && devices.length > 0 && source !== 'rtl_433' && !topic.endsWith('/config')) {
      if (this.#senders.size >= MAX_TOPICS) this.#senders.clear();
      this.#senders.set(topic, devices);
    }
    const senders = devices.length > 0 ? devices : (this.#senders.get(topic ?? '') ?? []);
    const lossesBySensor = this.#recordLatest(result, senders);
    this.#recordLostMessages(lossesBySensor, result, atS);
    for (const { code, message, device, metric = '' } of dropped) {
      // What occurs in normal operation gets one entry per code, and is the first to make room.
      const key = traitsOf(code).kind === 'ignored' ? code : `${code} ${metric}`;
      for (const sensor of device === undefined ? senders : [device]) {
        const drops = this.#drops.get(sensor) ?? new Map<string, SensorDrop>();
        const count = (drops.get(key)?.count ?? 0) + 1;
        drops.delete(key);
        this.#drops.set(sensor, drops.set(key, { code, reason: message, count, at: Math.max(0, atS) }));
        if (drops.size <= GATEWAY_LIMITS.drops) continue;
        const keys = [...drops.keys()];
        drops.delete(keys.find((each) => !each.includes(' ')) ?? keys[0] ?? '');
      }
    }
  }

  get size(): number {
    return this.#drops.size;
  }

  /** Newest first. */
  of(sensor: string): SensorDrop[] {
    return [...(this.#drops.get(sensor)?.values() ?? [])].reverse();
  }

  /** The metrics whose latest value was dropped, with the reason. */
  latestOf(sensor: string) {
    return [...(this.#latest.get(sensor) ?? [])];
  }

  /** Why nothing is stored of a sensor that is still sending. */
  ongoingLossOf(sensor: string, nowS: number): string | undefined {
    const lost = this.#lostMessages.get(sensor);
    if (lost === undefined) return undefined;
    return nowS - lost.atS <= Math.max(MIN_SILENCE_S, MISSED_MESSAGES * lost.gapS) ? lost.reason : undefined;
  }

  /** A mapping has replaced these reasons. A field that it does not cover is reported again with its next value. */
  forgetUnmapped(sensor: string): void {
    const drops = this.#drops.get(sensor);
    for (const [key, { code }] of drops ?? []) if (code === 'unmapped' || code === 'text') drops?.delete(key);
    this.#latest.delete(sensor);
    this.#lostMessages.delete(sensor);
  }

  retain(isKnown: (sensor: string) => boolean): void {
    for (const sensor of this.#drops.keys()) if (!isKnown(sensor)) this.#drops.delete(sensor);
    for (const sensor of this.#latest.keys()) if (!isKnown(sensor)) this.#latest.delete(sensor);
    for (const sensor of this.#lostMessages.keys()) if (!isKnown(sensor)) this.#lostMessages.delete(sensor);
  }

  #recordLostMessages(reasons: ReadonlyMap<string, string>, { readings }: DecodeResult, atS: number): void {
    for (const [sensor, reason] of reasons) {
      const gapS = atS - (this.#lostMessages.get(sensor)?.atS ?? atS);
      this.#lostMessages.set(sensor, { reason, atS, gapS });
    }
    if (this.#lostMessages.size > 0) for (const { device } of readings) this.#lostMessages.delete(device);
  }

  /** @returns a reason for each sensor that has lost a value */
  #recordLatest(
    { dropped, readings, fields = [], losses = [] }: DecodeResult,
    senders: readonly string[],
  ): Map<string, string> {
    const reasons = new Map<string, string>();
    const count = (sensor: string, metric: string, reason: string): void => {
      this.#countLoss(sensor, metric, reason);
      reasons.set(sensor, reason);
    };
    if (this.#latest.size > 0) {
      for (const { device, metric } of readings) this.#latest.get(device)?.delete(metric);
      for (const { device, metric = '', code } of fields) {
        this.#latest.get(device)?.delete(ALL_METRICS);
        if (code === 'ignored_text') this.#latest.get(device)?.delete(metric);
      }
    }
    for (const { device, metric, message } of losses)
      if (device !== undefined && metric !== undefined) count(device, metric, message);
    const unread = fields.length === 0 ? dropped.find(({ code }) => traitsOf(code).hidesFields) : undefined;
    if (unread === undefined) return reasons;
    for (const sensor of unread.device === undefined ? senders : [unread.device])
      count(sensor, ALL_METRICS, unread.message);
    return reasons;
  }

  #countLoss(sensor: string, metric: string, reason: string): void {
    const reasons = this.#latest.get(sensor) ?? new Map<string, { reason: string; count: number }>();
    const count = (reasons.get(metric)?.count ?? 0) + 1;
    reasons.delete(metric);
    this.#latest.set(sensor, reasons.set(metric, { reason, count }));
    // Fields that never became metrics must not keep out one that did.
    for (const oldest of reasons.keys()) {
      if (reasons.size <= MAX_LOST_METRICS) break;
      reasons.delete(oldest);
    }
  }
}
