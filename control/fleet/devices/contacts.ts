import type { DeviceState } from '../../../contracts/api/devices.ts';
import { parseContacts } from '../../../contracts/redis/intake.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { judgeContact, type Contact, type Expectation } from '../../../core/telemetry/contact.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readExpectations } from '../../../platform/redis/read-expectations.ts';
import { Recent } from '../../recent.ts';
import type { Stores } from '../../stores.ts';

const GOOD_FOR_MS = 1000;

/** What functions need that tell how devices are. */
export interface DeviceStores extends Stores {
  readonly contacts: Contacts;
}

/** When each device was heard, as detection has written it a second ago. */
export class Contacts {
  readonly #redis: Redis;
  readonly #recent = new Recent<HeardFleet>(GOOD_FOR_MS);

  constructor(redis: Redis) {
    this.#redis = redis;
  }

  async read(): Promise<HeardFleet> {
    return await this.#recent.find('', async () => {
      const shards = Number((await this.#redis.get(redisKeys.shardCount)) ?? 0);
      const hashes = await Promise.all(
        Array.from({ length: shards }, (_, shard) => this.#redis.hgetall(redisKeys.contacts(shard))),
      );
      const expected = await readExpectations(this.#redis);
      return new HeardFleet(new Map(hashes.flatMap((hash) => [...parseContacts(hash)])), Date.now(), expected);
    });
  }
}

/** All devices that were ever heard, at one time. */
export class HeardFleet {
  readonly #contacts: ReadonlyMap<string, Contact>;
  readonly #nowUs: number;
  readonly #expected: (device: string) => Expectation;
  readonly online: readonly string[];
  readonly late: readonly string[];

  constructor(
    contacts: ReadonlyMap<string, Contact>,
    nowMs: number,
    expected = (_device: string): Expectation => ({}),
  ) {
    this.#expected = expected;
    this.#contacts = contacts;
    this.#nowUs = nowMs * 1000;
    const judged = [...contacts].map(
      ([device, contact]) => [device, judgeContact(contact, this.#nowUs, expected(device))] as const,
    );
    this.online = judged.flatMap(([device, hearing]) => (hearing === 'online' ? [device] : []));
    this.late = judged.flatMap(([device, hearing]) => (hearing === 'late' ? [device] : []));
  }

  find(device: string): Contact | undefined {
    return this.#contacts.get(device);
  }

  stateOf({ id, disabled }: { readonly id: string; readonly disabled: boolean }): DeviceState {
    return disabled ? 'disabled' : judgeContact(this.#contacts.get(id), this.#nowUs, this.#expected(id));
  }

  heardSince(ms: number): readonly string[] {
    return [...this.#contacts].flatMap(([device, { atUs }]) => (atUs >= ms * 1000 ? [device] : []));
  }
}

/**
 * SQL of the place of a device in lists, and its state: silent ones first, then late, online and disabled ones.
 *
 * @param online parameter with the ids of those that are, such as `$2`
 */
export function rankOf(online: string, late: string): string {
  return `CASE WHEN d.disabled THEN 3 WHEN d.id = ANY(${online}::text[]) THEN 2 WHEN d.id = ANY(${late}::text[]) THEN 1 ELSE 0 END`;
}
export const RANKED_STATES = ['silent', 'late', 'online', 'disabled'] as const satisfies readonly DeviceState[];
