import { workerData } from 'node:worker_threads';
import { serveThread } from '../../../testbed/load/thread.ts';
import { SubscriberPool, type SubscriberPoolOptions } from './subscriber-pool.ts';

/** Worker thread that runs the fan-out bench's subscribers on their own event loop. */
const crowd = new SubscriberPool(workerData as SubscriberPoolOptions);
const commands = { take: () => crowd.take(), lives: () => crowd.lives, delivered: () => crowd.delivered };
export type CrowdCommands = typeof commands;
await crowd.open();
serveThread(commands);
