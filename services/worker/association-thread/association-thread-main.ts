/**
 * Entry point of the thread that associates triggers, off the event loop that evaluates device rules. It keeps the
 * normal priority, because an earthquake's first estimate must not starve when all cores are busy.
 */
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import { warmUpEstimates } from '../../../core/detection/quorum/earthquake/warm-up.ts';
import { openAlertLog } from '../alerts/open-alert-log.ts';
import { LATE_POOL_SIZE } from '../databases.ts';
import { DetectionRegistryCache } from '../detect/registry-cache.ts';
import { remoteMetric, ThreadHost } from '../threads/thread-host.ts';
import { createAssociation } from './association.ts';

const WARM_UP_INTERVAL_MS = 60_000;
/** Soon after the start, because this worker may have to take over during an earthquake. The first run costs most. */
const FIRST_WARM_UPS_MS = [6000, 8000, 10_000];

const host = new ThreadHost();
const { config, log } = host;
const redis = host.openRedis('worker-quorum');
const options = {
  redis,
  reader: host.openRedis('worker-quorum-triggers'),
  shardCount: config.TELLTALE_SHARDS,
  registry: new DetectionRegistryCache(redis, log),
  alerts: openAlertLog(redis, config, () => host.openRedis('worker-quorum-confirm')),
  metrics: { transitions: remoteMetric('transitions'), detectSeconds: remoteMetric('detectSeconds') },
  log,
};
const association = createAssociation(options, host.openPool('late', LATE_POOL_SIZE));
host.serve(association.calls);

async function warmUp(): Promise<void> {
  const rule = (await options.registry.rules()).quorums.find(isEarthquakeRule);
  if (rule !== undefined && !association.isLagging()) warmUpEstimates(rule);
}
function tryWarmUp(): void {
  warmUp().catch((error: unknown) => log.debug({ err: error }, 'the estimates were not warmed up'));
}
for (const delayMs of FIRST_WARM_UPS_MS) setTimeout(tryWarmUp, delayMs);
setInterval(tryWarmUp, WARM_UP_INTERVAL_MS);
