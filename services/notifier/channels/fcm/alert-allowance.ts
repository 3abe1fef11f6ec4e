/**
 * Google treats every message that Android itself shows as collapsible, and delivers 20 of those to an app on a phone,
 * and then one every 3 minutes. Other alerts get less than that, so that the rest is left for earthquake warnings.
 */
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { isEarthquakeRule } from '../../../../core/alerts/is-earthquake.ts';
import { awaitWithTimeout } from '../../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../../platform/lifecycle/deadlines.ts';
import { RateLimitScript } from '../../../../platform/redis/limit-script.ts';
import type { Redis } from '../../../../platform/redis/open-redis.ts';
import type { NotifierRegistryCache } from '../../directory/registry-cache.ts';

const BURST = 12;
/** Slower than Google's refill, so that the warnings' share recovers during a storm. */
const REFILL_US = 240_000_000;
const TIMEOUT_MS = 500;

/** Takes one message from a Firebase project's allowance. Resolves to 0 or, if none is left, to the wait in milliseconds. */
export type AlertAllowance = (project: string) => Promise<number>;

/** Notifiers share the allowance. It has no limit without an earthquake rule, or while Redis does not answer. */
export function createAlertAllowance(redis: Redis, registry: Pick<NotifierRegistryCache, 'rules'>): AlertAllowance {
  const script = new RateLimitScript(redis);
  const take = async (key: string): Promise<number> => {
    const [[usedUs = 0] = []] = await script.run([{ key, usedUs: [REFILL_US] }]);
    const waitUs = usedUs - BURST * REFILL_US;
    if (waitUs <= 0) return 0;
    await script.run([{ key, usedUs: [-REFILL_US] }]);
    return Math.ceil(waitUs / 1000);
  };
  return async (project) => {
    if (![...registry.rules.values()].some(({ rule }) => rule !== undefined && isEarthquakeRule(rule))) return 0;
    const taken = take(redisKeys.notifyAlertAllowance(project)).catch(() => 0);
    return (await awaitWithTimeout(stretchable(TIMEOUT_MS), taken)) ?? 0;
  };
}
