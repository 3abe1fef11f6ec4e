import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseTransition, TRANSITION_FIELD } from '../../../contracts/alerts/alert-transition.ts';
import { PUSH_SERVICE_FIELD_PREFIX } from '../../../contracts/redis/installation-record.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { openPushKey } from '../../../control/residents/push-key.ts';
import { PushSubscriberStore } from '../../../control/residents/push-store.ts';
import { readRedisClockMs } from '../../../control/system/health/read-pipeline-state.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { readOfficialListings } from '../../../platform/redis/official-listings.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import { readResidentSettings } from '../../../platform/redis/resident-settings.ts';
import { TallyWriter } from '../../../platform/redis/tallies.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { WebPushClient, type WebPush } from '../../../platform/sending/web/web-push.ts';
import { EARTHQUAKE_RETENTION_MS, PushDispatcher, type PushSettings, type PushSubscriber } from './push-dispatcher.ts';
import { PushOutages } from './push-outage.ts';
import { PushSubscriberCache } from './subscriber-cache.ts';
import { warmUpPlanning } from './warm-up-planning.ts';

export interface PushSenderOptions {
  readonly redis: Redis;
  /** Dedicated connection: a blocking read would stall other commands. */
  readonly reader: Redis;
  readonly keyRing: KeyRing;
  readonly http: SsrfSafeHttpClient;
  /** The VAPID subject. */
  readonly contact: string;
  readonly onResult: (sent: Sent) => void;
}

const READ_COUNT = 500;
/** How long pushes wait for the record of who already has them. */
const RESTORE_WAIT_MS = 500;
const REPLAN_WHILE_QUEUED_MS = 1000;
const MAX_TESTS_PER_PASS = 20;
/** A few milliseconds of work, by which a warning can be delayed. */
const SECRETS_PER_TURN = 8;
const UNREADABLE = "the notifier cannot decrypt subscriptions: its TELLTALE_API_KEY_RING must be the API's";

/**
 * Connects the dispatcher to Redis and the push services. Every notifier follows the alert stream, and the leader
 * sends. A push is recorded after it is accepted, so a crash repeats a few and loses none.
 */
export class PushSender {
  readonly tallies: TallyWriter;
  readonly #options: PushSenderOptions;
  readonly #dispatcher: PushDispatcher;
  readonly #cache: PushSubscriberCache;
  readonly #store: PushSubscriberStore;
  readonly #outages = new PushOutages(() => this.#cache.counts);
  #key: { readonly sealed: string; readonly client: WebPushClient } | undefined;
  #settings: PushSettings = { mode: 'off', instructions: '' };
  #isLeader = false;
  #isWarm = false;
  #replanFromMs = 0;
  #cursor = `${Date.now() - EARTHQUAKE_RETENTION_MS}-0`;
  /** True while the stream has unread entries, which may cancel an earthquake. */
  #isBehind = true;
  /** Earthquakes whose recorded levels were read since this process became the leader. */
  #restored = new Set<string>();
  /** Levels that Redis does not have yet, by key and subscriber. */
  readonly #unrecorded = new Map<string, Map<string, number>>();

  constructor(options: PushSenderOptions) {
    this.#options = options;
    this.#cache = new PushSubscriberCache(options.redis, options.keyRing);
    this.#store = new PushSubscriberStore(options.redis);
    this.tallies = new TallyWriter(options.redis);
    this.#dispatcher = new PushDispatcher({
      now: Date.now,
      tallies: this.tallies,
      send: (subscriber, push) => this.#send(subscriber, push),
      onLevel: (hash, alertId, id, level) => {
        const key = redisKeys[hash](alertId);
        this.#unrecorded.set(key, (this.#unrecorded.get(key) ?? new Map<string, number>()).set(id, level));
      },
    });
  }

  get hosts(): ReadonlySet<string> {
    return this.#cache.hosts;
  }

  setLeader(isLeader: boolean): void {
    if (isLeader !== this.#isLeader) this.#restored = new Set();
    this.#isLeader = isLeader;
    if (!isLeader) this.#dispatcher.plan(this.#settings, []);
  }

  /** Waits briefly for new transitions. Returns whether any earthquake is still followed. */
  async follow(): Promise<boolean> {
    const streams = await readStreams(
      { reader: this.#options.reader, count: READ_COUNT, field: TRANSITION_FIELD },
      new Map([[redisKeys.alerts, this.#cursor]]),
    );
    const entries = streams.get(redisKeys.alerts) ?? [];
    const earthquakes = entries
      .flatMap(({ value }) => parseTransition(value ?? '') ?? [])
      .filter((transition) => this.#dispatcher.receive(transition));
    this.#cursor = entries.at(-1)?.id ?? this.#cursor;
    this.#isBehind = entries.length === READ_COUNT;
    if (earthquakes.length > 0) await this.#dispatch();
    return this.#dispatcher.alertIds.length > 0;
  }

  /** Releases retries and closings. While pushes are queued, it must not take the time that they need. */
  async replan(): Promise<void> {
    if (this.#dispatcher.isIdle || performance.now() >= this.#replanFromMs) await this.#dispatch();
  }

  /** While Redis is down, it goes on with what it knows: a repeated warning is better than none. */
  async #dispatch(): Promise<void> {
    const { redis } = this.#options;
    const ids = this.#isLeader ? this.#dispatcher.alertIds : [];
    const restored = this.#restored;
    const restore = async (id: string): Promise<void> => {
      // Together, or a subscriber who has had the closing would briefly seem to be owed it.
      const [levels, closings] = await Promise.all([
        redis.hgetall(redisKeys.pushLevels(id)),
        redis.hgetall(redisKeys.pushClosings(id)),
      ]);
      this.#dispatcher.restore('pushLevels', id, levels);
      this.#dispatcher.restore('pushClosings', id, closings);
      restored.add(id);
    };
    const restoring = ids.filter((id) => !restored.has(id)).map(restore);
    if (restoring.length > 0) await awaitWithTimeout(RESTORE_WAIT_MS, Promise.allSettled(restoring));
    const isReady = ids.length > 0 && restored === this.#restored && !this.#isBehind;
    this.#dispatcher.plan(this.#settings, isReady ? this.#cache.subscribers : []);
    this.#replanFromMs = performance.now() + REPLAN_WHILE_QUEUED_MS;
  }

  async refresh(): Promise<void> {
    const { redis, keyRing, http, contact } = this.#options;
    // Read before the subscribers, so that the mode is known whenever there is somebody to warn.
    this.#settings = await readResidentSettings(redis);
    const sealed = await redis.get(redisKeys.pushKey);
    try {
      if (sealed !== null && sealed !== this.#key?.sealed)
        this.#key = { sealed, client: new WebPushClient(http, { ...openPushKey(keyRing, sealed), contact }) };
    } catch {
      await this.#reportHealth(UNREADABLE);
    }
    await this.#cache.refresh();
    if (!this.#isWarm) this.#isWarm = warmUpPlanning(this.#cache.subscribers);
    if (this.#cache.unreadable > 0) await this.#reportHealth(UNREADABLE);
    if (this.#dispatcher.alertIds.length > 0) this.#dispatcher.listings = await readOfficialListings(redis);
  }

  /** Every notifier prepares secrets, because it may become the leader during an earthquake. */
  async prepareSecrets(): Promise<void> {
    while (this.#dispatcher.isIdle && this.#cache.secrets.prepare(SECRETS_PER_TURN)) await nextTurn();
  }

  async sendTests(): Promise<void> {
    if (!this.#isLeader || this.#key === undefined) return;
    for (const id of await this.#options.redis.spop(redisKeys.pushTests, MAX_TESTS_PER_PASS)) {
      const subscriber = await this.#cache.read(id);
      if (subscriber !== undefined) void this.#dispatcher.sendTest(subscriber);
    }
  }

  async record(): Promise<void> {
    for (const [key, levels] of [...this.#unrecorded]) {
      const written = new Map(levels);
      await this.#options.redis
        .multi()
        .hset(key, written)
        .pexpire(key, 2 * EARTHQUAKE_RETENTION_MS)
        .exec();
      for (const [id, level] of written) if (levels.get(id) === level) levels.delete(id);
      if (levels.size === 0) this.#unrecorded.delete(key);
    }
    for (const [service, failure] of this.#outages.takeNews()) await this.#reportHealth(failure, service);
  }

  async #reportHealth(failure: string | null, service?: string): Promise<void> {
    const field = service === undefined ? 'residentPush' : PUSH_SERVICE_FIELD_PREFIX + service;
    const { redis } = this.#options;
    const record = { failure, checkedMs: await readRedisClockMs(redis) };
    await redis.hset(redisKeys.installation, field, JSON.stringify(record));
  }

  async #send({ id, subscription, service }: PushSubscriber, push: WebPush): Promise<Sent> {
    const sent =
      (await this.#key?.client.send(subscription, push, this.#cache.secrets.take(subscription))) ??
      sendFailure('the notifier has no VAPID key that it can decrypt', 'channel');
    // If Redis is down, the next push finds the subscription gone again.
    if (!sent.ok && sent.isGone === true) this.#store.remove(id).catch(() => undefined);
    this.#outages.record({ id, service }, sent, Date.now(), push.topic === 'test');
    this.#options.onResult(sent);
    return sent;
  }
}
