import { awaitWithTimeout } from '../platform/lifecycle/await-with-timeout.ts';
import type { Redis } from '../platform/redis/open-redis.ts';
import { readProcessReports } from '../platform/redis/process-report.ts';
import { VERSION } from '../platform/version.ts';
import type { OperationError } from './outcome.ts';

/** Changes must still work while Redis is down. */
const REDIS_WAIT_MS = 1000;

const isOlder = (version = '0'): boolean => version.localeCompare(VERSION, 'en', { numeric: true }) < 0;

/**
 * Refuses a write that the previous release would misread, while one of its processes runs.
 *
 * @param what begins the error's sentence, such as `mod() in a formula`
 */
export async function checkUpgradeFinished(
  redis: Redis | undefined,
  what: string,
): Promise<OperationError | undefined> {
  if (redis === undefined) return undefined;
  const processes = await awaitWithTimeout(REDIS_WAIT_MS, readProcessReports(redis)).catch(() => undefined);
  const older = new Set(processes?.filter(({ version }) => isOlder(version)).map(({ service }) => service));
  if (older.size === 0) return undefined;
  const detail =
    `${what} needs release ${VERSION} everywhere, but these services still run an older one: ${[...older].sort().join(', ')}. ` +
    'Finish the upgrade, and try again a minute later';
  return { code: 'upgrade-unfinished', detail };
}
