import { setTimeout as delay } from 'node:timers/promises';
import {
  nextSimulatedQuakeMs,
  parseDemoStatus,
  START_DEMO_QUAKE_COMMAND,
  MAX_QUAKE_START_DELAY_MS,
  STOP_DEMO_COMMAND,
  type DemoStatus,
} from '../../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { successResult } from '../../../core/result.ts';
import { databaseScopedChannel } from '../../../platform/redis/scoped-channel.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';

const STOP_TIMEOUT_MS = 8000;
const POLL_MS = 50;

/** Reads the state of the running demo simulator; undefined if it is not running. */
export async function readDemoSimulatorStatus({ redis }: Pick<Stores, 'redis'>): Promise<DemoStatus | undefined> {
  return parseDemoStatus(await redis.get(redisKeys.demo));
}

/** Asks the simulator to stop, if one is listening, and waits a short time until it has. */
export async function stopDemoFleet({ redis }: Pick<Stores, 'redis'>): Promise<void> {
  await redis.publish(databaseScopedChannel(redis, redisChannels.demo), STOP_DEMO_COMMAND);
  const deadlineMs = performance.now() + STOP_TIMEOUT_MS;
  while ((await redis.exists(redisKeys.demo)) === 1 && performance.now() < deadlineMs) await delay(POLL_MS);
}

/** Start time of the next scheduled demo earthquake, in Unix milliseconds. */
export const nextDemoQuakeMs = nextSimulatedQuakeMs;

/**
 * Starts a simulated earthquake now, without changing stored data.
 * @returns its start time in Unix milliseconds
 */
export async function startDemoQuake({ redis }: Pick<Stores, 'redis'>, actor: Actor): Promise<Outcome<number>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const listeners = await redis.publish(databaseScopedChannel(redis, redisChannels.demo), START_DEMO_QUAKE_COMMAND);
  if (listeners === 0) return errorOutcome('not-found', 'the demo is not running: start it with "npm start -- --demo"');
  return successResult(Date.now() + MAX_QUAKE_START_DELAY_MS);
}
