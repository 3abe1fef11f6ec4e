import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  parseSecurityEvent,
  SECURITY_EVENT_FIELD,
  type SecurityEvent,
} from '../../../contracts/redis/security-event.ts';
import type { SecurityEventStore } from '../../../platform/postgres/security-event-store.ts';
import type { WorkerObservability } from '../observers.ts';
import { StreamToDatabaseLoop, type StreamConnections } from '../stream-to-database-loop.ts';

/** Copies security events from their Redis stream to the database. */
export class StoreSecurityEventsLoop extends StreamToDatabaseLoop<SecurityEvent> {
  constructor(connections: StreamConnections, store: SecurityEventStore, { metrics, log }: WorkerObservability) {
    super(connections, {
      name: redisKeys.securityEvents,
      group: consumerGroups.storeSecurityEvents,
      field: SECURITY_EVENT_FIELD,
      parse: ({ id, value }) => {
        const event = parseSecurityEvent(value ?? '');
        if (event !== undefined) return event;
        // An entry without a value was trimmed from the stream before it was acknowledged.
        if (value === undefined) log.warn({ entry: id }, 'a security event was dropped before it was stored');
        else log.error({ entry: id }, 'skipping a security event that cannot be parsed');
        return undefined;
      },
      store: async (events) => {
        await store.store(events);
        metrics.securityEvents.inc(events.length);
      },
    });
  }
}
