import type pg from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { selectRows } from '../../../platform/postgres/catalog.ts';
import { LOCK_SCHEMA_SQL } from '../../../platform/postgres/migration-retry.ts';
import { withMigrationSession } from '../../../platform/postgres/migration-session.ts';
import {
  ROLLBACK_RELEASES,
  ROLLBACK_TARGETS,
  type RollbackTarget,
} from '../../../platform/postgres/rollback-target.ts';
import { ABANDONED_AFTER } from '../../../platform/postgres/transaction.ts';
import { undoMigrations } from '../../../platform/postgres/undo-migrations.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { VERSION } from '../../../platform/version.ts';
import { printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { connectToDatabase } from '../backup/database.ts';
import { requireStoppedServices } from '../backup/restore-live-state.ts';
import { openRunningStores, type BackupStores, type StoreOpener } from '../backup/stores.ts';
import { planRollback, type RollbackPlan } from './plan-rollback.ts';
import { checksUpTo } from './rollback-checks.ts';

export interface RollbackOptions extends OutputOptions {
  readonly to?: string;
  readonly dryRun: boolean;
}

export async function rollBack(options: RollbackOptions, openStores: StoreOpener = openRunningStores): Promise<void> {
  const { to, dryRun } = options;
  const releases = ROLLBACK_RELEASES.join(' or ');
  if (to === undefined) throw new UsageFailure(`--dry-run needs --to ${releases}`);
  const target = ROLLBACK_TARGETS.find(({ release }) => release === to);
  if (target === undefined)
    throw new UsageFailure(
      `cannot roll back to "${to}": --to takes only ${releases}, written exactly so. For a release before those, restore a backup that it made. To upgrade, start Telltale, or omit --to and set DATABASE_URL.`,
    );
  await using stores = await openStores(dryRun ? 'rollback-check' : 'rollback');
  const plan = await (dryRun ? checkStores(stores, target) : rollBackStores(stores, target));
  const isBlocked = plan.blockers.length > 0;
  printWarnings(plan.warnings);
  printResult(options, { to, rolled_back: !dryRun && !isBlocked, ...plan }, describePlan(plan, to, dryRun));
  if (isBlocked)
    throw new CommandFailure(
      `${to} cannot work with what is listed. Nothing was changed: resolve each line, and run the command again.`,
    );
}

async function checkStores({ databaseUrl, redisUrl }: BackupStores, target: RollbackTarget): Promise<RollbackPlan> {
  await using database = await connectToDatabase(databaseUrl);
  await withRedis(redisUrl, (redis) => requireSameInstallation(database, redis));
  return await planRollback(database, target);
}

function rollBackStores({ databaseUrl, redisUrl }: BackupStores, target: RollbackTarget): Promise<RollbackPlan> {
  return withRedis(redisUrl, (redis) =>
    withMigrationSession(databaseUrl, printNotice, (session) => attemptRollback(session, redis, target)),
  );
}

/** Each attempt checks again, because services may have been started during the wait. */
async function attemptRollback(session: pg.Client, redis: Redis, target: RollbackTarget): Promise<RollbackPlan> {
  await requireStoppedServices(redis);
  await requireSameInstallation(session, redis);
  const preview = await planRollback(session, target);
  if (preview.blockers.length > 0) return preview;
  await session.query(
    `BEGIN; SET LOCAL idle_in_transaction_session_timeout = '${ABANDONED_AFTER}'; ${LOCK_SCHEMA_SQL}`,
  );
  await lockOutWriters(session);
  const plan = await planRollback(session, target);
  if (plan.blockers.length > 0) {
    await session.query('ROLLBACK');
    return plan;
  }
  await deleteLosses(session, plan, target);
  await undoMigrations(session, plan.migrations, target.release);
  // Makes the next worker rebuild the projection. That is harmless for either release, so it precedes the commit: no
  // crash leaves the old schema with the new projection.
  await redis.del(redisKeys.registryVersion, redisKeys.registryNamedVersion);
  await session.query('COMMIT');
  return plan;
}

async function deleteLosses(session: pg.Client, { migrations }: RollbackPlan, target: RollbackTarget): Promise<void> {
  for (const { migration, deletion } of checksUpTo(target).flatMap(({ losses }) => losses)) {
    const isApplied = migration === undefined || migrations.includes(migration);
    if (deletion !== undefined && isApplied) await session.query(deletion);
  }
}

/** PostgreSQL's connections count only beside an empty Redis, because a pooler keeps those of stopped services. */
async function requireSameInstallation(session: pg.Client, redis: Redis): Promise<void> {
  if ((await redis.exists(redisKeys.shardCount)) === 1) return;
  const workers = await selectRows(
    session,
    `SELECT FROM pg_stat_activity WHERE datname = current_database() AND application_name LIKE 'telltale-worker-%'`,
  );
  if (workers.length > 0)
    throw new CommandFailure('Telltale is running on this database with another Redis: check REDIS_URL');
}

/** Waits for open writes, which could add a blocker. ONLY leaves out the partitions, whose vacuum can take long. */
async function lockOutWriters(session: pg.Client): Promise<void> {
  const tables = await selectRows<{ name: string }>(
    session,
    `SELECT other.oid::regclass::text AS name FROM pg_class other JOIN pg_class own USING (relnamespace, relowner)
     WHERE own.oid = 'schema_migrations'::regclass AND other.relkind IN ('r', 'p') AND NOT other.relispartition`,
  );
  await session.query(`LOCK ${tables.map(({ name }) => `ONLY ${name}`).join(', ')} IN SHARE MODE`);
}

function describePlan({ migrations, blockers }: RollbackPlan, release: string, isDryRun: boolean): readonly string[] {
  if (blockers.length > 0) return blockers.map(({ object, remedy }) => `Blocked by ${object}: ${remedy}`);
  const list = (label: string): string =>
    migrations.length === 0 ? 'The database has no migration to undo.' : `${label}: ${migrations.join(', ')}.`;
  if (isDryRun)
    return [
      `Found no blockers for a rollback to ${release}. ${list('Migrations to undo')}`,
      ...(migrations.length === 0
        ? []
        : ['Your own SQL views were not checked: drop any that use what these migrations added.']),
      `Nothing was changed. To roll back from ${VERSION}, stop Telltale, and run the command without --dry-run.`,
    ];
  const caution = migrations.length === 0 ? '' : ` Starting ${VERSION} migrates the database up again.`;
  return [
    `The data is ready for ${release}. ${list('Migrations undone')}`,
    `Start ${release} now, and make a backup with it.${caution}`,
  ];
}
