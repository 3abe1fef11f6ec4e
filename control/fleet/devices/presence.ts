import type { DeviceState } from '../../../contracts/api/devices.ts';
import { parseLastSeenByDevice } from '../../../contracts/redis/ingest-counts.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { isAssumedInterval } from '../../../core/sensor-health/report-interval.ts';
import {
  connectionStatusOf,
  isTooNewToMiss,
  type LastSeen,
  type ExpectedReporting,
} from '../../../core/telemetry/last-seen.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { loadExpectedReportingLookup } from '../../../platform/redis/read-expected-reporting.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { Stores } from '../../stores.ts';

const CACHE_TTL_MS = 1000;

export interface DeviceStores extends Stores {
  readonly contacts: PresenceReader;
}

/** Reads each device's last-seen time as written to Redis by the workers. Cached for one second. */
export class PresenceReader {
  readonly #redis: Redis;
  readonly #cache = new TtlCache<FleetPresence>(CACHE_TTL_MS);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async read(): Promise<FleetPresence> {
    return await this.#cache.get('', async () => {
      const shards = Number((await this.#redis.get(redisKeys.shardCount)) ?? 0);
      const hashes = await Promise.all(
        Array.from({ length: shards }, (_, shard) => this.#redis.hgetall(redisKeys.contacts(shard))),
      );
      const expected = await loadExpectedReportingLookup(this.#redis);
      return new FleetPresence(
        new Map(hashes.flatMap((hash) => [...parseLastSeenByDevice(hash)])),
        Date.now(),
        expected,
      );
    });
  }
}

/** Point-in-time presence of every device that has ever sent a message. */
export class FleetPresence {
  readonly #contacts: ReadonlyMap<string, LastSeen>;
  readonly #nowUs: number;
  readonly #expected: (device: string) => ExpectedReporting;
  readonly online: readonly string[];
  readonly late: readonly string[];

  constructor(
    contacts: ReadonlyMap<string, LastSeen>,
    nowMs: number,
    expected = (_device: string): ExpectedReporting => ({}),
  ) {
    this.#expected = expected;
    this.#contacts = contacts;
    this.#nowUs = nowMs * 1000;
    const states = [...contacts].map(
      ([device, contact]) => [device, connectionStatusOf(contact, this.#nowUs, expected(device))] as const,
    );
    this.online = states.flatMap(([device, state]) => (state === 'online' ? [device] : []));
    this.late = states.flatMap(([device, state]) => (state === 'late' ? [device] : []));
  }

  find(device: string): LastSeen | undefined {
    return this.#contacts.get(device);
  }

  /** The learned reporting interval or, while that is only assumed, the one that an operator has set. */
  reportIntervalUs(device: string): number | undefined {
    const learnedUs = this.#contacts.get(device)?.periodUs;
    return learnedUs === undefined || isAssumedInterval(learnedUs, undefined)
      ? this.#expected(device).intervalUs
      : learnedUs;
  }

  isTooNewToMiss(device: string): boolean {
    return isTooNewToMiss(this.#contacts.get(device), this.#nowUs, this.#expected(device));
  }

  stateOf({ id, disabled }: { readonly id: string; readonly disabled: boolean }): DeviceState {
    return disabled ? 'disabled' : connectionStatusOf(this.#contacts.get(id), this.#nowUs, this.#expected(id));
  }
}
