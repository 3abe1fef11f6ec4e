import { parentPort, workerData } from 'node:worker_threads';
import { z } from 'zod';
import { SubscriberPool } from './subscriber-pool.ts';

/** Worker thread that runs the fan-out bench's subscribers on their own event loop. */
if (parentPort === null) throw new Error('this file must run as a worker thread of the fanout bench');
const port = parentPort;
const optionsSchema = z.object({ port: z.number(), sockets: z.number(), message: z.string().optional() });
const { message, ...options } = optionsSchema.parse(workerData);
const crowd = new SubscriberPool({ ...options, message });
port.on('message', (command: unknown) => {
  if (command === 'take') port.postMessage(crowd.take());
  else if (command === 'lives') port.postMessage(crowd.lives);
  else if (command === 'delivered') port.postMessage(crowd.delivered);
  else void crowd.close().then(() => port.close());
});
await crowd.open();
port.postMessage('open');
