import { retentionDaysOf } from '../../../control/system/retention/policies.ts';
import { STORAGE_SAMPLE_INTERVAL_S } from '../../../control/system/retention/storage-growth.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { publishRetentionSettings, RETENTION_REPORT_INTERVAL_MS } from '../../../platform/redis/retention-report.ts';
import { DemoDataCleaner } from '../demo/demo-cleaner.ts';
import { whileLeaseHeld } from '../lease/leased-pass.ts';
import type { WorkerContext, WorkerLoop } from '../worker-context.ts';
import { createPackingLoop } from './packing-loop.ts';
import { RowRetention } from './row-retention.ts';
import { PartitionRetention } from './partition-retention.ts';
import { recordDatabaseSize } from './record-database-size.ts';

const RETENTION_INTERVAL_MS = 600_000;
/** How soon a requested removal of the demo begins. */
const DEMO_INTERVAL_MS = 2000;

/** The loops that bound the size of the database. */
export function createRetentionLoops(context: WorkerContext): readonly WorkerLoop[] {
  const { config, redis, leases, shards } = context;
  const database = context.databases.write;
  const retentionDays = retentionDaysOf(config);
  const demoCapMinutes = config.TELLTALE_WORKER_KEEP_DEMO_MINUTES;
  const partitions = new PartitionRetention(database, new PartitionCreator(database), retentionDays, context);
  const rows = new RowRetention(database, retentionDays, context);
  const demo = new DemoDataCleaner({ database, redis }, shards, demoCapMinutes);
  return [
    { name: 'retention', pauseMs: RETENTION_INTERVAL_MS, pass: () => partitions.check(Date.now()) },
    {
      name: 'report retention',
      pauseMs: RETENTION_REPORT_INTERVAL_MS,
      pass: () => publishRetentionSettings(redis, retentionDays),
    },
    { name: 'aged rows', pauseMs: RETENTION_INTERVAL_MS, pass: (signal) => rows.check(Date.now(), signal) },
    createPackingLoop(context),
    {
      name: 'clean up demo',
      pauseMs: DEMO_INTERVAL_MS,
      idle: { pauseMs: 15_000, until: context.activity.changes, lingerMs: 10_000 },
      pass: whileLeaseHeld(leases, 'registry', (_token, signal) => demo.pass(Date.now(), signal)),
    },
    {
      name: 'sample storage',
      pauseMs: STORAGE_SAMPLE_INTERVAL_S * 1000,
      pass: () => recordDatabaseSize({ database }, demoCapMinutes),
    },
  ];
}
