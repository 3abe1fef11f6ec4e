import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { PartExit } from '../../core/health/restarts.ts';
import { parseJsonWithSchema } from '../../core/text/parse-json-with.ts';
import { HOUR_MS } from '../../core/time/units.ts';
import { awaitWithTimeout } from '../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../platform/lifecycle/deadlines.ts';
import { embeddedDatabaseUrl } from '../database/start-pglite.ts';
import { startProcess } from '../process/running-process.ts';
import { localRedisUrl } from '../servers/start-redis.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import { serviceEnvironment } from '../settings/environment.ts';
import { loadOrCreateKeyRing, loadOrCreateSecret } from '../settings/secrets.ts';
import type { StackSettings } from '../settings/settings.ts';

/** Enough for a store and then a channel to time out. A service manager waits this long before it can try again. */
const DEADLINE_MS = 30_000;
/** Holds the times of the last hour's notices, because each new start is a new process. */
const HISTORY_FILE = 'stop-notices.json';
/**
 * A service manager starts a failing Telltale again and again, which must not use up a channel's quota. A start that fails
 * changes nothing for people who were just told. After a run that worked, they may believe that all is well again.
 */
const MAX_NOTICES_AN_HOUR = { afterFailedStart: 1, afterRun: 3 };

/**
 * Tries to tell admins that Telltale stops because of this part. It uses a process of its own, because the part may be
 * the notifier. Never rejects, and returns a sentence with the result.
 */
export async function sendStopNotice(settings: StackSettings, exit: PartExit, hasRun: boolean): Promise<string> {
  const historyPath = join(settings.TELLTALE_DEV_DIR, HISTORY_FILE);
  const history = parseJsonWithSchema(z.array(z.number()), await readFile(historyPath, 'utf8').catch(() => ''));
  const recentMs = (history ?? []).filter((ms) => Math.abs(Date.now() - ms) < HOUR_MS);
  if (recentMs.length >= MAX_NOTICES_AN_HOUR[hasRun ? 'afterRun' : 'afterFailedStart'])
    return 'Admins have already been told within the last hour that Telltale has stopped.';
  try {
    await runNoticeProgram(settings, exit);
  } catch (error) {
    return `No admin could be told that Telltale stops: ${error instanceof Error ? error.message : String(error)}`;
  }
  // The disk may be full.
  await writeFile(historyPath, JSON.stringify([...recentMs, Date.now()])).catch(() => undefined);
  return 'Admins have been told that Telltale stops.';
}

async function runNoticeProgram(settings: StackSettings, exit: PartExit): Promise<void> {
  const { TELLTALE_DEV_DIR: folder, REDIS_URL, DATABASE_URL } = settings;
  const port = settings.TELLTALE_DEV_REDIS_PORT;
  // The start may have failed before it came to the key ring, so none of this is taken from it.
  const keyRing = await loadOrCreateKeyRing(folder, process.env, () => Promise.resolve(true)).catch(() => undefined);
  if (keyRing === undefined) throw new Error('there is no key ring, without which no channel can be used.');
  const stores = {
    redisUrl: REDIS_URL ?? localRedisUrl({ port, password: await loadOrCreateSecret(folder, 'redis-password') }),
    databaseUrl: DATABASE_URL ?? embeddedDatabaseUrl(settings.TELLTALE_DEV_POSTGRES_PORT),
    people: { keyRing, tokensFolder: join(folder, 'tokens'), hasOwnDatabase: DATABASE_URL !== undefined },
  };
  const running = await startProcess({
    name: 'stop notice',
    command: process.execPath,
    args: [compiledProgramPath('services/notifier/stop-notice-main.js'), JSON.stringify(exit)],
    env: serviceEnvironment('notifier', process.env, stores),
  });
  const status = await awaitWithTimeout(stretchable(DEADLINE_MS), running.exited);
  running.kill('SIGKILL');
  if (status?.code !== 0)
    throw new Error(status === undefined ? 'sending took too long.' : running.lastLines(1).join());
}
