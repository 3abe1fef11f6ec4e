import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { eventually } from '../eventually.ts';
import type { FaultTarget, Supervision } from './child.ts';
import { formCluster, loadShards, MASTERS, queryNode, untilSettled, type NodeAddress } from './cluster-topology.ts';
import { standBefore, type CutOffServer } from './cut-off-server.ts';
import { createPassword, RedisServer } from './redis-server.ts';

/** A master that is unresponsive for this long is replaced. */
const NODE_TIMEOUT_MS = 2000;

export interface ClusterNode extends NodeAddress {
  readonly server: RedisServer;
  /** Carries all of the node's traffic except the cluster bus. */
  readonly proxy: CutOffServer;
  readonly proxiedUrl: string;
}

/** Three masters and three replicas. Each kill or freeze hits the next master, and waits for the failover. */
export class RedisCluster implements FaultTarget {
  readonly nodes: readonly ClusterNode[];
  #isFormed = false;
  #faults = 0;

  constructor(nodes: readonly ClusterNode[]) {
    this.nodes = nodes;
  }

  /** The proxies of all nodes, in the format of `REDIS_URL`. */
  get url(): string {
    return this.nodes.map(({ proxiedUrl }) => proxiedUrl).join(',');
  }

  get isRunning(): boolean {
    return this.nodes.every(({ server }) => server.isRunning);
  }

  async start(): Promise<void> {
    await Promise.all(this.nodes.map(({ server }) => server.start()));
    if (!this.#isFormed) await formCluster(this.nodes);
    this.#isFormed = true;
    await untilSettled(this.nodes);
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map(({ server }) => server.stop()));
  }

  /** @param behindMs how long replication is interrupted first, so that the master's last writes are lost with it */
  async kill9(behindMs = 0): Promise<void> {
    await this.#failOver(async (master, replica) => {
      if (behindMs > 0) {
        await command(replica, 'CONFIG', 'SET', 'masterauth', 'wrong');
        await command(master, 'CLIENT', 'KILL', 'TYPE', 'replica');
        await delay(behindMs);
      }
      await master.server.kill9();
      if (behindMs > 0) await command(replica, 'CONFIG', 'SET', 'masterauth', master.server.options.password);
    });
  }

  async freeze(): Promise<void> {
    await this.#failOver((master) => master.server.freeze());
  }

  resume(): void {
    for (const { server } of this.nodes) server.resume();
  }

  async masterOf(key: string): Promise<ClusterNode> {
    // Every other node replies with a redirection error.
    const replies = await Promise.all(
      this.nodes.map((node) => queryNode(node, (client) => client.exists(key).catch(() => undefined))),
    );
    return this.nodes.find((_, index) => replies[index] !== undefined) ?? assert.fail(`no node serves ${key}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    for (const { proxy } of this.nodes) await proxy[Symbol.asyncDispose]();
  }

  async #failOver(fault: (master: ClusterNode, replica: ClusterNode) => Promise<void>): Promise<void> {
    await untilSettled(this.nodes);
    const shard = (await loadShards(this.nodes))[this.#faults % MASTERS];
    this.#faults += 1;
    if (shard?.replica === undefined) throw new Error('the master has no replica');
    await fault(shard.master, shard.replica);
    await eventually(async () => {
      const masters = (await loadShards(this.nodes)).map(({ master }) => master);
      if (!masters.some((master) => master === shard.replica)) throw new Error('no replica has taken over');
    });
  }
}

async function command(node: ClusterNode, name: string, ...args: string[]): Promise<void> {
  const reply = await queryNode(node, (client) => client.call(name, args));
  if (reply === undefined) throw new Error('the node does not respond');
}

/** Returns the cluster without starting it. */
export async function prepareRedisCluster(folder: string, supervision: Supervision = {}): Promise<RedisCluster> {
  const password = createPassword();
  const nodes: ClusterNode[] = [];
  while (nodes.length < 2 * MASTERS) {
    const [name, port, busPort] = [`redis-${nodes.length + 1}`, await findFreePort(), await findFreePort()];
    const url = `redis://:${password}@127.0.0.1:${port}`;
    const { server: proxy, url: proxiedUrl } = await standBefore(url);
    const cluster = { busPort, announcedPort: proxy.port, nodeTimeoutMs: NODE_TIMEOUT_MS };
    const server = new RedisServer({ port, password, cluster, folder: join(folder, name) }, supervision, name);
    nodes.push({ url, busPort, announcedPort: proxy.port, server, proxy, proxiedUrl });
  }
  return new RedisCluster(nodes);
}
