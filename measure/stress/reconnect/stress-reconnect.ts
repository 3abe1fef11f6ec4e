import type { BenchContext } from '../../bench/bench.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { checkMaxima, unless } from '../../../testbed/report/thresholds.ts';
import { openRedisStack } from '../../bench/bench-stack.ts';
import { ReconnectStorm } from './reconnect-storm.ts';

const CONNECT_WITHIN_MS = 120_000;
const BACK_WITHIN_MS = 60_000;
const TARGET_S = 30;

export async function runReconnectStress(clients: number, context: BenchContext): Promise<Report> {
  const { progress } = context;
  await using stack = await openRedisStack(context);
  const settings = { TELLTALE_BROADCASTER_MAX_PER_ADDRESS: String(clients) };
  const broadcaster = await stack.start('broadcaster', { settings });
  using storm = new ReconnectStorm();
  progress(`${clients} clients connect`);
  await storm.connect(`ws://127.0.0.1:${broadcaster.port}/ws/alerts`, clients, CONNECT_WITHIN_MS);
  progress('the broadcaster restarts');
  const restarted = await storm.run(() => broadcaster.restart(), BACK_WITHIN_MS);
  progress('the broadcaster is killed');
  const killed = await storm.run(async () => {
    await broadcaster.kill9();
    await broadcaster.start();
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
}
