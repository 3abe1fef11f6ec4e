import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { z } from 'zod';
import { eventually } from '../eventually.ts';

export const MASTERS = 3;
const SLOTS = 16_384;
const COMMAND_TIMEOUT_MS = 1000;
/** The reply to CLUSTER SLOTS. */
const nodeSchema = z.tuple([z.string(), z.int()], z.unknown());
const slotsSchema = z.array(z.tuple([z.int(), z.int(), nodeSchema, nodeSchema.optional()]));

export interface NodeAddress {
  /** Direct URL, bypassing the proxy. */
  readonly url: string;
  readonly busPort: number;
  /** Port of the node's proxy, which it announces to clients. */
  readonly announcedPort: number;
}

export interface Shard<Node> {
  readonly master: Node;
  readonly replica: Node | undefined;
}

/** Forms a cluster of new servers: the first three become masters, the others their replicas. */
export async function formCluster(nodes: readonly NodeAddress[]): Promise<void> {
  const clients = nodes.map(({ url }) => new Redis(url));
  const firstSlot = (master: number): number => Math.floor((master * SLOTS) / MASTERS);
  try {
    for (const [index, client] of clients.entries()) {
      await client.cluster('SET-CONFIG-EPOCH', index + 1);
      if (index < MASTERS) await client.cluster('ADDSLOTSRANGE', firstSlot(index), firstSlot(index + 1) - 1);
    }
    for (const { url, busPort } of nodes) {
      await clients[0]?.cluster('MEET', '127.0.0.1', Number(new URL(url).port), busPort);
    }
    const allKnown = new RegExp(`cluster_known_nodes:${nodes.length}\r`);
    for (const client of clients) await eventually(async () => assert.match(await client.cluster('INFO'), allKnown));
    for (const [index, replica] of clients.slice(MASTERS).entries()) {
      await replica.cluster('REPLICATE', String(await clients[index]?.cluster('MYID')));
    }
  } finally {
    for (const client of clients) client.disconnect();
  }
}

/** Waits until all nodes respond and agree on the slots, and every master has a replica in sync. */
export async function untilSettled(nodes: readonly NodeAddress[]): Promise<void> {
  const assertSettled = async (client: Redis): Promise<true> => {
    assert.match(await client.cluster('INFO'), /cluster_state:ok/);
    assert.match(await client.info('replication'), /role:master[^]*connected_slaves:1|master_link_status:up/);
    return true;
  };
  await eventually(async () => {
    const replies = await Promise.all(nodes.map((node) => queryNode(node, assertSettled)));
    assert.ok(!replies.includes(undefined), 'a node does not respond');
    assert.equal((await loadShards(nodes)).length, MASTERS);
  });
}

/** Rejects while the nodes that respond disagree about the masters. */
export async function loadShards<Node extends NodeAddress>(nodes: readonly Node[]): Promise<readonly Shard<Node>[]> {
  const loadReplicaPorts = async (client: Redis) =>
    new Map(
      slotsSchema.parse(await client.cluster('SLOTS')).map(([, , [, master], replica]) => [master, replica?.[1]]),
    );
  const views = await Promise.all(nodes.map((node) => queryNode(node, loadReplicaPorts)));
  const [first, ...others] = views.filter((view) => view !== undefined);
  if (first === undefined) throw new Error('no node responds');
  for (const other of others) assert.deepEqual(other, first);
  const nodeAt = (port: number | undefined) => nodes.find(({ announcedPort }) => announcedPort === port);
  return [...first].map(([master, replica]) => ({
    master: nodeAt(master) ?? assert.fail(`no node announces port ${master}`),
    replica: nodeAt(replica),
  }));
}

/** Returns undefined if the node does not respond. */
export async function queryNode<T>({ url }: NodeAddress, use: (client: Redis) => Promise<T>): Promise<T | undefined> {
  const client = new Redis(url, { lazyConnect: true, retryStrategy: () => null, commandTimeout: COMMAND_TIMEOUT_MS });
  client.on('error', () => undefined);
  try {
    const pong = await client
      .connect()
      .then(() => client.ping())
      .catch(() => undefined);
    return pong === undefined ? undefined : await use(client);
  } finally {
    client.disconnect();
  }
}
