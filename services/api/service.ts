import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import type { JobData } from '../../control/system/jobs/job-data.ts';
import { JOB_OPTIONS, JobDesk } from '../../control/system/jobs/job-desk.ts';
import { JobPapers } from '../../control/system/jobs/job-papers.ts';
import { findSessionPermissions } from '../../control/identity/sessions/find-permissions.ts';
import { PasswordHasher } from '../../platform/crypto/password-hashes.ts';
import { readKeyRing } from '../../platform/crypto/read-key-ring.ts';
import { openSigningKeys } from '../../platform/crypto/signing-keys.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { ClientAddress } from '../../platform/http/client-address.ts';
import { cannotListen } from '../../platform/http/listen.ts';
import { signRequest } from '../../platform/http/service-signature.ts';
import { openJobQueue } from '../../platform/jobs/job-queues.ts';
import { openServiceTrust } from '../../platform/lifecycle/open-service-trust.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { endPostgres, openPostgres } from '../../platform/postgres/open-postgres.ts';
import { reportExposure } from '../../platform/redis/exposure.ts';
import { openRedis, waitForRedis } from '../../platform/redis/open-redis.ts';
import { AccessTokens } from './access/access-tokens.ts';
import { Attempts } from './access/attempts.ts';
import { createAuthentication, createQueuesAuthentication, type AuthenticationOptions } from './access/authenticate.ts';
import { isExposed, RequestGuard } from './access/request-guard.ts';
import { RightsCache } from './access/rights-cache.ts';
import { sendDenial } from './access/send-denial.ts';
import { addAccountRoutes } from './identity/accounts/account-routes.ts';
import { addProfileRoutes } from './identity/accounts/profile-routes.ts';
import { addSecondFactorRoutes } from './identity/accounts/second-factor-routes.ts';
import { addSsoRoutes } from './identity/accounts/sso-routes.ts';
import { addAlertRoutes } from './alerting/alert-routes.ts';
import { ALERTS_PATH, AlertRelay } from './alerting/alert-sockets/alert-relay.ts';
import type { ApiConfig } from './config.ts';
import { serveConsole } from './console/console-files.ts';
import { addPackRoutes } from './fleet/pack-routes.ts';
import { describeApi } from './http/api-document.ts';
import { createServer } from './http/create-server.ts';
import { answerHealthChecks } from './http/health-checks.ts';
import { Operations } from './http/operation.ts';
import { tellBrowsers } from './http/security-headers.ts';
import { AlertAccess } from './system/alert-access.ts';
import { openQueuesCookie, serveQueues } from './system/jobs/queue-pages.ts';
import { addQueueRoutes } from './system/jobs/queue-routes.ts';
import { createApiMetrics, observeDatabase, observeRequests, registerApiSizes } from './metrics.ts';
import { addLeaveRoutes } from './notifications/leave-routes.ts';
import { addNotificationRoutes } from './notifications/notification-routes.ts';
import { PageCache } from './notifications/public/page-cache.ts';
import { addPublicRoutes } from './notifications/public/public-routes.ts';
import { addResources } from './resources.ts';
import { Provider } from './identity/sessions/provider.ts';
import { ProviderFlow } from './identity/sessions/provider-flow.ts';
import { addProviderRoutes } from './identity/sessions/provider-routes.ts';
import { openSessionCookie } from './identity/sessions/session-cookie.ts';
import { addSessionRoutes } from './identity/sessions/session-routes.ts';
import { openVisitors } from './security/traffic/open-visitors.ts';
import { addVisitorRoutes } from './security/traffic/visitor-routes.ts';

/** Beside the compiled services, and from the sources what was built of them. */
const CONSOLE_FOLDER =
  ['../../site', '../../dist/site']
    .map((folder) => fileURLToPath(new URL(folder, import.meta.url)))
    .find((folder) => existsSync(folder)) ?? 'site';
const STATEMENT_TIMEOUT_MS = 10_000;
const REDIS_CONNECT_MS = 2000;

export async function startApi({ config, log, resources, pausesMs }: ServiceContext<ApiConfig>): Promise<void> {
  const registry = createMetricsRegistry('api');
  const metrics = createApiMetrics(registry);
  const database = openPostgres(
    {
      url: config.DATABASE_URL,
      name: 'api',
      maxConnections: config.TELLTALE_API_DATABASE_CONNECTIONS,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
    },
    log,
  );
  observeDatabase(database, metrics);
  resources.defer('database', () => endPostgres(database));
  const redis = openRedis({ url: config.REDIS_URL, name: 'api', mode: 'fail-fast' }, log);
  resources.defer('Redis', () => redis.disconnect());
  const stores = {
    database,
    redis,
    keyRing: readKeyRing(config.TELLTALE_API_KEY_RING),
    passwords: new PasswordHasher(),
  };

  const jobServer = { url: config.TELLTALE_JOBS_REDIS_URL ?? config.REDIS_URL, name: 'api-jobs' };
  const jobs = openJobQueue<JobData>('people', jobServer, JOB_OPTIONS, log);
  resources.defer('jobs', async () => await jobs[Symbol.asyncDispose]());
  const notifications = openJobQueue('notifications', jobServer, {}, log);
  resources.defer('queue of notifications', async () => await notifications[Symbol.asyncDispose]());
  const desk = new JobDesk(jobs.queue, new JobPapers(jobs.redis, stores.keyRing));

  const tokens = new AccessTokens(
    await openSigningKeys(config.TELLTALE_API_TOKENS_DIR, false),
    config.TELLTALE_API_ALERTS_AUDIENCE,
  );
  const rights = new RightsCache();
  const clients = new ClientAddress(config.TELLTALE_API_TRUSTED_PROXIES);
  const addressOf = ({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): string | null =>
    clients.find(socket.remoteAddress ?? '', String(headers['x-forwarded-for'] ?? ''))?.toString() ?? null;
  const sourceOf = ({ raw: { socket, headers } }: Pick<FastifyRequest, 'raw'>): string | null =>
    clients.sourceOf(socket.remoteAddress ?? '', String(headers['x-forwarded-for'] ?? '')) ?? null;
  // Without Redis the API serves what it can: a connection that is only being made is no failure yet.
  await waitForRedis(redis, REDIS_CONNECT_MS).catch(() => undefined);
  const visitors = await openVisitors({
    ...{ config, stores, registry, resources, log, sourceOf },
    watchEveryMs: pausesMs?.['watch visitors'],
  });
  const { TELLTALE_API_HOST: host, TELLTALE_API_PORT: port, TELLTALE_API_PUBLIC_URL: publicUrl } = config;
  const guard = new RequestGuard({ publicUrl: publicUrl === undefined ? undefined : new URL(publicUrl) });
  const origin = { port, isSecure: publicUrl?.startsWith('https:') ?? false };
  const cookie = openSessionCookie(origin);
  const explainDenial = (request: IncomingMessage) => guard.explainDenial(request, cookie.name);

  const server = await createServer(log);
  resources.defer('server', async () => await server.close());
  answerHealthChecks(server);
  tellBrowsers(server, origin.isSecure);
  visitors.watch(server);
  server.addHook('onRequest', async (request, reply) => {
    const denial = explainDenial(request.raw);
    if (denial !== undefined) await sendDenial(reply, denial);
  });
  observeRequests(server, metrics);
  await describeApi(server);
  const access: AuthenticationOptions = {
    ...{ stores, tokens, rights, addressOf: ({ raw }) => addressOf(raw) },
    adminsNeedTwoFactors: isExposed(publicUrl) && config.TELLTALE_API_ADMINS_NEED_TWO_FACTORS,
  };
  const operations = new Operations(server, visitors.guard.limited(createAuthentication(access)));
  const attempts = new Attempts({ ...stores, perMinute: config.TELLTALE_API_SIGN_INS_PER_MINUTE });
  const maySignUp = config.TELLTALE_API_SIGN_UP === 'open';
  const provider = openProvider(config, log);
  const people = { stores, maySignUp, provider, addressOf: ({ raw }: Pick<FastifyRequest, 'raw'>) => addressOf(raw) };
  const providerMaxAgeS = config.TELLTALE_API_OIDC_SESSION_MAX_AGE_S;
  addSessionRoutes(operations, { ...people, tokens, rights, cookie, attempts, providerMaxAgeS });
  const flow =
    provider &&
    new ProviderFlow({
      provider,
      keyRing: stores.keyRing,
      port,
      log,
      publicUrl: publicUrl === undefined ? undefined : new URL(publicUrl),
    });
  if (flow !== undefined) addProviderRoutes(server, { ...people, flow, log });
  addProfileRoutes(operations, stores, { attempts, rights });
  addSsoRoutes(operations, { ...people, flow, attempts });
  addAccountRoutes(operations, stores);
  addVisitorRoutes(operations, { stores, rights, places: visitors.places });
  addSecondFactorRoutes(operations, stores, { attempts, rights });
  addAlertRoutes(operations, stores, {
    sender: config.TELLTALE_API_CAP_SENDER,
    senderName: config.TELLTALE_API_CAP_SENDER_NAME,
  });
  const addressOfRequest = ({ raw }: FastifyRequest): string | null => addressOf(raw);
  addNotificationRoutes(operations, stores, addressOfRequest);
  addLeaveRoutes(server, operations, stores, addressOfRequest);
  if (config.TELLTALE_API_PUBLIC_PAGE) {
    const cache = new PageCache({ ...stores, contacts: new PresenceReader(redis) }, log);
    resources.defer('public page', () => cache.close());
    await cache.start();
    addPublicRoutes(operations, { ...stores, cache }, addressOfRequest);
  }
  const broadcaster = new URL(config.TELLTALE_API_ALERTS_URL);
  const { keys, certificate } = openServiceTrust({ config, log, resources });
  addResources(operations, { ...stores, jobs: desk }, new AlertAccess(broadcaster, certificate));
  const ingestUrl = config.TELLTALE_API_INGEST_URL;
  addPackRoutes(operations, {
    ingest: ingestUrl === undefined ? undefined : new URL(ingestUrl),
    addressOf: addressOfRequest,
  });
  const queuesCookie = openQueuesCookie(origin);
  addQueueRoutes(operations, tokens, queuesCookie);
  const mayOpenQueues = visitors.guard.limited(createQueuesAuthentication(access, queuesCookie));
  await serveQueues(server, [jobs.queue, notifications.queue], mayOpenQueues);
  if (!(await serveConsole(server, CONSOLE_FOLDER, config.TELLTALE_API_PUBLIC_PAGE)))
    log.warn({ folder: CONSOLE_FOLDER }, 'the console is not built');

  const relay = new AlertRelay({
    ...{ broadcaster, certificate, tokens, addressOf, log },
    sign:
      keys &&
      ((forwardedFor) => signRequest(keys, 'api', 'broadcaster', { method: 'GET', path: ALERTS_PATH, forwardedFor })),
    explainDenial: (request) => explainDenial(request) ?? visitors.guard.explainRefusal(sourceOf({ raw: request })),
    findRights: async ({ session }) =>
      await rights.find(session, async () => await findSessionPermissions(stores, session)),
  });
  resources.defer('subscribers', () => relay.close());
  relay.listenTo(server.server);
  registerApiSizes(registry, { sockets: () => relay.size });

  const exposure = { host, port, public_page: config.TELLTALE_API_PUBLIC_PAGE };
  await reportExposure(redis, { service: 'api', ...exposure }, { log, resources });

  const admin = new AdminServer({
    host: config.TELLTALE_API_ADMIN_HOST,
    port: config.TELLTALE_API_ADMIN_PORT,
    setting: 'TELLTALE_API_ADMIN_PORT',
    registry,
    unready: () => [],
  });
  resources.defer('admin server', () => admin.close());
  await admin.listen();
  await listen(server, host, port);
  log.info({ host, port }, 'listening');
}

function openProvider(config: ApiConfig, log: Logger): Provider | undefined {
  const { TELLTALE_API_OIDC_ISSUER: issuer, TELLTALE_API_OIDC_NAME: name } = config;
  if (issuer === undefined) return undefined;
  return new Provider({
    ...{ issuer: new URL(issuer), name, log },
    clientAuth: config.TELLTALE_API_OIDC_CLIENT_AUTH,
    clientId: config.TELLTALE_API_OIDC_CLIENT_ID,
    clientSecret: config.TELLTALE_API_OIDC_CLIENT_SECRET,
  });
}

async function listen(server: FastifyInstance, host: string, port: number): Promise<void> {
  try {
    await server.listen({ host, port });
  } catch (error) {
    if (!['EADDRINUSE', 'EACCES', 'EADDRNOTAVAIL'].includes(String((error as NodeJS.ErrnoException).code))) throw error;
    throw cannotListen({ host, port, setting: 'TELLTALE_API_PORT' });
  }
}
