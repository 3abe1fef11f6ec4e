import { join } from 'node:path';
import type { BenchContext } from '../../bench/bench.ts';
import { openTemporaryRedis } from '../../bench/private-redis.ts';
import { startBenchService, type BenchServiceProcess } from '../../bench/bench-service-process.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { checkMaxima, unless } from '../../../testbed/report/thresholds.ts';
import { ReconnectStorm } from './reconnect-storm.ts';

const CONNECT_WITHIN_MS = 120_000;
const BACK_WITHIN_MS = 60_000;
const TARGET_S = 30;

export async function runReconnectStress(clients: number, { folder, guard, progress }: BenchContext): Promise<Report> {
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
    const fields = {
      clients,
      back_after_restart: restarted.back,
      restart_s: Number(restarted.lastBackS.toFixed(1)),
      back_after_kill: killed.back,
      kill_s: Number(killed.lastBackS.toFixed(1)),
      gaps: killed.gaps,
    };
    return {
      fields,
      lines: [
        `after a restart ${restarted.back} of ${clients} clients were back, the last after ${fields.restart_s} s; ` +
          `after a kill ${killed.back}, after ${fields.kill_s} s; ${killed.gaps} gaps`,
      ],
      problems: [
        ...unless(restarted.back === clients && killed.back === clients, 'not all clients came back'),
        ...checkMaxima(fields, { restart_s: TARGET_S, kill_s: TARGET_S, gaps: 0 }),
      ],
    };
  } finally {
    await broadcaster?.[Symbol.asyncDispose]();
  }
}
