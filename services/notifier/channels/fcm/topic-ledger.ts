import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { NOT_TOLD, TOLD_LEVEL, type Told } from '../../../../core/place-warning/decide.ts';
import { awaitWithTimeout } from '../../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../../platform/lifecycle/deadlines.ts';
import type { Redis } from '../../../../platform/redis/open-redis.ts';

/** Each topic has a field with its class, or one of the two values below. */
export type TopicFields = ReadonlyMap<string, number>;

const MAY_HAVE_ARRIVED = 0;
const WITHDRAWN = -1;
/** The latest version of the alert that a channel with closings has handled. */
export const VERSION_FIELD = 'version';
/** The `arrives_ms` that a topic was last sent. */
export const arrivalField = (topic: string): string => `arrives:${topic}`;
/** The class at which a topic was closed, so that a higher one reopens its warning. */
const closedField = (topic: string): string => `closed:${topic}`;

export function toldOf(fields: TopicFields, topic: string): Told {
  const value = fields.get(topic);
  if (value === undefined) return NOT_TOLD;
  const level = Math.max(value, TOLD_LEVEL.maybe);
  if (value === WITHDRAWN) return { level, end: 'withdrawn' };
  return { level, end: value === fields.get(closedField(topic)) ? 'closed' : undefined };
}

export function toTopicField(topic: string, { level, end }: Told): [string, number] {
  const value = level === TOLD_LEVEL.maybe ? MAY_HAVE_ARRIVED : level;
  return end === 'closed' ? [closedField(topic), value] : [topic, end === 'withdrawn' ? WITHDRAWN : value];
}

/** What each topic of a channel was last sent about an alert. Notifier processes share it. */
export interface TopicLedger {
  /** Undefined if the ledger is unavailable. */
  read(channel: string, alert: string): Promise<TopicFields | undefined>;
  /** Never rejects: a lost entry repeats a warning, which is better than failing it. */
  write(channel: string, alert: string, fields: TopicFields): Promise<void>;
}

const TIMEOUT_MS = 500;
const RETENTION_S = 86_400;

const orUndefined = <T>(work: Promise<T>): Promise<T | undefined> =>
  awaitWithTimeout(
    stretchable(TIMEOUT_MS),
    work.catch(() => undefined),
  );

export const createTopicLedger = (redis: Redis): TopicLedger => ({
  async read(channel, alert) {
    const fields = await orUndefined(redis.hgetall(redisKeys.notifyTopics(channel, alert)));
    return fields && new Map(Object.entries(fields).map(([topic, value]) => [topic, Number(value)]));
  },
  async write(channel, alert, fields) {
    const key = redisKeys.notifyTopics(channel, alert);
    await orUndefined(Promise.all([redis.hset(key, new Map(fields)), redis.expire(key, RETENTION_S)]));
  },
});
