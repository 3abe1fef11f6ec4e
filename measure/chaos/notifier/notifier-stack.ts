import { join } from 'node:path';
import type { Redis } from 'ioredis';
import type { Pool } from 'pg';
import type { FaultTarget } from '../../../testbed/stack/child.ts';
import { startRedisServer } from '../../../testbed/stack/redis-server.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { openBenchStack } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { addRoutedChannel } from '../../stress/add-routed-channel.ts';
import { START_ATTEMPTS } from '../chaos-stack.ts';

export const NOTIFIER_RULE_ID = 'chaos-people';
const CHANNEL = {
  kind: 'email',
  host: '127.0.0.1',
  security: 'none',
  from: 'alerts@example.org',
  to: ['people@example.org'],
};
const ROUTE = { status: ['Exercise'], rules: [NOTIFIER_RULE_ID], storm: { after: 1000, within_s: 1 } };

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
    await addRoutedChannel(stack, 'mail', { ...CHANNEL, port: mail.port }, ROUTE);
    const notifier = await stack.start('notifier', { settings: { TELLTALE_JOBS_REDIS_URL: jobsRedis.url } });
    return { redis, database, notifier, jobsRedis, mail, problems, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}
