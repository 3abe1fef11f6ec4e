import { awaitWithTimeout } from '../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../platform/lifecycle/deadlines.ts';
import type { Redis } from '../platform/redis/open-redis.ts';
import { readProcessReports } from '../platform/redis/process-report.ts';
import type { OperationError } from './outcome.ts';

/** Changes must still work while Redis is down. */
const REDIS_WAIT_MS = 1000;

/**
 * Refuses a write that older releases would misread, while one of their processes runs.
 *
 * @param release the first one that understands the write. A literal, so that the next upgrade is not refused too
 * @param what begins the error's sentence, such as `a limit on consumption`
 */
export async function checkUpgradeFinished(
  redis: Redis | undefined,
  release: string,
  what: string,
): Promise<OperationError | undefined> {
  if (redis === undefined) return undefined;
  const processes = await awaitWithTimeout(stretchable(REDIS_WAIT_MS), readProcessReports(redis)).catch(
    () => undefined,
  );
  const isOlder = (version = '0'): boolean => version.localeCompare(release, 'en', { numeric: true }) < 0;
  const older = new Set(processes?.filter(({ version }) => isOlder(version)).map(({ service }) => service));
  if (older.size === 0) return undefined;
  const detail =
    `${what} needs release ${release} everywhere, but these services still run an older one: ${[...older].sort().join(', ')}. ` +
    'Finish the upgrade, and try again a minute later';
  return { code: 'upgrade-unfinished', detail };
}
