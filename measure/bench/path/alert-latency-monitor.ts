import { Redis } from 'ioredis';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { parseTriggerLogEntry, TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import type { PackAckTiming } from './sensor-load.ts';

interface Alert {
  /** Time the alert was received, in Unix milliseconds. */
  readonly atMs: number;
  /** Devices whose triggers formed the alert. */
  readonly devices: ReadonlySet<string>;
}

interface Trigger {
  readonly device: string;
  /** Detection time of the trigger and ingest time of its pack, in Unix milliseconds. */
  readonly foundMs: number;
  readonly receivedMs: number;
}

/** Ingest records receive times in integer milliseconds. */
const ROUNDING_MS = 1;

/** Measures quorum alert latency, from the acknowledgement of the pack that caused the alert. */
export class AlertLatencyMonitor implements Disposable {
  readonly #subscriber: Redis;
  readonly #alerts: Alert[] = [];

  private constructor(subscriber: Redis) {
    this.#subscriber = subscriber;
  }

  static async open(redisUrl: string): Promise<AlertLatencyMonitor> {
    const watch = new AlertLatencyMonitor(new Redis(redisUrl));
    watch.#subscriber.on('message', (_channel: string, message: string) => watch.#onMessage(message));
    await watch.#subscriber.subscribe(databaseScopedChannel(watch.#subscriber, redisChannels.alerts));
    return watch;
  }

  /** Latencies of the alerts raised since `sinceMs`; 0 if an alert arrived before the acknowledgement. */
  async latenciesMs(
    redis: Redis,
    sinceMs: number,
    acknowledgementsOf: (device: string) => readonly PackAckTiming[],
  ): Promise<readonly number[]> {
    const triggers = await readTriggers(redis, sinceMs);
    return this.#alerts
      .filter(({ atMs }) => atMs >= sinceMs)
      .flatMap(({ atMs, devices }) => {
        const cause = triggers.findLast(({ device, foundMs }) => foundMs <= atMs && devices.has(device));
        const pack =
          cause &&
          acknowledgementsOf(cause.device).findLast(({ sentAtMs }) => sentAtMs <= cause.receivedMs + ROUNDING_MS);
        return pack === undefined ? [] : [Math.max(0, atMs - pack.atMs)];
      });
  }

  [Symbol.dispose](): void {
    this.#subscriber.disconnect();
  }

  #onMessage(message: string): void {
    const atMs = Date.now();
    const { kind, rule_kind: ruleKind, evidence } = publishedTransitionSchema.parse(JSON.parse(message));
    if (kind !== 'raised' || ruleKind !== 'quorum') return;
    this.#alerts.push({ atMs, devices: new Set(evidence.readings.map(({ device }) => device)) });
  }
}

/** Reads the triggers in detection order. */
async function readTriggers(redis: Redis, sinceMs: number): Promise<readonly Trigger[]> {
  const entries = await redis.xrange(redisKeys.triggers, String(Math.floor(sinceMs)), '+');
  return entries.flatMap(([id, fields]) => {
    const logged = parseTriggerLogEntry(id, streamFieldValue(fields, TRIGGER_FIELD) ?? '');
    if (logged === undefined) return [];
    const { device } = logged.news.trigger;
    return [{ device, foundMs: Number(id.split('-')[0]), receivedMs: logged.receivedUs / 1000 }];
  });
}
