import { ECDH } from 'node:crypto';
import type { z } from 'zod';
import type { newResidentPushSchema } from '../../contracts/api/endpoints/public-push.ts';
import type { WebPushSubscription } from '../../contracts/operations/channels.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { coarsenResidentPosition } from '../../core/geo/coarsen.ts';
import { distanceM, type Position } from '../../core/geo/position.ts';
import { localNameOfTown, type Place } from '../../core/places/place.ts';
import { localiseTownName } from '../../core/places/town-names.ts';
import { successResult } from '../../core/result.ts';
import { HOUR_S } from '../../core/time/units.ts';
import { parseIpAddress, rateLimitKeyOfAddress } from '../../platform/http/client-address.ts';
import { readNamedPlaces } from '../../platform/redis/read-projection.ts';
import { readResidentSettings } from '../../platform/redis/resident-settings.ts';
import { isKnownPushService } from '../../platform/sending/web/push-services.ts';
import { findNearestTown } from '../alerting/places/gazetteer.ts';
import { errorOutcome, type Outcome } from '../outcome.ts';
import type { PushStores } from './push-key.ts';
import { pushSubscriberId, PushSubscriberStore, sealPushSubscription } from './push-store.ts';

export interface PushLimits {
  readonly maxSubscribers: number;
  /** Requests of each kind per hour and address. */
  readonly perHour: number;
  /** Origins of push services besides the known ones. */
  readonly services: readonly string[];
}

const TESTS_PER_MINUTE = 3;
/** A test that no notifier picks up in this time is dropped, so that it cannot startle anybody later. */
const TEST_WAIT_S = 30;
const IN_PLACE_M = 6000;
const IN_TOWN_M = 10_000;

/** What a browser without an account can do with its push subscription. Needs only Redis. */
export class PushSubscriptions {
  readonly #stores: Omit<PushStores, 'database'>;
  readonly #limits: PushLimits;
  readonly #store: PushSubscriberStore;

  constructor(stores: Omit<PushStores, 'database'>, limits: PushLimits) {
    this.#stores = stores;
    this.#limits = limits;
    this.#store = new PushSubscriberStore(stores.redis);
  }

  async subscribe(
    { subscription, position: point, ...choices }: z.output<typeof newResidentPushSchema>,
    from: string | null,
  ): Promise<Outcome<null>> {
    const { redis, keyRing } = this.#stores;
    if (!isKnownPushService(subscription.endpoint, this.#limits.services)) {
      const { origin } = new URL(subscription.endpoint);
      const fix = 'use another browser, or ask the operator to add it to TELLTALE_API_PUSH_SERVICES';
      return errorOutcome('push-service-unknown', `${origin} is not a known push service: ${fix}`);
    }
    if (!isP256Point(subscription.keys.p256dh))
      return errorOutcome('key-invalid', 'p256dh is not a P-256 public key: subscribe again in the browser');
    const allowed = await this.#limitAddress('subscriptions', from);
    if (!allowed.ok) return allowed;
    const [lon, lat] = point.coordinates;
    // The demo's page discloses no real places.
    const named = (await readResidentSettings(redis)).mode === 'on' ? await readNamedPlaces(redis) : [];
    const position = coarsenResidentPosition({ lat, lon });
    const place = nameNearbyPlace(position, named) ?? nameTown({ lat, lon }, named);
    const id = pushSubscriberId(subscription);
    const record = {
      sealed: sealPushSubscription(keyRing, id, subscription),
      preferences: { ...choices, position, place: place && localiseTownName(place, choices.language) },
    };
    if (await this.#store.put(id, record, this.#limits.maxSubscribers)) return successResult(null);
    const fix = 'ask the operator to raise TELLTALE_API_PUSH_MAX_SUBSCRIBERS';
    return errorOutcome('too-many-subscribers', `this server takes no more push subscribers: ${fix}`);
  }

  async unsubscribe(subscription: WebPushSubscription, from: string | null): Promise<Outcome<null>> {
    const allowed = await this.#limitAddress('removals', from);
    if (allowed.ok) await this.#store.remove(pushSubscriberId(subscription));
    return allowed;
  }

  async requestTest(subscription: WebPushSubscription, from: string | null): Promise<Outcome<null>> {
    const { redis } = this.#stores;
    const id = pushSubscriberId(subscription);
    if ((await redis.hexists(redisKeys.pushSubscribers, id)) === 0)
      return errorOutcome('not-found', 'this browser is not subscribed: subscribe again');
    const own = await this.#limit('tests', id, TESTS_PER_MINUTE, 60);
    const allowed = own.ok ? await this.#limitAddress('tests', from) : own;
    if (allowed.ok) await redis.multi().sadd(redisKeys.pushTests, id).expire(redisKeys.pushTests, TEST_WAIT_S).exec();
    return allowed;
  }

  async #limitAddress(what: string, from: string | null): Promise<Outcome<null>> {
    const address = parseIpAddress(from ?? '');
    return await this.#limit(what, address ? rateLimitKeyOfAddress(address) : '', this.#limits.perHour, HOUR_S);
  }

  /** Counts a request in a fixed window. The key is an HMAC, which keeps addresses out of Redis. */
  async #limit(what: string, who: string, max: number, windowS: number): Promise<Outcome<null>> {
    const { redis, keyRing } = this.#stores;
    const key = redisKeys.pushLimit(keyRing.hash('push limits', `${what} ${who}`).toString('base64url'));
    const replies = await redis.multi().set(key, 0, 'EX', windowS, 'NX').incr(key).ttl(key).exec();
    const [, count = 0, retryAfterS = windowS] = (replies ?? []).map(([, value]) => Number(value));
    if (count <= max) return successResult(null);
    const { error } = errorOutcome('quota-exceeded', `too many ${what}: try again in ${retryAfterS} s`);
    return { ok: false, error: { ...error, retryAfterS } };
  }
}

function isP256Point(key: string): boolean {
  const bytes = Buffer.from(key, 'base64url');
  try {
    return bytes.equals(Buffer.from(ECDH.convertKey(bytes, 'prime256v1')));
  } catch {
    return false;
  }
}

/** Takes the coarse position: a named place can be a single building, which would give away the exact one. */
function nameNearbyPlace(coarse: Position, named: readonly Place[]): string | undefined {
  const awayM = ({ position }: Place): number => distanceM(coarse, position);
  return named.filter((place) => awayM(place) < IN_PLACE_M).sort((a, b) => awayM(a) - awayM(b))[0]?.name;
}

function nameTown(position: Position, named: readonly Place[]): string | undefined {
  const town = findNearestTown(position);
  return town && distanceM(position, town.position) < IN_TOWN_M ? localNameOfTown(town, named) : undefined;
}
