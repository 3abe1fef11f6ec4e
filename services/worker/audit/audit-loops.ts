import { PLATFORM } from '../../../control/actor.ts';
import { keepNewestHash } from '../../../control/security/audit/newest-hash.ts';
import { dropPartition, listOldPartitions } from '../../../control/system/retention/drop-partition.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';

/** What is cut off the end of the audit within this time is not noticed. */
const KEEP_HASH_EVERY_MS = 2000;
const RETAIN_EVERY_MS = 3_600_000;
const DAY_MS = 86_400_000;

/** What looks after the audit: its newest hash is kept in Redis too, and months that are older than what is kept go. */
export function createAuditLoops({ config, databases, redis, log }: WorkerContext): readonly WorkerLoop[] {
  const keepDays = config.TELLTALE_WORKER_KEEP_AUDIT_DAYS;
  const stores = { database: databases.write };
  const dropAged = async (): Promise<void> => {
    if (keepDays === 0) return;
    for (const partition of await listOldPartitions(stores, ['audit_entries'], Date.now() - keepDays * DAY_MS)) {
      await dropPartition(stores, PLATFORM, partition);
      log.info({ partition: partition.name }, 'a month of the audit is older than what is kept and was dropped');
    }
  };
  return [
    {
      name: 'newest hash',
      pauseMs: KEEP_HASH_EVERY_MS,
      pass: () => keepNewestHash({ database: databases.read, redis }),
    },
    { name: 'audit retention', pauseMs: RETAIN_EVERY_MS, pass: dropAged },
  ];
}
