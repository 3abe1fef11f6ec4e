import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { basename } from 'node:path';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { startProcess } from '../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../runtime/process/wait-until-ready.ts';
import { killOnExit } from './child.ts';
import { openScratchFolder } from './scratch-folder.ts';

const READY_DEADLINE_MS = 90_000;

export interface LoopbackServer extends AsyncDisposable {
  readonly origin: string;
}

interface ServerSpec {
  readonly program: string | undefined;
  /** @param address the `host:port` to listen on */
  readonly args: (address: string) => readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly readyPath: string;
}

/** Starts a third-party HTTP server in an empty folder, which is also its home. */
export async function startLoopbackServer({ program, args, env, readyPath }: ServerSpec): Promise<LoopbackServer> {
  assert.ok(program);
  const name = basename(program);
  const folder = await openScratchFolder(tmpdir(), `${name}-`);
  const address = `127.0.0.1:${await findFreePort()}`;
  const cwd = folder.path;
  const running = await startProcess({ name, command: program, args: args(address), cwd, env: { HOME: cwd, ...env } });
  killOnExit(running);
  const origin = `http://${address}`;
  const dispose = async (): Promise<void> => {
    await running.stop(READY_DEADLINE_MS, 'SIGKILL');
    await folder[Symbol.asyncDispose]();
  };
  try {
    await waitUntilReady(running, async () => (await fetch(origin + readyPath)).ok, READY_DEADLINE_MS);
  } catch (error) {
    await dispose();
    throw error;
  }
  return { origin, [Symbol.asyncDispose]: dispose };
}
