import { Cluster, type Redis as SingleRedis } from 'ioredis';

/** Services that read stored readings. A connection name without the `+packed` suffix identifies release 0.3.0. */
const READERS = ['worker', 'api', 'jobs', 'notifier'];

/** Marks the main connection of a service that can read packed days. */
export const markConnectionName = (name: string): string => (READERS.includes(name) ? `${name}+packed` : name);

/** Names a connected service that cannot read packed days, even a frozen one. Rejects if `CLIENT LIST` is not allowed. */
export async function findOutdatedReader(redis: SingleRedis | Cluster): Promise<string | undefined> {
  for (const node of redis instanceof Cluster ? redis.nodes('master') : [redis]) {
    const clients = String(await node.client('LIST')).split('\n');
    const own = clients.filter((client) => client.includes(` db=${node.options.db ?? 0} `));
    const service = READERS.find((name) => own.some((client) => client.includes(` name=telltale-${name} `)));
    if (service !== undefined) return service;
  }
  return undefined;
}
