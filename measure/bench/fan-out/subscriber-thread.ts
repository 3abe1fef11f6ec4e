import { startThread, type LoadThread } from '../../../testbed/load/thread.ts';
import { poll } from '../../../testbed/load/timing.ts';
import type { CrowdCommands } from './crowd-thread.ts';
import type { SubscriberPoolOptions } from './subscriber-pool.ts';

const LIVE_WITHIN_MS = 60_000;

export type SubscriberThread = LoadThread<CrowdCommands>;

/** Resolves once all subscribers are connected and, if they subscribe, live. */
export async function openSubscribers(options: SubscriberPoolOptions): Promise<SubscriberThread> {
  const thread = await startThread<CrowdCommands>('crowd-thread', import.meta.url, options);
  const isLive = (lives: number) => options.message === undefined || lives >= options.sockets;
  const lives = await poll(() => thread.call('lives'), isLive, { withinMs: LIVE_WITHIN_MS, everyMs: 50 });
  if (isLive(lives)) return thread;
  await thread[Symbol.asyncDispose]();
  throw new Error(`${lives} of ${options.sockets} subscribers are live`);
}
