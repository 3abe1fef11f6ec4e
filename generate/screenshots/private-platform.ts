import { withRedis } from '../../cli/stores/with-stores.ts';
import { recordUnmonitored } from '../../cli/system/backup/schedule-record.ts';
import { loadLocalRuntimeInfo } from '../../platform/config/run-file.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startLocalRun } from '../../testbed/stack/local-run.ts';
import { startPostgresServer } from '../../testbed/stack/postgres-server.ts';

export interface RunningPlatform extends AsyncDisposable {
  /** Sign-in link of the first admin. */
  readonly link: string;
  readonly run: NonNullable<Awaited<ReturnType<typeof loadLocalRuntimeInfo>>>;
}

/** Runs `npm start` on private stores, by default without the demo. */
export async function startPrivatePlatform(
  folder: string,
  guard: OrphanProcessGuard,
  { hasDemo = false } = {},
): Promise<RunningPlatform> {
  const postgres = await startPostgresServer({}, { guard });
  try {
    const settings = {
      TELLTALE_API_PUBLIC_PAGE: 'true',
      TELLTALE_NOTIFIER_STREAM_ONLY: 'true',
      TELLTALE_NOTIFIER_HEALTH_NOTICES: 'false',
      DATABASE_URL: await postgres.createDatabase(),
    };
    const platform = await startLocalRun(folder, { args: hasDemo ? [] : ['--no-sim'], settings, guard });
    const run = await loadLocalRuntimeInfo(folder);
    if (run === undefined) throw new Error('the platform wrote no run file');
    await withRedis(run.redis_url, recordUnmonitored);
    const close = () => platform.stop().then(() => postgres[Symbol.asyncDispose]());
    return { link: platform.link, run, [Symbol.asyncDispose]: close };
  } catch (error) {
    await postgres[Symbol.asyncDispose]();
    throw error;
  }
}
