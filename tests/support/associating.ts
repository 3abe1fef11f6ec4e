import assert from 'node:assert/strict';
import { Registry } from 'prom-client';
import { QUORUM_CURSOR_FIELD } from '../../contracts/redis/quorum-checkpoint.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';
import { createLogger } from '../../platform/log/logger.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { AlertLog } from '../../platform/redis/alert-log/alert-log.ts';
import { TriggerAssociationLoop } from '../../services/worker/associate/associate-loop.ts';
import { DetectionRegistryCache } from '../../services/worker/detect/registry-cache.ts';
import { createWorkerMetrics } from '../../services/worker/metrics.ts';
import { thresholdRule } from '../../testbed/registry/threshold-rule.ts';
import { projectDevice, projectRule } from './detecting.ts';
import { eventually } from './eventually.ts';
import { SHARD_COUNT } from './worker-stores.ts';

/** The associator of a worker of its own. */
export function createAssociating(connections: {
  readonly reader: Redis;
  readonly redis: Redis;
}): TriggerAssociationLoop {
  const log = createLogger('test', 'silent');
  return new TriggerAssociationLoop({
    ...connections,
    shardCount: SHARD_COUNT,
    registry: new DetectionRegistryCache(connections.redis, log),
    alerts: new AlertLog(connections.redis),
    metrics: createWorkerMetrics(new Registry()),
    log,
  });
}

/** Three devices within 20 km and two seconds. */
export function quorumRule(changes: Record<string, unknown> = {}): Rule {
  return ruleSchema.parse({
    kind: 'quorum',
    id: 'shaken-city',
    version: 2,
    triggers: ['shaken'],
    k: 3,
    within_m: 20_000,
    window_s: 2,
    severity: 'Severe',
    status: 'Test',
    headline: 'Several devices shake',
    clear_after_s: 2,
    ...changes,
  });
}

/** A rule that emits triggers, a quorum over them, and devices a kilometre apart, each of an owner of its own. */
export async function projectQuorum(
  redis: Redis,
  devices: number,
  changes: Record<string, unknown> = {},
): Promise<void> {
  await projectRule(redis, thresholdRule({ id: 'shaken', emits: 'trigger' }));
  await projectRule(redis, quorumRule(changes));
  for (let index = 0; index < devices; index += 1) {
    await projectDevice(redis, `dev-${index}`, {
      owner: `owner-${index}`,
      position: { lat: 47.5 + index / 100, lon: 19, alt_m: null },
    });
  }
}

export async function countTriggers(redis: Redis): Promise<number> {
  return await redis.xlen(redisKeys.triggers);
}

/** Triggers from a backlog are held and released over several passes. Call after detection has saved its checkpoint. */
export async function associateBacklog(loop: TriggerAssociationLoop, redis: Redis): Promise<void> {
  const [newest] = await redis.xrevrange(redisKeys.triggers, '+', '-', 'COUNT', 1);
  await eventually(async () => {
    await loop.pass(1);
    await loop.checkpoint();
    assert.equal(await redis.hget(redisKeys.associate, QUORUM_CURSOR_FIELD), newest?.[0]);
  });
}
