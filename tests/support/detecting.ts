import { Registry } from 'prom-client';
import type { Transition } from '../../contracts/alerts/alert-transition.ts';
import { parseTransition, TRANSITION_FIELD } from '../../contracts/alerts/alert-transition.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { DeviceRecordJson } from '../../contracts/redis/registry.ts';
import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';
import { createLogger } from '../../platform/log/logger.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { AlertLog } from '../../platform/redis/alert-log/alert-log.ts';
import { DetectionLoop } from '../../services/worker/detect/detect-loop.ts';
import { RuleCostTracker } from '../../services/worker/detect/rule-cost-tracker.ts';
import { DetectionRegistryCache } from '../../services/worker/detect/registry-cache.ts';
import { TriggerLog } from '../../services/worker/triggers/trigger-log.ts';
import { createWorkerMetrics } from '../../services/worker/metrics.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { SHARD_COUNT } from './worker-stores.ts';

export interface Detecting {
  readonly loop: DetectionLoop;
  readonly view: DetectionRegistryCache;
}

/**
 * The detect loop of a worker of its own.
 * @param maxShardWorkMs unlimited by default, because tests expect one pass to read every entry, even on a busy machine
 */
export function createDetecting(
  connections: { readonly reader: Redis; readonly redis: Redis },
  maxShardWorkMs = Infinity,
): Detecting {
  const log = createLogger('test', 'silent');
  const view = new DetectionRegistryCache(connections.redis, log);
  const collaborators = {
    registry: view,
    alerts: new AlertLog(connections.redis),
    triggers: new TriggerLog(connections.redis),
    times: new RuleCostTracker(),
    metrics: createWorkerMetrics(new Registry()),
    log,
  };
  const loop = new DetectionLoop(connections, SHARD_COUNT, collaborators, maxShardWorkMs);
  return { loop, view };
}

/** Every device that feels a simulated earthquake raises an alert of its own. */
export function shakenDeviceRule(): Rule {
  return thresholdRule({
    scope: { metrics: ['acc_x', 'acc_y', 'acc_z'] },
    when: 'beyond',
    limit: 0.3,
    clear_limit: 0.1,
    clear_after_s: 10,
  });
}

/** When x or y rises by more than 10 a second over 100 ms it raises, and when they rise by no more than 5 it clears. */
export function rateRule(changes: Record<string, unknown> = {}): Rule {
  return ruleSchema.parse({
    ...thresholdRule({ id: 'fast-rise', headline: 'Fast rise' }),
    kind: 'rate',
    over_s: 0.1,
    ...changes,
  });
}

export async function projectRule(redis: Redis, rule: Rule): Promise<void> {
  await redis.hset(redisKeys.rules, rule.id, JSON.stringify(rule));
}

export async function projectDevice(redis: Redis, id: string, changes: Partial<DeviceRecordJson> = {}): Promise<void> {
  const device: DeviceRecordJson = {
    id,
    class: 'fixed',
    disabled: false,
    site: null,
    owner: null,
    position: { lat: 47.5, lon: 19.04, alt_m: null },
    zones: ['budapest'],
    keys: {},
    metrics: {},
    ...changes,
  };
  await redis.hset(redisKeys.devices, id, JSON.stringify(device));
  await redis.set(redisKeys.registryVersion, '1', 'NX');
}

export interface LoggedTransition {
  readonly cursor: string;
  readonly transition: Transition;
}

export async function readTransitions(redis: Redis): Promise<readonly LoggedTransition[]> {
  const entries = await redis.xrange(redisKeys.alerts, '-', '+');
  return entries.map(([cursor, [field, json]]) => {
    const transition = field === TRANSITION_FIELD ? parseTransition(json ?? '') : undefined;
    if (transition === undefined) throw new Error(`${cursor} is not a transition: ${json ?? ''}`);
    return { cursor, transition };
  });
}

/** `kind subject version` of every transition, in order. */
export async function describeTransitions(redis: Redis): Promise<readonly string[]> {
  const logged = await readTransitions(redis);
  return logged.map(({ transition: { kind, subject, version } }) => `${kind} ${subject} ${version}`);
}
