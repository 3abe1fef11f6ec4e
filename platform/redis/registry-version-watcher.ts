import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { Logger } from '../log/logger.ts';
import { databaseScopedChannel } from './scoped-channel.ts';
import { keepSubscribed } from './keep-subscribed.ts';
import type { Redis, RedisConnection } from './open-redis.ts';
import { repeat } from '../lifecycle/ticks.ts';
import { UNTIL_COMMIT } from '../lifecycle/solo.ts';

/** Poll interval for changes whose Pub/Sub announcement was lost. */
const POLL_INTERVAL_MS = 1000;

export interface RegistryVersionWatcherOptions {
  readonly redis: Redis;
  /** Dedicated connection: a subscriber cannot run other commands. */
  readonly subscriber: RedisConnection;
  readonly onChange: () => void;
  /** Called when a version is fully projected. A projection that release 0.2.0 left is completed under the same version. */
  readonly onCompleted?: () => void;
  readonly log: Logger;
}

/** Watches the registry version through Pub/Sub, with polling as a fallback. */
export class RegistryVersionWatcher {
  readonly #options: RegistryVersionWatcherOptions;
  #version: number | undefined;
  #completed: string | null = null;
  #stop: (() => void) | undefined;

  constructor(options: RegistryVersionWatcherOptions) {
    this.#options = options;
  }

  /** Undefined until the registry is projected. Later reads from the projection see this version or a newer one. */
  get version(): number | undefined {
    return this.#version;
  }

  /** Records a version that the caller saw before its announcement arrived. */
  advance(version: number): void {
    if (this.#version === undefined || version > this.#version) this.#setVersion(version);
  }

  async start(): Promise<void> {
    const { subscriber, log } = this.#options;
    const registryChanged = databaseScopedChannel(subscriber, redisChannels.registryChanged);
    subscriber.on('message', (channel, version) => {
      if (channel === registryChanged) this.#setVersion(Number(version));
    });
    await keepSubscribed(subscriber, registryChanged, log);
    await this.check();
    this.#stop = repeat({ pauseMs: POLL_INTERVAL_MS, idle: UNTIL_COMMIT }, () => void this.check());
  }

  close(): void {
    this.#stop?.();
  }

  /** Reads the version from Redis now. */
  async check(): Promise<void> {
    try {
      const [version = null, completed = null] = await this.#options.redis.mget(
        redisKeys.registryVersion,
        redisKeys.registryNamedVersion,
      );
      this.#setVersion(version === null ? undefined : Number(version));
      if (completed === this.#completed) return;
      this.#completed = completed;
      this.#options.onCompleted?.();
    } catch (error) {
      this.#options.log.debug({ err: error }, 'the version of the registry could not be read');
    }
  }

  #setVersion(version: number | undefined): void {
    if (version === this.#version) return;
    this.#options.log.debug({ from: this.#version, to: version }, 'the registry changed');
    this.#version = version;
    this.#options.onChange();
  }
}
