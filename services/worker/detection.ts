import { Cluster } from 'ioredis';
import type { GaugeSamples } from '../../platform/metrics/metric-factory.ts';
import { UNTIL_COMMIT } from '../../platform/lifecycle/solo.ts';
import { openAlertLog } from './alerts/open-alert-log.ts';
import { AlertFollower } from './associate/alert-follower.ts';
import { AssociationRunner } from './association-thread/association-runner.ts';
import { withHeldShards, whileLeaseHeld } from './lease/leased-pass.ts';
import { RhythmLoop } from './statistics/rhythm-loop.ts';
import { TriggerLog } from './triggers/trigger-log.ts';
import type { WorkerContext, WorkerLoop } from './worker-context.ts';
import { DetectionLoop } from './detect/detect-loop.ts';
import { DetectionLagReporter } from './detect/lag-reporter.ts';
import { RuleCostTracker } from './detect/rule-cost-tracker.ts';
import { SeriesFiller } from './detect/series-filler.ts';
import type { DetectionRegistryCache } from './detect/registry-cache.ts';

const LAG_REPORT_INTERVAL_MS = 100;
const FOLLOW_INTERVAL_MS = 1000;
const PUBLIC_DRILL_INTERVAL_MS = 500;
const FILL_SERIES_INTERVAL_MS = 1000;
/** Three of these are below the least time after which a value is stale. */
const RHYTHMS_INTERVAL_MS = 5000;
const LATE_EARTHQUAKES_INTERVAL_MS = 1000;

export interface DetectionLoops {
  readonly loops: readonly WorkerLoop[];
  /** Loops that have no state to checkpoint, so that a handover need not wait for them. */
  readonly backgroundLoops: readonly WorkerLoop[];
  /** Saves detection state for the shards' next owner. Call after the loops have stopped. */
  readonly checkpoint: () => Promise<void>;
  /** Ends the association thread. */
  readonly close: () => Promise<void>;
  readonly isStarting: () => boolean;
  readonly lagSeconds: () => GaugeSamples<'shard'>;
  /** Age of the oldest unevaluated log entry across this worker's shards. */
  readonly maxLagMs: () => number;
  /** Empty unless this worker holds the lease on the trigger stream. */
  readonly associateLagSeconds: () => GaugeSamples<never>;
}

/**
 * Creates the loops that evaluate device rules and quorums: one detection loop for all shards, or one per shard on
 * Redis Cluster.
 */
export function createDetectionLoops(context: WorkerContext, registry: DetectionRegistryCache): DetectionLoops {
  const { config, log, metrics, redis, openRedis, leases, shards, activity } = context;
  const connections = { reader: openRedis('worker-detect'), redis };
  const alerts = openAlertLog(redis, config, () => openRedis('worker-confirm'));
  const triggers = new TriggerLog(redis);
  const times = new RuleCostTracker(activity.messages.note);
  // On a cluster, an unresponsive node must not stall the shards on other nodes.
  const isCluster = redis instanceof Cluster;
  const parts = (isCluster ? shards.map((shard) => [shard]) : [shards]).map((among) => ({
    among,
    loop: new DetectionLoop(connections, shards.length, { registry, alerts, triggers, times, metrics, log }),
  }));
  const reports = new DetectionLagReporter(redis, () => parts.flatMap(({ loop }) => loop.positions), times);
  const associate = new AssociationRunner(context, registry, alerts, () => reports.maxLagMs);
  const follower = new AlertFollower({ redis, registry, alerts, zones: associate.zones });
  const filler = new SeriesFiller(redis, context.databases.read);
  const rhythms = new RhythmLoop(context.databases.write);
  const ownedShards = () => parts.flatMap(({ loop }) => loop.owned);
  return {
    backgroundLoops: [
      {
        name: 'store rhythms',
        pauseMs: RHYTHMS_INTERVAL_MS,
        idle: { pauseMs: 30_000, until: activity.messages },
        pass: (stop) => rhythms.pass(ownedShards(), stop),
      },
      {
        name: 'fill series',
        pauseMs: FILL_SERIES_INTERVAL_MS,
        pass: (stop) =>
          filler.pass(
            parts.flatMap(({ loop }) => loop.unfilled),
            stop,
          ),
      },
      {
        name: 'end public drill',
        pauseMs: PUBLIC_DRILL_INTERVAL_MS,
        idle: UNTIL_COMMIT,
        pass: () => associate.followDrill(),
      },
      {
        name: 'follow zones',
        pauseMs: FOLLOW_INTERVAL_MS,
        pass: whileLeaseHeld(leases, 'triggers', () => follower.pass()),
      },
      {
        name: 'find late earthquakes',
        pauseMs: LATE_EARTHQUAKES_INTERVAL_MS,
        idle: { pauseMs: 30_000, until: activity.messages, lingerMs: 30_000 },
        pass: whileLeaseHeld(leases, 'triggers', (_token, stop) => associate.findLate(stop)),
      },
    ],
    loops: [
      ...parts.map(({ among, loop }) => ({
        name: isCluster ? `detect ${among.join()}` : 'detect',
        pass: withHeldShards(leases, among, (owned, stop) => loop.pass(owned, stop)),
      })),
      {
        name: 'report lag',
        pauseMs: LAG_REPORT_INTERVAL_MS,
        idle: { pauseMs: 1000, until: times.load, doze: UNTIL_COMMIT },
        pass: () => reports.send(),
      },
      { name: 'associate', pass: (stop) => associate.pass(stop) },
    ],
    checkpoint: async () => {
      await Promise.all([...parts.map(({ loop }) => loop.checkpoint()), associate.checkpoint()]);
    },
    close: () => associate.close(),
    isStarting: () => associate.isStarting,
    maxLagMs: () => reports.maxLagMs,
    lagSeconds: () => parts.flatMap(({ loop }) => [...loop.lagSeconds]),
    associateLagSeconds: () => (associate.lagSeconds === undefined ? [] : [[{}, associate.lagSeconds]]),
  };
}
