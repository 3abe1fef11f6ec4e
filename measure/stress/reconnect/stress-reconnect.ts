import { join } from 'node:path';
import type { BenchContext } from '../../bench/bench.ts';
import { openTemporaryRedis } from '../../bench/private-redis.ts';
import { startBenchService, type BenchServiceProcess } from '../../bench/bench-service-process.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { ReconnectStorm } from './reconnect-storm.ts';

export interface ReconnectStressReport {
  readonly clients: number;
  /**
   * Clients that reconnected after a graceful restart, which sends a retry delay, and after kill -9, which does not.
   */
  readonly back_after_restart: number;
  readonly restart_s: number;
  readonly back_after_kill: number;
  readonly kill_s: number;
  readonly gaps: number;
}

const CONNECT_WITHIN_MS = 120_000;
const BACK_WITHIN_MS = 60_000;
const TARGET_S = 30;

export function isReconnectStressPassed({
  clients,
  back_after_restart,
  restart_s,
  back_after_kill,
  kill_s,
  gaps,
}: ReconnectStressReport): boolean {
  const areAllBack = back_after_restart === clients && back_after_kill === clients;
  return areAllBack && restart_s <= TARGET_S && kill_s <= TARGET_S && gaps === 0;
}

export async function runReconnectStress(
  clients: number,
  { folder, guard, progress }: BenchContext,
): Promise<ReconnectStressReport> {
  await using redis = await openTemporaryRedis(join(folder, 'redis'), 'always', guard);
  const port = await findFreePort();
  let broadcaster: BenchServiceProcess | undefined;
  const start = async (): Promise<void> => {
    broadcaster = await startBenchService({
      name: 'broadcaster',
      stores: { redisUrl: redis.url, databaseUrl: '' },
      folder,
      guard,
      port,
      settings: {
        TELLTALE_BROADCASTER_PUBLIC: 'true',
        TELLTALE_BROADCASTER_JWKS_PATH: '',
        TELLTALE_BROADCASTER_MAX_PER_ADDRESS: String(clients),
      },
    });
    await broadcaster.untilReady();
  };
  await start();
  try {
    using storm = new ReconnectStorm();
    progress(`${clients} clients connect`);
    await storm.connect(`ws://127.0.0.1:${port}/ws/alerts`, clients, CONNECT_WITHIN_MS);
    progress('the broadcaster restarts');
    const restarted = await storm.run(async () => {
      await broadcaster?.[Symbol.asyncDispose]();
      await start();
    }, BACK_WITHIN_MS);
    progress('the broadcaster is killed');
    const killed = await storm.run(async () => {
      if (broadcaster !== undefined) process.kill(broadcaster.pid, 'SIGKILL');
      await start();
    }, BACK_WITHIN_MS);
    return {
      clients,
      back_after_restart: restarted.back,
      restart_s: Number(restarted.lastBackS.toFixed(1)),
      back_after_kill: killed.back,
      kill_s: Number(killed.lastBackS.toFixed(1)),
      gaps: killed.gaps,
    };
  } finally {
    await broadcaster?.[Symbol.asyncDispose]();
  }
}
