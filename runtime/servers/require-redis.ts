import { errorMessageOf } from '../../cli/explain-failure.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { openRedis, waitForRedis } from '../../platform/redis/open-redis.ts';
import { CommandFailure } from '../process/failure.ts';

/** Redis may be starting too, so it gets as long as a service would give it. */
const PATIENCE = { noticeMs: 3000, limitMs: 20_000 };
const LOGIN_REFUSED = /^(WRONGPASS|NOAUTH)/;

/** Fails with one message if the Redis at REDIS_URL does not answer. Otherwise every service would, in its own words. */
export async function requireRedis(url: string, print: (line: string) => void, patience = PATIENCE): Promise<void> {
  const redis = openRedis({ url, name: 'start', mode: 'offline-queue' }, createLogger('start', 'silent'));
  let lastError: Error | undefined;
  redis.on('error', (error: Error) => (lastError = error));
  const notice = setTimeout(() => print('Waiting for Redis at REDIS_URL...'), patience.noticeMs);
  try {
    await waitForRedis(redis, patience.limitMs);
  } catch {
    throw new CommandFailure(`Cannot use Redis at REDIS_URL: ${explain(lastError)}`);
  } finally {
    clearTimeout(notice);
    redis.disconnect();
  }
}

function explain(error: Error | undefined): string {
  const message = error === undefined ? '' : errorMessageOf(error);
  if (LOGIN_REFUSED.test(message)) return 'it refuses the login. Check the user name and the password in REDIS_URL.';
  return `${causeOf(message)}. Check the host and the port in REDIS_URL, and that the server runs.`;
}

function causeOf(message: string): string {
  if (message.includes('ECONNREFUSED')) return 'nothing listens at that address';
  if (/ENOTFOUND|EAI_AGAIN/.test(message)) return 'its host name is unknown';
  return message === '' || /timeout|TIMEDOUT/i.test(message) ? 'it does not answer' : message;
}
