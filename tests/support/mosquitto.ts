import { tmpdir } from 'node:os';
import { startBroker } from '../../testbed/stack/broker.ts';
import { openScratchFolder } from '../../testbed/stack/scratch-folder.ts';
import { countStart } from './file-account.ts';

export interface TestBroker extends AsyncDisposable {
  readonly url: string;
  stop(): Promise<void>;
  /** Keeps the port, sessions and messages. */
  restart(): Promise<void>;
}

/** Starts a private Mosquitto that allows anonymous clients. */
export async function startMosquitto(): Promise<TestBroker> {
  const folder = await openScratchFolder(tmpdir(), 'telltale-mosquitto-');
  const broker = await countStart('Mosquitto', () => startBroker(folder.path));
  return {
    url: broker.url,
    stop: () => broker.stop(),
    restart: () => broker.restart(),
    [Symbol.asyncDispose]: () => broker.stop().then(() => folder[Symbol.asyncDispose]()),
  };
}
