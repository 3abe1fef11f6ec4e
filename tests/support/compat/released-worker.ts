import { join } from 'node:path';
import { Registry } from 'prom-client';
import { createLogger } from '../../../platform/log/logger.ts';
import type * as alertLog from '../../../platform/redis/alert-log/alert-log.ts';
import type * as associateLoop from '../../../services/worker/associate/associate-loop.ts';
import type * as detectLoop from '../../../services/worker/detect/detect-loop.ts';
import type * as registryCache from '../../../services/worker/detect/registry-cache.ts';
import type * as costTracker from '../../../services/worker/detect/rule-cost-tracker.ts';
import type * as workerMetrics from '../../../services/worker/metrics.ts';
import type * as triggerLog from '../../../services/worker/triggers/trigger-log.ts';
import { buildRelease } from '../../../testbed/releases/build-release.ts';
import type { Release } from '../../../testbed/releases/releases.ts';
import type { CreateWorker } from '../renewal-takeovers.ts';
import { SHARD_COUNT } from '../worker-stores.ts';

/** A release's own detection and association loops, for a test to step through in its process. */
export async function loadReleasedWorker(release: Release): Promise<CreateWorker> {
  const folder = await buildRelease(release);
  const load = async (path: string): Promise<unknown> => await import(join(folder, `${path}.js`));
  const { AlertLog } = (await load('platform/redis/alert-log/alert-log')) as typeof alertLog;
  const { TriggerAssociationLoop } = (await load('services/worker/associate/associate-loop')) as typeof associateLoop;
  const { DetectionLoop } = (await load('services/worker/detect/detect-loop')) as typeof detectLoop;
  const { DetectionRegistryCache } = (await load('services/worker/detect/registry-cache')) as typeof registryCache;
  const { RuleCostTracker } = (await load('services/worker/detect/rule-cost-tracker')) as typeof costTracker;
  const { createWorkerMetrics } = (await load('services/worker/metrics')) as typeof workerMetrics;
  const { TriggerLog } = (await load('services/worker/triggers/trigger-log')) as typeof triggerLog;
  return (connections) => {
    const { redis } = connections;
    const log = createLogger('test', 'silent');
    const registry = new DetectionRegistryCache(redis, log);
    const shared = { log, registry, alerts: new AlertLog(redis), metrics: createWorkerMetrics(new Registry()) };
    const detecting = { ...shared, triggers: new TriggerLog(redis), times: new RuleCostTracker() };
    return {
      detection: new DetectionLoop(connections, SHARD_COUNT, detecting),
      association: new TriggerAssociationLoop({ ...connections, ...shared, shardCount: SHARD_COUNT }),
    };
  };
}
