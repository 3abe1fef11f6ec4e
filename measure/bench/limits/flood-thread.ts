import { parentPort, workerData } from 'node:worker_threads';
import { FloodGenerator, type FloodOptions } from './flood-generator.ts';

/** Runs the flood in a worker thread, so that it does not delay the legitimate devices' event loop. */
if (parentPort === null) throw new Error('this file must run as a worker thread of the limits bench');
const port = parentPort;
const flood = new FloodGenerator(workerData as FloodOptions);
await flood.start();
port.once('message', () => port.postMessage(flood.stop()));
port.postMessage('started');
