import { randomUUID } from 'node:crypto';
import {
  channelPreviewSchema,
  type ChannelPreview,
  type ChannelPreviewQuery,
} from '../../../contracts/api/channel-preview.ts';
import type { PreviewRequest } from '../../../contracts/redis/preview-request.ts';
import { redisChannels } from '../../../contracts/redis/redis-keys.ts';
import { successResult } from '../../../core/result.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import type { Redis, RedisConnection } from '../../../platform/redis/open-redis.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { listAlerts } from '../../alerting/alerts/list-alerts.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';

const PREVIEWED_ALERTS = 2;
const REPLY_TIMEOUT_MS = 3000;
const NO_REPLY = 'no notifier answered, so there is no preview: check that the notifier is running';

export interface PreviewStores extends Stores {
  /** Opens a Pub/Sub connection, which lasts for one request. */
  readonly openSubscriber: () => RedisConnection;
}

/** The messages that a phone gets for the actor's latest alerts. Only a notifier can word them, so it asks one. */
export async function previewMessages(
  stores: PreviewStores,
  actor: Actor,
  query: ChannelPreviewQuery,
): Promise<Outcome<ChannelPreview>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const latest = await listAlerts(stores, actor, { limit: PREVIEWED_ALERTS });
  if (!latest.ok) return latest;
  const request = { ...query, id: randomUUID(), alerts: latest.value.items.map(({ id }) => id), zones: actor.zones };
  const subscriber = stores.openSubscriber();
  try {
    const reply = await awaitWithTimeout(
      stretchable(REPLY_TIMEOUT_MS),
      askNotifiers(stores.redis, subscriber, request),
    );
    if (reply === undefined) return errorOutcome('temporary-reduced-capacity', NO_REPLY);
    return successResult(channelPreviewSchema.parse(JSON.parse(reply)));
  } finally {
    subscriber.disconnect();
  }
}

/** The first reply; undefined if no notifier listens. */
async function askNotifiers(
  redis: Redis,
  subscriber: RedisConnection,
  request: PreviewRequest,
): Promise<string | undefined> {
  const reply = new Promise<string>((resolve) => {
    subscriber.once('message', (_channel: string, message: string) => resolve(message));
  });
  await subscriber.subscribe(databaseScopedChannel(redis, redisChannels.previewReply(request.id)));
  const listeners = await redis.publish(
    databaseScopedChannel(redis, redisChannels.previewRequests),
    JSON.stringify(request),
  );
  // A cluster counts only the subscribers of one node.
  return listeners > 0 || redis.isCluster ? await reply : undefined;
}
