import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { createLocalOperator } from '../../../control/actor.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { closePostgresPool } from '../../../platform/postgres/open-postgres.ts';
import { serviceEnvironment } from '../../../runtime/settings/environment.ts';
import { startRedis } from '../../../runtime/servers/start-redis.ts';
import { startService } from '../../../runtime/servers/start-service.ts';
import { choosePostgresInstallation } from '../../../scripts/postgres/find-postgres.ts';
import { openTemporaryPostgres } from '../../../scripts/postgres/private-cluster.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { RunningProcess } from '../../../runtime/process/running-process.ts';
import { MailServer } from '../../../tests/support/mail-server.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { createBenchDatabase, connectBenchDatabase } from '../../bench/private-database.ts';
import { openTemporaryRedis, type TemporaryRedis } from '../../bench/private-redis.ts';
import { startBenchService } from '../../bench/bench-service-process.ts';
import { FaultTargetProcess } from '../stack/breakable-process.ts';

export const NOTIFIER_RULE_ID = 'chaos-people';
const READY_DEADLINE_MS = 60_000;

/** The notification path, including an SMTP server, with each component breakable. */
export interface NotifierStack extends AsyncDisposable {
  readonly redis: TemporaryRedis;
  readonly database: Pool;
  readonly notifier: FaultTargetProcess;
  /** Dedicated Redis for the job queues. */
  readonly jobsRedis: FaultTargetProcess;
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
  const resources = new ResourceStack(createLogger('chaos', 'silent'));
  try {
    return { ...(await start(context, resources)), [Symbol.asyncDispose]: async () => await resources.close() };
  } catch (error) {
    await resources.close();
    throw error;
  }
}

async function start(
  { folder, guard }: BenchContext,
  resources: ResourceStack,
): Promise<Omit<NotifierStack, typeof Symbol.asyncDispose>> {
  const use = <T extends AsyncDisposable>(name: string, resource: T): T => {
    resources.defer(name, async () => await resource[Symbol.asyncDispose]());
    return resource;
  };
  const cluster = use('database', await openTemporaryPostgres(choosePostgresInstallation(), guard));
  const redis = use('Redis', await openTemporaryRedis(join(folder, 'people-redis'), 'always', guard));
  const databaseUrl = await createBenchDatabase(cluster, 'people');
  const keyRing = KeyRing.createKey('chaos');
  const people = { keyRing, tokensFolder: folder, hasOwnDatabase: true };
  const stores = { redisUrl: redis.url, databaseUrl, people };
  const problems: string[] = [];
  const onEnd = (what: string): void => void problems.push(what);

  const password = randomBytes(18).toString('base64url');
  const jobs = { port: await findFreePort(), password, folder: join(folder, 'jobs-redis') };
  const jobsRedis = new FaultTargetProcess('jobs-redis', async () => (await startRedis(jobs, guard)).process, onEnd);
  resources.defer('Redis of jobs', async () => await jobsRedis.stop());
  await jobsRedis.start();
  const mail = use('mail server', new RestartableMailServer());
  await mail.open();
  const worker = use('worker', await startBenchService({ name: 'worker', stores, folder, guard }));
  await worker.untilReady();
  const database = connectBenchDatabase(databaseUrl);
  resources.defer('connection', async () => await closePostgresPool(database));
  await addEmailRoute(database, KeyRing.parse(keyRing), mail.port);

  const adminPort = await findFreePort();
  const env = {
    ...serviceEnvironment('notifier', process.env, stores),
    TELLTALE_JOBS_REDIS_URL: `redis://:${password}@127.0.0.1:${jobs.port}`,
  };
  const startNotifier = async (): Promise<RunningProcess> => {
    const logPath = join(folder, `notifier-${Date.now()}.log`);
    const { running, untilReady } = await startService({ service: 'notifier', adminPort, env, logPath }, guard);
    await untilReady(READY_DEADLINE_MS);
    return running;
  };
  const notifier = new FaultTargetProcess('notifier', startNotifier, onEnd);
  resources.defer('notifier', async () => await notifier.stop());
  await notifier.start();
  return { redis, database, notifier, jobsRedis, mail, problems };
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
