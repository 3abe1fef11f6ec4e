import { Redis } from 'ioredis';
import { publishedTransitionSchema } from '../../../contracts/alerts/alert-transition.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { fieldOf } from '../../../contracts/redis/stream-fields.ts';
import { parseTrigger, TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import { channelIn } from '../../../platform/redis/channel-in.ts';
import type { Acknowledgement } from './sensor-load.ts';

interface Alert {
  /** When it was told, Unix milliseconds. */
  readonly atMs: number;
  /** Whose triggers it is made of. */
  readonly devices: ReadonlySet<string>;
}

interface Trigger {
  readonly device: string;
  /** When it was found, and when its pack came, Unix milliseconds. */
  readonly foundMs: number;
  readonly receivedMs: number;
}

/** Ingest says when it received a pack in whole milliseconds. */
const ROUNDING_MS = 1;

/** Alerts that several sensors agree on, and how long after the acknowledgement of what caused them they were told. */
export class AlertWatch implements Disposable {
  readonly #subscriber: Redis;
  readonly #alerts: Alert[] = [];

  private constructor(subscriber: Redis) {
    this.#subscriber = subscriber;
  }

  static async open(redisUrl: string): Promise<AlertWatch> {
    const watch = new AlertWatch(new Redis(redisUrl));
    watch.#subscriber.on('message', (_channel: string, message: string) => watch.#note(message));
    await watch.#subscriber.subscribe(channelIn(watch.#subscriber, redisChannels.alerts));
    return watch;
  }

  /** Of those that were raised since then, milliseconds; 0 where the alert was faster than the acknowledgement. */
  async latenciesMs(
    redis: Redis,
    sinceMs: number,
    acknowledgementsOf: (device: string) => readonly Acknowledgement[],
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

  #note(message: string): void {
    const atMs = Date.now();
    const { kind, rule_kind: ruleKind, evidence } = publishedTransitionSchema.parse(JSON.parse(message));
    if (kind !== 'raised' || ruleKind !== 'quorum') return;
    this.#alerts.push({ atMs, devices: new Set(evidence.readings.map(({ device }) => device)) });
  }
}

/** In the order in which they were found. */
async function readTriggers(redis: Redis, sinceMs: number): Promise<readonly Trigger[]> {
  const entries = await redis.xrange(redisKeys.triggers, String(Math.floor(sinceMs)), '+');
  return entries.flatMap(([id, fields]) => {
    const logged = parseTrigger(id, fieldOf(fields, TRIGGER_FIELD) ?? '');
    if (logged === undefined) return [];
    const { device } = logged.news.trigger;
    return [{ device, foundMs: Number(id.split('-')[0]), receivedMs: logged.receivedUs / 1000 }];
  });
}
