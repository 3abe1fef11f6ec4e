import type { ChainableCommander } from 'ioredis';

/** Runs a pipeline or transaction and returns its replies. Unlike `exec`, it rejects if any command fails. */
export async function execOrThrow(commands: ChainableCommander): Promise<unknown[]> {
  return ((await commands.exec()) ?? []).map(([error, reply]) => {
    if (error !== null) throw error;
    return reply;
  });
}
