import { once } from 'node:events';
import { extname } from 'node:path';
import { parentPort, Worker } from 'node:worker_threads';

type Commands = Readonly<Record<string, () => unknown>>;

export interface LoadThread<Served extends Commands> extends AsyncDisposable {
  /** One call at a time. */
  readonly call: <Name extends keyof Served>(name: Name) => Promise<ReturnType<Served[Name]>>;
}

/** Runs the module `name`, a sibling of `baseUrl`, on its own event loop. Resolves once it has called `serveThread`. */
export async function startThread<Served extends Commands>(name: string, baseUrl: string, workerData: object) {
  const worker = new Worker(new URL(`${name}${extname(baseUrl)}`, baseUrl), { workerData });
  await once(worker, 'message');
  const thread: LoadThread<Served> = {
    call: async (command) => {
      worker.postMessage(command);
      return (await once(worker, 'message'))[0] as ReturnType<Served[typeof command]>;
    },
    [Symbol.asyncDispose]: () => worker.terminate().then(() => undefined),
  };
  return thread;
}

export function serveThread(commands: Commands): void {
  const port = parentPort;
  if (port === null) throw new Error('this file must run as a worker thread');
  port.on('message', (name: string) => port.postMessage(commands[name]?.()));
  port.postMessage('ready');
}
