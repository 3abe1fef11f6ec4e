import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { UNTIL_COMMIT } from '../../../platform/lifecycle/solo.ts';
import { saveAuditCheckpoint } from '../../../control/security/audit/audit-checkpoint.ts';
import { dropPartition, listOldPartitions } from '../../../control/system/retention/drop-partition.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';

/** Truncation of audit entries newer than this interval cannot be detected. */
const SAVE_HASH_INTERVAL_MS = 1000;
const RETENTION_INTERVAL_MS = 3_600_000;

/** Creates the loops that copy the audit log's newest hash to Redis and drop audit partitions past their retention. */
export function createAuditLoops({ config, databases, redis, log, activity }: WorkerContext): readonly WorkerLoop[] {
  const retentionDays = config.TELLTALE_WORKER_KEEP_AUDIT_DAYS;
  const stores = { database: databases.write };
  const dropExpired = async (): Promise<void> => {
    if (retentionDays === 0) return;
    for (const partition of await listOldPartitions(stores, ['audit_entries'], Date.now() - retentionDays * DAY_MS)) {
      await dropPartition(stores, SYSTEM_ACTOR, partition);
      log.info({ partition: partition.name }, 'dropped an audit partition past its retention');
    }
  };
  return [
    {
      name: 'newest hash',
      pauseMs: SAVE_HASH_INTERVAL_MS,
      idle: { pauseMs: 10_000, until: activity.changes, doze: UNTIL_COMMIT },
      pass: () => saveAuditCheckpoint({ database: databases.read, redis }),
    },
    { name: 'audit retention', pauseMs: RETENTION_INTERVAL_MS, pass: dropExpired },
  ];
}
