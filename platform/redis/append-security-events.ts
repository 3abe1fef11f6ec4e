import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import {
  encodeSecurityEvent,
  MAX_SECURITY_EVENTS,
  SECURITY_EVENT_FIELD,
  type SecurityEvent,
} from '../../contracts/redis/security-event.ts';
import { execOrThrow } from './exec-or-throw.ts';
import type { Redis } from './open-redis.ts';

/** Appends security events in one round trip. Rejects if any append fails. */
export async function appendSecurityEvents(redis: Redis, events: readonly SecurityEvent[]): Promise<void> {
  if (events.length === 0) return;
  const pipeline = redis.pipeline();
  for (const event of events) {
    pipeline.xadd(
      redisKeys.securityEvents,
      'MAXLEN',
      '~',
      MAX_SECURITY_EVENTS,
      '*',
      SECURITY_EVENT_FIELD,
      encodeSecurityEvent(event),
    );
  }
  await execOrThrow(pipeline);
}
