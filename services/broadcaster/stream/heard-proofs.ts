import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { channelIn } from '../../../platform/redis/channel-in.ts';
import { keepSubscribed } from '../../../platform/redis/keep-subscribed.ts';
import type { RedisConnection } from '../../../platform/redis/open-redis.ts';

const MOST_KEPT = 100;

/** Proofs of the way from a signed reading to here, which come by the connection that alerts come by. No subscriber is told of them. */
export class HeardProofs {
  readonly #heard = new Set<string>();

  async start(subscriber: RedisConnection, log: Logger): Promise<void> {
    const proofs = channelIn(subscriber, redisChannels.proofs);
    subscriber.on('message', (channel, proof) => {
      if (channel === proofs) this.#keep(proof);
    });
    await keepSubscribed(subscriber, proofs, log);
  }

  has(proof: string): boolean {
    return this.#heard.has(proof);
  }

  #keep(proof: string): void {
    const [oldest] = this.#heard;
    if (this.#heard.size >= MOST_KEPT && oldest !== undefined) this.#heard.delete(oldest);
    this.#heard.add(proof);
  }
}
