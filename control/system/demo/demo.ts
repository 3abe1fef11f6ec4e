import { setTimeout as delay } from 'node:timers/promises';
import {
  DOOR_OPEN_S,
  OPEN_DEMO_DOOR_COMMAND,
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

/**
 * Starts a simulated earthquake now, without changing stored data.
 * @returns its start time in Unix milliseconds
 */
export async function startDemoQuake(stores: Pick<Stores, 'redis'>, actor: Actor): Promise<Outcome<number>> {
  const sent = await commandSimulator(stores, actor, START_DEMO_QUAKE_COMMAND);
  if (!sent.ok) return sent;
  if ((await readDemoSimulatorStatus(stores))?.stations_paused === true)
    return errorOutcome('not-found', 'the demo has no stations: choose Earthquakes under Settings, Setup');
  return successResult(Date.now() + MAX_QUAKE_START_DELAY_MS);
}

/**
 * Opens the simulated fridge's door, without changing stored data.
 * @returns when it closes, in Unix milliseconds
 */
export async function openDemoFridgeDoor(stores: Pick<Stores, 'redis'>, actor: Actor): Promise<Outcome<number>> {
  const sent = await commandSimulator(stores, actor, OPEN_DEMO_DOOR_COMMAND);
  return sent.ok ? successResult(Date.now() + DOOR_OPEN_S * 1000) : sent;
}

/** A command names no device and reaches only the simulator, so it cannot affect a real one. */
async function commandSimulator(
  { redis }: Pick<Stores, 'redis'>,
  actor: Actor,
  command: string,
): Promise<Outcome<undefined>> {
  const forbidden = checkRole('operator', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const listeners = await redis.publish(databaseScopedChannel(redis, redisChannels.demo), command);
  // A cluster counts only the subscribers of one node.
  if (listeners > 0 || (redis.isCluster && (await redis.exists(redisKeys.demo)) === 1)) return successResult(undefined);
  return errorOutcome(
    'not-found',
    'the demo is not running: start it with "telltale start --demo", or with COMPOSE_PROFILES=demo in the .env of Docker Compose',
  );
}
