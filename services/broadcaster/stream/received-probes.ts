import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { keepSubscribed } from '../../../platform/redis/keep-subscribed.ts';
import type { RedisConnection } from '../../../platform/redis/open-redis.ts';

const MAX_NONCES = 100;

/** Nonces of recent health probes. They share the alerts' Redis connection but never reach subscribers. */
export class ReceivedProbes {
  readonly #nonces = new Set<string>();

  async start(subscriber: RedisConnection, log: Logger): Promise<void> {
    const probeChannel = databaseScopedChannel(subscriber, redisChannels.probes);
    subscriber.on('message', (channel, nonce) => {
      if (channel === probeChannel) this.#add(nonce);
    });
    await keepSubscribed(subscriber, probeChannel, log);
  }

  has(nonce: string): boolean {
    return this.#nonces.has(nonce);
  }

  #add(nonce: string): void {
    const [oldest] = this.#nonces;
    if (this.#nonces.size >= MAX_NONCES && oldest !== undefined) this.#nonces.delete(oldest);
    this.#nonces.add(nonce);
  }
}
