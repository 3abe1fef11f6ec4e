/**
 * Tells a process when the database has changed, so that a poll can doze until then. Workers publish the database's
 * snapshot, which differs after any commit by any program, and repeat it, which makes up for a message that was lost.
 */
import { redisChannels } from '../../contracts/redis/redis-keys.ts';
import { Activity } from '../lifecycle/ticks.ts';
import { isDozing } from '../lifecycle/solo.ts';
import type { Logger } from '../log/logger.ts';
import { keepSubscribed } from './keep-subscribed.ts';
import { openSubscriber, type Redis, type RedisConnection, type RedisOptions } from './open-redis.ts';
import { databaseScopedChannel } from './scoped-channel.ts';

/** Just under two seconds, so that a poll on that tick is not too early. */
const REPEAT_AFTER_MS = 1900;
/** Bounds how much later a change is noticed just after the last worker has stopped. */
const SILENT_AFTER_MS = 2500;

export class SnapshotPublisher {
  readonly #redis: Redis;
  #published = { snapshot: '', atMs: -Infinity };

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  /** Call after each poll of the database. Does not wait for Redis, and never fails. Returns whether the snapshot is new. */
  report(snapshot: string): boolean {
    const atMs = performance.now();
    const isNew = snapshot !== this.#published.snapshot;
    if (!isNew && atMs - this.#published.atMs < REPEAT_AFTER_MS) return false;
    this.#published = { snapshot, atMs };
    const channel = databaseScopedChannel(this.#redis, redisChannels.databaseSnapshot);
    this.#redis.publish(channel, snapshot).catch(() => undefined);
    return isNew;
  }
}

export class DatabaseChangeListener implements Disposable {
  /** Noted after each change. Stays active while no worker publishes snapshots (0.6.0 does not), so that polls go on. */
  readonly changes = new Activity();
  readonly #subscriber: RedisConnection;
  #snapshot: string | undefined;
  #silence: NodeJS.Timeout | undefined;

  /** Subscribes in the background, so that startup does not depend on Redis. */
  constructor(options: Omit<RedisOptions, 'mode'>, log: Logger) {
    this.changes.hold();
    this.#subscriber = openSubscriber(options, log);
    this.#subscriber.on('message', (_channel: string, snapshot: string) => this.#receive(snapshot));
    this.#subscriber.on('close', () => this.#loseContact());
    const channel = databaseScopedChannel(this.#subscriber, redisChannels.databaseSnapshot);
    keepSubscribed(this.#subscriber, channel, log).catch((error: unknown) =>
      log.debug({ err: error, channel }, 'not subscribed yet'),
    );
  }

  /** For a poll that has left part of a change to its next run. */
  repeatChange(): void {
    if (this.#snapshot !== undefined) this.changes.note();
  }

  [Symbol.dispose](): void {
    this.#subscriber.removeAllListeners('message').disconnect();
    clearTimeout(this.#silence);
  }

  #receive(snapshot: string): void {
    clearTimeout(this.#silence);
    // While this process dozes, so does the worker.
    this.#silence = setTimeout(() => (isDozing() ? this.#silence?.refresh() : this.#loseContact()), SILENT_AFTER_MS);
    if (snapshot === this.#snapshot) return;
    this.#snapshot = snapshot;
    this.changes.note();
  }

  #loseContact(): void {
    this.#snapshot = undefined;
    this.changes.hold();
  }
}
