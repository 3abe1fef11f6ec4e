import { consumerGroups, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import {
  encodeRegistryRequestStatus,
  parseRegistryRequest,
  REGISTRY_REQUEST_FIELD,
  REGISTRY_REQUEST_STATUS_TTL_S,
  registryRequestStatusOf,
  type RegistryRequest,
  type RegistryRequestOutcome,
} from '../../../contracts/redis/registry-request.ts';
import { executeRegistryRequest } from '../../../control/fleet/enrolment/execute-registry-request.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import { ConsumerGroupReader } from '../../../platform/redis/consumer-group-reader.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { StreamEntry } from '../../../platform/redis/stream-reply.ts';
import type { WorkerMetrics } from '../metrics.ts';
import type { WorkerObservability } from '../observers.ts';
import type { StreamConnections } from '../stream-to-database-loop.ts';

const READ_COUNT = 50;
const CONSUMER = 'worker';

/**
 * Executes devices' enrolment and key rotation requests, publishes each outcome, and only then acknowledges the
 * request.
 */
export class RegistryRequestLoop {
  readonly #reader: ConsumerGroupReader;
  readonly #redis: Redis;
  readonly #stores: DatabaseStore;
  readonly #metrics: WorkerMetrics;
  readonly #log: Logger;

  constructor(connections: StreamConnections, stores: DatabaseStore, observers: WorkerObservability) {
    this.#reader = new ConsumerGroupReader({
      ...connections,
      group: consumerGroups.executeRequests,
      consumer: CONSUMER,
      field: REGISTRY_REQUEST_FIELD,
      count: () => READ_COUNT,
    });
    this.#redis = connections.redis;
    this.#stores = stores;
    this.#metrics = observers.metrics;
    this.#log = observers.log;
  }

  /**
   * @param token this worker's fencing token for the stream
   * @param stop skips all requests after the first, leaving them for the stream's next owner
   */
  async pass(token: number, stop?: AbortSignal): Promise<void> {
    await this.#reader.pass(
      new Map([[redisKeys.requests, token]]),
      async (streams) => {
        for (const [index, entry] of (streams.get(redisKeys.requests) ?? []).entries()) {
          if (index > 0 && stop?.aborted === true) return;
          await this.#handle(entry);
        }
      },
      stop,
    );
  }

  async #handle({ id, value }: StreamEntry): Promise<void> {
    const request = parseRegistryRequest(value ?? '');
    if (request === undefined) {
      this.#log.error({ entry: id }, 'skipping a registry request that cannot be parsed');
    } else {
      const outcome = await executeRegistryRequest(this.#stores, request);
      this.#report(request, outcome);
      const state = encodeRegistryRequestStatus(registryRequestStatusOf(request, outcome));
      await this.#redis.set(redisKeys.requestState(request.id), state, 'EX', REGISTRY_REQUEST_STATUS_TTL_S);
    }
    await this.#redis.xack(redisKeys.requests, consumerGroups.executeRequests, id);
    // Delete the entry too: ingest limits the backlog by the stream's length.
    await this.#redis.xdel(redisKeys.requests, id);
  }

  #report({ kind, device, key }: RegistryRequest, outcome: RegistryRequestOutcome): void {
    this.#metrics.requests.inc({ kind, outcome: outcome.state === 'done' ? 'done' : outcome.code });
    const about = { request: kind, device, key: key.id };
    if (outcome.state === 'done') this.#log.info(about, 'executed a registry request from a device');
    else this.#log.warn({ ...about, code: outcome.code }, 'rejected a registry request from a device');
  }
}
