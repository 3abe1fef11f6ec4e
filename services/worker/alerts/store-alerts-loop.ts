import {
  AUDIT_CONTEXT_FIELD,
  parseTransitionAuditContext,
  parseTransition,
  TRANSITION_FIELD,
} from '../../../contracts/alerts/alert-transition.ts';
import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import type { WorkerObservability } from '../observers.ts';
import { StreamToDatabaseLoop, type StreamConnections } from '../stream-to-database-loop.ts';
import type { AlertStore, StoredTransition } from '../../../control/alerting/alerts/alert-store.ts';

/** Copies transitions from the alert stream to the database. Alert delivery never waits for this loop. */
export class StoreAlertsLoop extends StreamToDatabaseLoop<StoredTransition> {
  constructor(connections: StreamConnections, store: Pick<AlertStore, 'store'>, { metrics, log }: WorkerObservability) {
    super(connections, {
      name: redisKeys.alerts,
      group: consumerGroups.storeAlerts,
      field: TRANSITION_FIELD,
      parse: ({ id, value, fields }) => {
        const transition = parseTransition(value ?? '');
        if (transition === undefined) {
          log.error({ entry: id }, 'skipping an alert transition that cannot be parsed');
          return undefined;
        }
        const asked = streamFieldValue(fields, AUDIT_CONTEXT_FIELD);
        return { cursor: id, transition, ...(asked !== undefined && { asked: parseTransitionAuditContext(asked) }) };
      },
      store: async (transitions) => {
        await store.store(transitions);
        metrics.transitionsStored.inc(transitions.length);
      },
    });
  }
}
