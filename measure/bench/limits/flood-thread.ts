import { parentPort, workerData } from 'node:worker_threads';
import { z } from 'zod';
import { Flood } from './flood.ts';

/** Runs the flood in a worker thread, so that it does not delay the legitimate devices' event loop. */
if (parentPort === null) throw new Error('this file must run as a worker thread of the limits bench');
const port = parentPort;
const optionsSchema = z.object({
  port: z.number(),
  requests: z.array(z.instanceof(Uint8Array).transform((bytes) => Buffer.from(bytes))),
  firstAddress: z.number(),
});
const flood = new Flood(optionsSchema.parse(workerData));
await flood.start();
port.once('message', () => port.postMessage(flood.stop()));
port.postMessage('started');
