import { NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { BenchContext } from '../../bench/bench.ts';
import type { Report } from '../../../testbed/report/report.ts';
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
  const classes = {
    correctness: { back_after_restart: { atLeast: clients }, back_after_kill: { atLeast: clients }, gaps: NONE },
    information: { restart_s: { atMost: TARGET_S }, kill_s: { atMost: TARGET_S } },
  };
  return withClasses({ fields }, classes);
}
