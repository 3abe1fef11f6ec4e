import { DatabaseError, type Client } from 'pg';
import { explainFailure } from '../../cli/explain-failure.ts';
import { printNotice } from '../../cli/output/print.ts';
import { withRedis } from '../../cli/stores/with-stores.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { migrate } from '../../platform/postgres/migrate.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { writeMovedMarker } from '../settings/moved-marker.ts';
import type { StackSettings } from '../settings/settings.ts';
import { CommandFailure } from '../process/failure.ts';
import { startOrphanProcessGuard } from '../process/guard.ts';
import { copyDatabase } from './copy-database.ts';
import { copyRedis } from './copy-redis.ts';
import { hasEmbeddedRedis, lockSourceInstallation, openSourceDatabase, openSourceRedis } from './embedded-source.ts';
import { openTargetDatabase, markRedisMoveComplete, markRedisMoveInProgress } from './targets.ts';

export interface MoveTargetUrls {
  readonly databaseUrl: string;
  readonly redisUrl: string;
}

export interface MoveResult {
  /** Row counts by table. */
  readonly rows: Readonly<Record<string, number>>;
  /** Null if the installation has no embedded Redis. */
  readonly redis: { readonly keys: number; readonly shardCount: string | null } | null;
}

/**
 * Copies an embedded installation into PostgreSQL and Redis. It may be killed at any point: the database is filled in
 * one transaction, and Redis is marked as unfinished until that has committed.
 */
export async function moveInstallation(
  settings: StackSettings,
  { databaseUrl, redisUrl }: MoveTargetUrls,
): Promise<MoveResult> {
  await using _lock = await lockSourceInstallation(settings);
  await using database = await openTargetDatabase(databaseUrl);
  const moved = await withRedis(redisUrl, async (redis) => {
    if (hasEmbeddedRedis(settings.TELLTALE_DEV_DIR)) await markRedisMoveInProgress(redis, settings.TELLTALE_DEV_DIR);
    const copied = await copyStores(settings, database, redis).catch(failUnfinished);
    // Mark the source before the commit, so that a crash cannot leave a finished copy with an unmarked source.
    await writeMovedMarker(settings.TELLTALE_DEV_DIR);
    await database.query('COMMIT');
    if (copied.redis !== null) await markRedisMoveComplete(redis, copied.redis.shardCount);
    return copied;
  });
  // The source may last have run an earlier release.
  await migrate(databaseUrl, () => undefined);
  return moved;
}

async function copyStores(settings: StackSettings, database: Client, redis: Redis): Promise<MoveResult> {
  printNotice('Copying the database...');
  const embedded = await openSourceDatabase(settings.TELLTALE_DEV_DIR);
  const rows = await copyDatabase(embedded, database).finally(() => embedded.close());
  if (!hasEmbeddedRedis(settings.TELLTALE_DEV_DIR)) return { rows, redis: null };
  printNotice('Copying Redis...');
  await using guard = startOrphanProcessGuard();
  await using source = await openSourceRedis(settings, guard);
  return { rows, redis: { keys: await copyRedis(source, redis), shardCount: await source.get(redisKeys.shardCount) } };
}

function failUnfinished(error: unknown): never {
  const lines = [
    explainFailure(error),
    ...(error instanceof DatabaseError && error.hint !== undefined ? [error.hint] : []),
    'The move did not finish, and the embedded data is unchanged. Fix the cause and run the same command again.',
  ];
  throw new CommandFailure(lines.join('\n'), { cause: error });
}
