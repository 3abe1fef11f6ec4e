import { setTimeout as delay } from 'node:timers/promises';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { eventually } from '../../../tests/support/eventually.ts';
import { prepareRedisCluster, type Master, type PreparedCluster } from '../../../tests/support/redis-cluster.ts';
import type { FaultTarget, ChaosRedis } from './chaos-redis.ts';
import { FaultTargetProcess } from './breakable-process.ts';

const FAILOVER_DEADLINE_MS = 30_000;

/** Prepares a Redis Cluster without starting it. */
export async function prepareClusterRedis(
  folder: string,
  guard: OrphanProcessGuard,
  onEnd: (what: string) => void,
): Promise<ChaosRedis & { readonly member: FaultTargetRedisCluster }> {
  const cluster = await prepareRedisCluster(folder, guard);
  const members = cluster.nodes.map(({ start }, number) => new FaultTargetProcess(`redis-${number + 1}`, start, onEnd));
  return {
    url: cluster.url,
    ways: cluster.nodes.map(({ way }) => way),
    serverUrls: cluster.nodes.map(({ url }) => url),
    member: new FaultTargetRedisCluster(cluster, members),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

/** A Redis Cluster as one component; each kill or freeze hits the next master in rotation. */
export class FaultTargetRedisCluster implements FaultTarget {
  readonly #cluster: PreparedCluster;
  readonly #members: readonly FaultTargetProcess[];
  #joined = false;
  #masterIndex = 0;

  constructor(cluster: PreparedCluster, members: readonly FaultTargetProcess[]) {
    this.#cluster = cluster;
    this.#members = members;
  }

  get isRunning(): boolean {
    return this.#members.every(({ isRunning: runs }) => runs);
  }

  async start(): Promise<void> {
    await Promise.all(this.#members.map((member) => member.start()));
    if (!this.#joined) await this.#cluster.join();
    this.#joined = true;
    await this.#cluster.settle();
  }

  /** Kills a master and waits until its replica takes over. */
  async kill9(): Promise<void> {
    await this.killBehind(0);
  }

  /** Like `kill9`, but first cuts replication for `behindMs`, so that the master's last writes are not replicated. */
  async killBehind(behindMs: number): Promise<void> {
    const { node, replica } = await this.#nextMaster();
    if (replica === undefined) throw new Error('the master has no replica');
    const reconnect = behindMs > 0 ? await this.#cluster.disconnect(node, replica) : undefined;
    await delay(behindMs);
    await this.#memberOf(node).kill9();
    await reconnect?.();
    await this.#untilMaster(replica);
  }

  async stop(signal?: NodeJS.Signals): Promise<void> {
    await Promise.all(this.#members.map((member) => member.stop(signal)));
  }

  /** Freezes a master and waits until its replica takes over. */
  async freeze(): Promise<void> {
    const { node, replica } = await this.#nextMaster();
    await this.#memberOf(node).freeze();
    await this.#untilMaster(replica);
  }

  resume(): void {
    for (const member of this.#members) member.resume();
  }

  async #untilMaster(replica: number | undefined): Promise<void> {
    await eventually(async () => {
      const masters = await this.#cluster.masters();
      if (!masters.some(({ node }) => node === replica)) throw new Error('no replica has taken over');
    }, FAILOVER_DEADLINE_MS);
  }

  async #nextMaster(): Promise<Master> {
    await this.#cluster.settle();
    const masters = await this.#cluster.masters();
    const master = masters[this.#masterIndex % masters.length];
    if (master === undefined) throw new Error('the cluster has no master');
    this.#masterIndex += 1;
    return master;
  }

  #memberOf(number: number): FaultTargetProcess {
    const member = this.#members[number];
    if (member === undefined) throw new Error(`there is no node ${number}`);
    return member;
  }
}
