import { retentionDaysOf } from '../../../control/system/retention/policies.ts';
import { STORAGE_SAMPLE_INTERVAL_S } from '../../../control/system/retention/storage-growth.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { publishRetentionSettings, RETENTION_REPORT_INTERVAL_MS } from '../../../platform/redis/retention-report.ts';
import { advanceTrustedTime } from '../../../platform/redis/trusted-time.ts';
import { whileLeaseHeld } from '../lease/leased-pass.ts';
import { DemoDataCleaner } from '../removal/demo-cleaner.ts';
import { DeviceRemover } from '../removal/device-remover.ts';
import { runErasures } from '../removal/run-erasures.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';
import { createPackingLoop } from './packing-loop.ts';
import { RowRetention } from './row-retention.ts';
import { PartitionRetention } from './partition-retention.ts';
import { recordDatabaseSize } from './record-database-size.ts';

const RETENTION_INTERVAL_MS = 600_000;
/** How soon a requested erasure or removal of the demo begins. */
const REMOVAL_INTERVAL_MS = 2000;

/** The loops that bound the size of the database. */
export function createRetentionLoops(context: WorkerContext): readonly WorkerLoop[] {
  const { config, redis, leases, shards } = context;
  const database = context.databases.write;
  const retentionDays = retentionDaysOf(config);
  const demoCapMinutes = config.TELLTALE_WORKER_KEEP_DEMO_MINUTES;
  const partitions = new PartitionRetention(database, new PartitionCreator(database), retentionDays, context);
  const rows = new RowRetention(database, retentionDays, context);
  const remover = new DeviceRemover({ database, redis }, shards);
  const demo = new DemoDataCleaner({ database, redis }, remover, demoCapMinutes);
  const withCheckedClock =
    (pass: (nowMs: number, isPaused: boolean, signal: AbortSignal) => Promise<void>) => async (signal: AbortSignal) => {
      const nowMs = Date.now();
      await pass(nowMs, !(await advanceTrustedTime(redis, nowMs)), signal);
    };
  return [
    {
      name: 'retention',
      pauseMs: RETENTION_INTERVAL_MS,
      pass: withCheckedClock((nowMs, isPaused) => partitions.check(nowMs, isPaused)),
    },
    {
      name: 'report retention',
      pauseMs: RETENTION_REPORT_INTERVAL_MS,
      pass: () => publishRetentionSettings(redis, retentionDays),
    },
    {
      name: 'aged rows',
      pauseMs: RETENTION_INTERVAL_MS,
      pass: withCheckedClock(async (nowMs, isPaused, signal) =>
        isPaused ? undefined : await rows.check(nowMs, signal),
      ),
    },
    createPackingLoop(context),
    {
      name: 'remove devices',
      pauseMs: REMOVAL_INTERVAL_MS,
      idle: { pauseMs: 15_000, until: context.activity.changes, lingerMs: 10_000 },
      pass: whileLeaseHeld(leases, 'registry', async (_token, signal) => {
        const isRemovingDemo = await demo.pass(Date.now(), signal);
        return (await runErasures({ database }, remover, Date.now(), signal)) || isRemovingDemo;
      }),
    },
    {
      name: 'sample storage',
      pauseMs: STORAGE_SAMPLE_INTERVAL_S * 1000,
      pass: () => recordDatabaseSize({ database }, demoCapMinutes),
    },
  ];
}
