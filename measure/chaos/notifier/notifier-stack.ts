import { join } from 'node:path';
import type { Redis } from 'ioredis';
import type { Pool } from 'pg';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { FaultTarget } from '../../../testbed/stack/child.ts';
import { startRedisServer } from '../../../testbed/stack/redis-server.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { START_ATTEMPTS } from '../chaos-stack.ts';

export const NOTIFIER_RULE_ID = 'chaos-people';

/** The notification path, including an SMTP server, with each component breakable. */
export interface NotifierStack extends AsyncDisposable {
  readonly redis: Redis;
  readonly database: Pool;
  readonly notifier: FaultTarget;
  /** Dedicated Redis for the job queues. */
  readonly jobsRedis: FaultTarget;
  readonly mail: RestartableMailServer;
  /** Unexpected process exits. */
  readonly problems: readonly string[];
}

/** An SMTP server that can stop and restart on the same port, retaining the emails it received. */
export class RestartableMailServer implements AsyncDisposable {
  readonly #servers: MailServer[] = [];

  get port(): number {
    return this.#servers[0]?.port ?? 0;
  }

  /** Message-IDs of all received emails. */
  get ids(): readonly string[] {
    return this.#servers.flatMap(({ ids }) => ids);
  }

  async open(): Promise<void> {
    this.#servers.push(await new MailServer().start(this.port));
  }

  async close(): Promise<void> {
    await this.#servers.at(-1)?.[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}

export async function openNotifierStack(context: BenchContext): Promise<NotifierStack> {
  const problems: string[] = [];
  const onFailure = (problem: string): void => void problems.push(problem);
  const stack = await openBenchStack(context, { services: ['worker'], startAttempts: START_ATTEMPTS, onFailure });
  const { parts, redis, database } = stack;
  const close = () => stack[Symbol.asyncDispose]();
  try {
    const jobsRedis = parts.use(
      await startRedisServer(join(parts.folder, 'jobs'), {}, parts.supervision, 'jobs-redis'),
    );
    const mail = parts.use(new RestartableMailServer());
    await mail.open();
    await addEmailRoute(database, stack.keyRing, mail.port);
    const notifier = await stack.start('notifier', { settings: { TELLTALE_JOBS_REDIS_URL: jobsRedis.url } });
    return { redis, database, notifier, jobsRedis, mail, problems, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function addEmailRoute(database: Pool, keyRing: KeyRing, port: number): Promise<void> {
  const actor = createLocalOperator('chaos', 'chaos');
  const server = { host: '127.0.0.1', port, security: 'none', from: 'alerts@example.org', to: ['people@example.org'] };
  const channel = newChannelSchema.parse({ kind: 'email', id: 'mail', name: 'Mail', ...server });
  const added = await addChannel({ database, keyRing }, actor, channel);
  const storm = { after: 1000, within_s: 1 };
  const route = newRouteSchema.parse({
    id: 'all',
    status: ['Exercise'],
    rules: [NOTIFIER_RULE_ID],
    channels: ['mail'],
    storm,
  });
  const routed = added.ok ? await addRoute({ database }, actor, route) : added;
  if (!routed.ok) throw new Error(routed.error.detail);
}
