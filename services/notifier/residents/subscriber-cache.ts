import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { pushSubscriberSchema } from '../../../contracts/residents/push-subscriber.ts';
import { openPushSubscription } from '../../../control/residents/push-store.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { pushServiceOf } from '../../../platform/sending/web/push-services.ts';
import { PreparedSecrets } from './prepared-secrets.ts';
import type { PushSubscriber } from './push-dispatcher.ts';

const SCAN_COUNT = 500;

type HostedSubscriber = PushSubscriber & { readonly host: string };

/** All push subscribers, decrypted ahead of an earthquake. */
export class PushSubscriberCache {
  subscribers: readonly HostedSubscriber[] = [];
  /** How many records this process cannot decrypt or parse. */
  unreadable = 0;
  /** The number of subscribers by push service. */
  counts: ReadonlyMap<string, number> = new Map();
  /** The host names of their endpoints. */
  hosts: ReadonlySet<string> = new Set();
  readonly secrets = new PreparedSecrets();
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;
  #records = new Map<string, { readonly json: string; readonly subscriber: HostedSubscriber | undefined }>();
  #version: string | null | undefined;

  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async refresh(): Promise<void> {
    const version = await this.#redis.get(redisKeys.pushVersion);
    if (version === this.#version) return;
    const known = this.#records;
    const records: typeof known = new Map();
    let cursor = '0';
    do {
      const [next, flat] = await this.#redis.hscan(redisKeys.pushSubscribers, cursor, 'COUNT', SCAN_COUNT);
      for (let index = 0; index < flat.length; index += 2) {
        const [id, json] = [flat[index] ?? '', flat[index + 1] ?? ''];
        const before = known.get(id);
        const record = before?.json === json ? before : { json, subscriber: this.#open(id, json) };
        if (record !== before && record.subscriber) this.secrets.want(record.subscriber.subscription);
        records.set(id, record);
      }
      cursor = next;
    } while (cursor !== '0');
    this.#records = records;
    this.subscribers = [...records.values()].flatMap(({ subscriber }) => subscriber ?? []);
    this.unreadable = records.size - this.subscribers.length;
    const counts = new Map<string, number>();
    for (const { service } of this.subscribers) counts.set(service, (counts.get(service) ?? 0) + 1);
    this.counts = counts;
    this.hosts = new Set(this.subscribers.map(({ host }) => host));
    this.#version = version;
  }

  /** Reads from Redis, because a test usually follows its subscription at once. */
  async read(id: string): Promise<PushSubscriber | undefined> {
    return this.#open(id, (await this.#redis.hget(redisKeys.pushSubscribers, id)) ?? '');
  }

  #open(id: string, json: string): HostedSubscriber | undefined {
    try {
      const { sealed, preferences } = pushSubscriberSchema.parse(JSON.parse(json));
      const subscription = openPushSubscription(this.#keyRing, id, sealed);
      const url = new URL(subscription.endpoint);
      return { ...preferences, id, subscription, service: pushServiceOf(url), host: url.hostname };
    } catch {
      return undefined;
    }
  }
}
