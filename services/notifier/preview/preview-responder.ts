import { previewRequestSchema } from '../../../contracts/redis/preview-request.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { keepSubscribed } from '../../../platform/redis/keep-subscribed.ts';
import { openSubscriber, type Redis } from '../../../platform/redis/open-redis.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { ExcursionLookup } from '../send/excursion-lookup.ts';
import { composePreview, type PreviewContext } from './compose-preview.ts';

interface ResponderContext extends Omit<PreviewContext, 'excursions'> {
  readonly redis: Redis;
  readonly log: Logger;
}

/** Answers the API's requests for a preview. Subscribes in the background, so that startup does not depend on Redis. */
export function answerPreviews(context: ResponderContext, redisUrl: string): Disposable {
  const { redis, log } = context;
  // Its own, so that a real message never waits for a preview's lookups.
  const excursions = new ExcursionLookup(context.database);
  const subscriber = openSubscriber({ url: redisUrl, name: 'notifier previews' }, log);
  const answer = async (text: string): Promise<void> => {
    const request = previewRequestSchema.parse(JSON.parse(text));
    const preview = await composePreview({ ...context, excursions }, request);
    await redis.publish(databaseScopedChannel(redis, redisChannels.previewReply(request.id)), JSON.stringify(preview));
  };
  subscriber.on('message', (_channel: string, text: string) => {
    answer(text).catch((error: unknown) => log.warn({ err: error }, 'a preview could not be composed'));
  });
  const channel = databaseScopedChannel(subscriber, redisChannels.previewRequests);
  keepSubscribed(subscriber, channel, log).catch((error: unknown) =>
    log.debug({ err: error, channel }, 'not subscribed yet'),
  );
  return { [Symbol.dispose]: () => subscriber.removeAllListeners('message').disconnect() };
}
