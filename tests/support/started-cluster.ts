import { RedisCluster } from '../../testbed/stack/redis-cluster.ts';
import { openStack } from '../../testbed/stack/stack.ts';
import { requireVariable } from './require-variable.ts';

export async function startRedisCluster() {
  const stack = await openStack({ parent: requireVariable('TELLTALE_TEST_DATA'), redis: { kind: 'cluster' } });
  const cluster = stack.member('redis');
  if (!(cluster instanceof RedisCluster)) throw new Error('the stack has no cluster');
  return {
    url: cluster.url,
    /** The cluster's URL, starting with the master of `key`. */
    urlFrom: async (key: string): Promise<string> => {
      const first = cluster.nodes.indexOf(await cluster.masterOf(key));
      const urls = cluster.url.split(',');
      return [...urls.slice(first), ...urls.slice(0, first)].join(',');
    },
    /** Returns a function that restarts the node, as a replica. */
    killMasterOf: async (key: string): Promise<() => Promise<unknown>> => {
      const { server } = await cluster.masterOf(key);
      await server.kill9();
      return () => server.start();
    },
    [Symbol.asyncDispose]: () => stack[Symbol.asyncDispose](),
  };
}
