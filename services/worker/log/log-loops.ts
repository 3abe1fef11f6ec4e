import { Cluster } from 'ioredis';
import { UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import { fencingTokensOfHeldShards } from '../lease/leased-pass.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';
import { ShardLogInitialiser } from './log-initialiser.ts';
import { ShardLogTrimmer } from './log-trimmer.ts';
import { ShardLogLossDetector } from './log-loss-detector.ts';

const INIT_INTERVAL_MS = 250;
const TRIM_INTERVAL_MS = 10_000;
/** Longer than the age at which entries are trimmed. */
const TRIM_LINGER_MS = 40_000;
/** Only a restart of Redis makes a lag wrong, and ingest may reject messages until it is corrected. */
const CORRECT_LAGS_INTERVAL_MS = 2000;
/** Messages accepted since the last check are missing from the reported loss count. */
const LOSS_CHECK_INTERVAL_MS = 1000;

/** Initialises the logs, and creates the loops that recreate them, trim them and detect their loss. */
export async function startShardLogMaintenance({
  redis,
  databases,
  metrics,
  log,
  leases,
  shards,
  config,
  activity,
}: WorkerContext): Promise<readonly WorkerLoop[]> {
  const initialiser = new ShardLogInitialiser(redis, databases.write, shards.length, log);
  const trimmer = new ShardLogTrimmer(redis, { metrics, log });
  const losses = new ShardLogLossDetector(redis, { metrics, log });
  // An unreachable cluster node must not prevent startup; the loop retries.
  await initialiser.check().catch((error: unknown) => {
    if (!(redis instanceof Cluster)) throw error;
    log.warn({ err: error }, 'some logs could not be initialised');
  });
  const heldShards = () => fencingTokensOfHeldShards(leases, shards).keys();
  return [
    {
      name: 'log',
      pauseMs: INIT_INTERVAL_MS,
      idle: { pauseMs: 5000, until: leases.changes, doze: UNTIL_COMMIT },
      pass: () => initialiser.check(),
    },
    {
      name: 'trim log',
      pauseMs: TRIM_INTERVAL_MS,
      idle: { pauseMs: 60_000, until: activity.messages, lingerMs: TRIM_LINGER_MS },
      pass: () => trimmer.trim(heldShards()),
    },
    {
      name: 'trim alerts',
      pauseMs: TRIM_INTERVAL_MS,
      idle: UNTIL_COMMIT,
      pass: () => trimmer.trimAlerts(config.TELLTALE_WORKER_ALERTS_KEEP_S * 1000),
    },
    {
      name: 'watch logs',
      pauseMs: LOSS_CHECK_INTERVAL_MS,
      idle: {
        pauseMs: 2000,
        until: activity.messages,
        lingerMs: 2000,
        doze: { pauseMs: 10_000, until: leases.changes },
      },
      pass: () => losses.check(heldShards()),
    },
    {
      name: 'correct lags',
      pauseMs: CORRECT_LAGS_INTERVAL_MS,
      idle: { pauseMs: 60_000, until: activity.reconnects, lingerMs: 40_000 },
      pass: () => Promise.all([trimmer.correctShardLags(heldShards()), trimmer.correctGlobalLags()]),
    },
  ];
}
