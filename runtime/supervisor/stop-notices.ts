/** Tells admins that Telltale has stopped by itself, and that it works again. */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { SupervisorNotice } from '../../contracts/redis/restart-record.ts';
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
import type { LocalStack } from '../stack.ts';

/** Enough for a store and then a channel to time out. A service manager waits this long before it can try again. */
const DEADLINE_MS = 30_000;
/** A service manager starts a failing Telltale again and again, which must not use up a channel's quota. */
const REPEAT_AFTER_MS = HOUR_MS;
/** A part that keeps failing does so again within this time, so people do not get an all-clear at every attempt. */
const SETTLE_MS = 20_000;

/** This file exists while admins last heard that Telltale has stopped. Each start is a new process, so it is on disk. */
const recordPathOf = ({ TELLTALE_DEV_DIR: folder }: StackSettings): string => join(folder, 'stop-notice.json');
const recordSchema = z.object({ stoppedMs: z.number(), toldMs: z.number() });

async function readRecord(settings: StackSettings): Promise<z.infer<typeof recordSchema> | undefined> {
  return parseJsonWithSchema(recordSchema, await readFile(recordPathOf(settings), 'utf8').catch(() => ''));
}

/** Undefined before the first start has created one, when there can be no channel either. */
const findKeyRing = ({ TELLTALE_DEV_DIR: folder }: StackSettings): Promise<string | undefined> =>
  loadOrCreateKeyRing(folder, process.env, () => Promise.resolve(true)).catch(() => undefined);

/** Never rejects. Returns a sentence with the result, unless there is no installation to report on. */
export async function sendStopNotice(stack: LocalStack, notice: SupervisorNotice): Promise<string | undefined> {
  const { settings } = stack;
  const [keyRing, record] = [await findKeyRing(settings), await readRecord(settings)];
  // If another Telltale holds the folder, only this second start has failed.
  if (
    keyRing === undefined ||
    !(await stack.holdFolder().then(
      () => true,
      () => false,
    ))
  )
    return undefined;
  const nowMs = Date.now();
  if (record !== undefined && Math.abs(nowMs - record.toldMs) < REPEAT_AFTER_MS)
    return 'Admins have already been told that Telltale has stopped.';
  try {
    await stack.openDatabaseIfUntried();
    await runNoticeProgram(settings, keyRing, notice);
  } catch (error) {
    return `No admin could be told that Telltale stops: ${error instanceof Error ? error.message : String(error)}`;
  }
  const json = JSON.stringify({ stoppedMs: record?.stoppedMs ?? stack.supervisor.downSinceMs ?? nowMs, toldMs: nowMs });
  // The disk may be full.
  await writeFile(recordPathOf(settings), json).catch(() => undefined);
  return 'Admins have been told that Telltale stops.';
}

/** Follows up a stop notice once the platform has run without an outage for a while. Tries until it succeeds or is aborted. */
export async function sendBackNotice({ settings, supervisor }: LocalStack, signal: AbortSignal): Promise<void> {
  const [record, keyRing] = [await readRecord(settings), await findKeyRing(settings)];
  if (record === undefined || keyRing === undefined) return;
  const notice = { kind: 'back', stoppedMs: record.stoppedMs, backMs: Date.now() } as const;
  for (let pauseMs = SETTLE_MS; await delay(pauseMs, true, { signal }).catch(() => false);) {
    if (supervisor.hadOutageWithin(SETTLE_MS)) continue;
    const isSent = await runNoticeProgram(settings, keyRing, notice).then(
      () => true,
      () => false,
    );
    if (isSent) return await rm(recordPathOf(settings), { force: true });
    pauseMs = Math.min(2 * pauseMs, HOUR_MS);
  }
}

/** The notice has a process of its own, because the failing part may be the notifier. */
async function runNoticeProgram(settings: StackSettings, keyRing: string, notice: SupervisorNotice): Promise<void> {
  const { TELLTALE_DEV_DIR: folder, TELLTALE_DEV_REDIS_PORT: port, REDIS_URL, DATABASE_URL } = settings;
  // A start may fail before it has these, so they come from the settings.
  const stores = {
    redisUrl: REDIS_URL ?? localRedisUrl({ port, password: await loadOrCreateSecret(folder, 'redis-password') }),
    databaseUrl: DATABASE_URL ?? embeddedDatabaseUrl(settings.TELLTALE_DEV_POSTGRES_PORT),
    people: { keyRing, tokensFolder: join(folder, 'tokens'), hasOwnDatabase: DATABASE_URL !== undefined },
  };
  const running = await startProcess({
    name: 'notice',
    command: process.execPath,
    args: [compiledProgramPath('services/notifier/supervisor-notice-main.js'), JSON.stringify(notice)],
    env: serviceEnvironment('notifier', process.env, stores),
  });
  const status = await awaitWithTimeout(stretchable(DEADLINE_MS), running.exited);
  running.kill('SIGKILL');
  if (status?.code !== 0)
    throw new Error(status === undefined ? 'sending took too long.' : running.lastLines(1).join());
}
