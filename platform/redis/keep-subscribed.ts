import type { Logger } from '../log/logger.ts';
import type { RedisConnection } from './open-redis.ts';

/**
 * Subscribes now and after every reconnect; resolves on the first confirmation. Replaces ioredis's auto-resubscribe,
 * which drops the channel and causes an unhandled rejection if the connection breaks again before the confirmation.
 * @param onResubscribed called after each later confirmation, because messages published in between were missed
 */
export async function keepSubscribed(
  subscriber: RedisConnection,
  channel: string,
  log: Logger,
  onResubscribed: () => void = () => undefined,
): Promise<void> {
  subscriber.options.autoResubscribe = false;
  subscriber.on('ready', () => {
    subscriber
      .subscribe(channel)
      .then(onResubscribed)
      .catch((error: unknown) => log.debug({ err: error, channel }, 'not subscribed yet'));
  });
  await subscriber.subscribe(channel);
}
