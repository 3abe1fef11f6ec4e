import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { IncomingMessage } from 'node:http';
import type { FastifyInstance, FastifyRequest } from 'fastify';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import { type JobData, JobPayloadStore } from '../../control/system/jobs/job-payloads.ts';
import { JOB_OPTIONS, JobService } from '../../control/system/jobs/job-service.ts';
import { findSessionPermissions } from '../../control/identity/sessions/find-permissions.ts';
import { setArchiveUrl } from '../../platform/archive/read-block.ts';
import { PasswordHasher } from '../../platform/crypto/password-hashes.ts';
import { parseKeyRingSetting } from '../../platform/crypto/parse-key-ring-setting.ts';
import { loadOrCreateSigningKeys } from '../../platform/crypto/signing-keys.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { ClientAddressResolver } from '../../platform/http/client-address.ts';
import { listenError } from '../../platform/http/listen.ts';
import { signServiceRequest } from '../../platform/http/service-signature.ts';
import { openJobQueue } from '../../platform/jobs/job-queues.ts';
import { loadServiceCredentials } from '../../platform/lifecycle/service-credentials.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { reportAnonymousAccess } from '../../platform/redis/anonymous-access.ts';
import { publishFdsnNetwork } from '../../platform/redis/fdsn-network-report.ts';
import { openRedis, waitForRedis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { AccessTokens } from './access/access-tokens.ts';
import { AuthAttemptLimiter } from './access/auth-attempt-limiter.ts';
import {
  createBearerAuthenticator,
  createGatewayAuthenticator,
  createQueueDashboardAuthenticator,
  type AuthenticationOptions,
} from './access/authenticate.ts';
import { isNonLoopbackUrl, HostOriginGuard } from './access/host-origin-guard.ts';
import { PermissionsCache } from './access/permissions-cache.ts';
import { sendDenial } from './access/send-denial.ts';
import { ALERTS_WEBSOCKET_PATH, AlertWebSocketProxy } from './alerting/alert-sockets/alert-relay.ts';
import type { ApiConfig } from './config.ts';
import { serveConsole } from './console/console-files.ts';
import { StreetMapPolicy } from './console/street-map-policy.ts';
import { acceptConnectionsFirst } from './http/accept-first.ts';
import { RunningExports } from './fleet/records/running-exports.ts';
import { serveOpenApi } from './http/api-document.ts';
import { closeIdleConnectionsOnShutdown } from './http/close-connections.ts';
import { createServer } from './http/create-server.ts';
import { serveHealthChecks } from './http/health-checks.ts';
import { IdempotencyStore } from './http/idempotency.ts';
import { addSecurityHeaders } from './http/security-headers.ts';
import { addApiRoutes } from './routes.ts';
import { createQueueDashboardCookie, serveQueueDashboard } from './system/jobs/queue-pages.ts';
import { createApiMetrics, observeConnectionHoldTime, observeRequests, registerApiGauges } from './metrics.ts';
import { relayActiveAlerts } from './notifications/public/active-alerts-route.ts';
import { PublicPageCache } from './notifications/public/page-cache.ts';
import { PublicPageSwitch } from './notifications/public/page-switch.ts';
import { observeSignIns } from './identity/sessions/observe-sign-ins.ts';
import { OidcProvider } from './identity/sessions/provider.ts';
import { OidcSignInFlow } from './identity/sessions/oidc-sign-in-flow.ts';
import { addOidcRedirectRoutes } from './identity/sessions/provider-routes.ts';
import { createRefreshTokenCookie } from './identity/sessions/session-routes.ts';
import { startTrafficControl } from './security/traffic/traffic-control.ts';

/** The built console: next to the compiled services, or in `dist` when running from source. */
const CONSOLE_FOLDER =
  ['../../site', '../../dist/site']
    .map((folder) => fileURLToPath(new URL(folder, import.meta.url)))
    .find((folder) => existsSync(folder)) ?? 'site';
const STATEMENT_TIMEOUT_MS = 10_000;
const REDIS_CONNECT_MS = 2000;
/** An earthquake makes everybody connect at once; a connection that overflows the backlog is retried only after a second. */
const LISTEN_BACKLOG = 4096;

export async function startApi({ config, log, resources, pausesMs }: ServiceContext<ApiConfig>): Promise<void> {
  const registry = createMetricsRegistry('api');
  const metrics = createApiMetrics(registry);
  setArchiveUrl(config.TELLTALE_ARCHIVE_URL);
  const database = openPostgresPool(
    {
      url: config.DATABASE_URL,
      name: 'api',
      maxConnections: config.TELLTALE_API_DATABASE_CONNECTIONS,
      statementTimeoutMs: STATEMENT_TIMEOUT_MS,
    },
    log,
  );
  observeConnectionHoldTime(database, metrics);
  resources.defer('database', () => closePostgresPool(database));
  const redis = openRedis({ url: config.REDIS_URL, name: 'api', mode: 'fail-fast' }, log);
  resources.defer('Redis', () => redis.disconnect());
  const stores = {
    database,
    redis,
    keyRing: parseKeyRingSetting(config.TELLTALE_API_KEY_RING),
    passwords: new PasswordHasher(),
  };

  const jobServer = { url: config.TELLTALE_JOBS_REDIS_URL ?? config.REDIS_URL, name: 'api-jobs' };
  const jobs = openJobQueue<JobData>('people', jobServer, JOB_OPTIONS, log);
  resources.deferBestEffort('jobs', async () => await jobs[Symbol.asyncDispose]());
  const notifications = openJobQueue('notifications', jobServer, {}, log);
  resources.deferBestEffort('queue of notifications', async () => await notifications[Symbol.asyncDispose]());
  const jobService = new JobService(jobs.queue, new JobPayloadStore(jobs.redis, stores.keyRing));

  const tokens = new AccessTokens(
    await loadOrCreateSigningKeys(config.TELLTALE_API_TOKENS_DIR, false),
    config.TELLTALE_API_ALERTS_AUDIENCE,
  );
  const permissions = new PermissionsCache();
  const clients = new ClientAddressResolver(config.TELLTALE_API_TRUSTED_PROXIES, log);
  const addressOf = ({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): string | null =>
    clients.find(socket.remoteAddress ?? '', String(headers['x-forwarded-for'] ?? ''))?.toString() ?? null;
  const sourceOf = ({ raw: { socket, headers } }: Pick<FastifyRequest, 'raw'>): string | null =>
    clients.sourceOf(socket.remoteAddress ?? '', String(headers['x-forwarded-for'] ?? '')) ?? null;
  // The API starts without Redis, but waits briefly so that a connection in progress is not treated as an outage.
  await waitForRedis(redis, REDIS_CONNECT_MS).catch(() => undefined);
  const { TELLTALE_API_HOST: host, TELLTALE_API_PORT: port, TELLTALE_API_PUBLIC_URL: publicUrl } = config;
  // Before the server, so that an unresponsive Redis does not delay draining it.
  const exposure = { host, port, public_page: config.TELLTALE_API_PUBLIC_PAGE };
  await reportAnonymousAccess(redis, { service: 'api', ...exposure }, { log, resources });
  reportProcess(redis, 'api', { config, log, resources });
  const traffic = await startTrafficControl({
    config,
    stores,
    registry,
    resources,
    log,
    sourceOf,
    pausesMs,
  });
  const guard = new HostOriginGuard({ publicUrl: publicUrl === undefined ? undefined : new URL(publicUrl) });
  const origin = { port, isSecure: publicUrl?.startsWith('https:') ?? false };
  const cookie = createRefreshTokenCookie(origin);
  const explainDenial = (request: IncomingMessage) => guard.explainDenial(request, cookie.name);

  const server = createServer(log);
  resources.defer('server', async () => await server.close());
  acceptConnectionsFirst(server);
  closeIdleConnectionsOnShutdown(server);
  serveHealthChecks(server);
  addSecurityHeaders(server, origin.isSecure);
  traffic.watch(server);
  server.addHook('onRequest', (request, reply, done) => {
    const denial = explainDenial(request.raw);
    if (denial === undefined) done();
    else sendDenial(reply, denial).catch(done);
  });
  observeRequests(server, metrics);
  const sessionCount = observeSignIns(server, { registry, stores, log, countEveryMs: pausesMs?.['count sessions'] });
  resources.deferBestEffort('session count', () => sessionCount.close());
  await serveOpenApi(server);
  const access: AuthenticationOptions = {
    stores,
    tokens,
    permissions,
    addressOf: ({ raw }) => addressOf(raw),
    adminsNeedTwoFactors: isNonLoopbackUrl(publicUrl) && config.TELLTALE_API_ADMINS_NEED_TWO_FACTORS,
  };
  const attempts = new AuthAttemptLimiter({ ...stores, perMinute: config.TELLTALE_API_SIGN_INS_PER_MINUTE });
  const maySignUp = config.TELLTALE_API_SIGN_UP === 'open';
  const provider = openProvider(config, log);
  const flow =
    provider &&
    new OidcSignInFlow({
      provider,
      keyRing: stores.keyRing,
      port,
      log,
      publicUrl: publicUrl === undefined ? undefined : new URL(publicUrl),
    });
  if (flow !== undefined) addOidcRedirectRoutes(server, { stores, maySignUp, flow, log, addressOf: access.addressOf });
  const pageSwitch = new PublicPageSwitch(stores, config.TELLTALE_API_PUBLIC_PAGE, log);
  resources.deferBestEffort('page settings', () => pageSwitch.close());
  await pageSwitch.start();
  const publicPage = new PublicPageCache({ ...stores, contacts: new PresenceReader(redis) }, pageSwitch, log);
  resources.defer('public page', () => publicPage.close());
  await publicPage.start();
  const broadcaster = new URL(config.TELLTALE_API_ALERTS_URL);
  const { keys, certificate } = loadServiceCredentials({ config, log, resources, pausesMs });
  const running = new RunningExports();
  resources.defer('exports', () => running.abortAll());
  await publishFdsnNetwork(redis, config.TELLTALE_FDSN_NETWORK);
  const queuesCookie = createQueueDashboardCookie(origin);
  const streetMap = new StreetMapPolicy(stores);
  await addApiRoutes(server, {
    stores,
    config,
    log,
    running,
    streetMap,
    pageSwitch,
    publicPage,
    tokens,
    permissions,
    attempts,
    cookie,
    queuesCookie,
    maySignUp,
    provider,
    flow,
    providerMaxAgeS: config.TELLTALE_API_OIDC_SESSION_MAX_AGE_S,
    authenticate: traffic.guard.limited(createBearerAuthenticator(access)),
    authenticateGateway: traffic.guard.limited(createGatewayAuthenticator(access)),
    addressOf: access.addressOf,
    idempotency: new IdempotencyStore(redis, stores.keyRing),
    jobs: jobService,
    places: traffic.places,
  });
  relayActiveAlerts(server, { broadcaster, certificate, pageSwitch });
  const mayOpenQueues = traffic.guard.limited(createQueueDashboardAuthenticator(access, queuesCookie));
  await serveQueueDashboard(server, [jobs.queue, notifications.queue], mayOpenQueues);
  if (!(await serveConsole(server, CONSOLE_FOLDER, () => pageSwitch.mode !== 'off', streetMap)))
    log.warn({ folder: CONSOLE_FOLDER }, 'the console is not built');

  const relay = new AlertWebSocketProxy({
    broadcaster,
    certificate,
    tokens,
    addressOf,
    pageSwitch,
    log,
    sign:
      keys &&
      ((forwardedFor) =>
        signServiceRequest(keys, 'api', 'broadcaster', { method: 'GET', path: ALERTS_WEBSOCKET_PATH, forwardedFor })),
    explainDenial: (request) => explainDenial(request) ?? traffic.guard.checkConnection(sourceOf({ raw: request })),
    findPermissions: async ({ session }) =>
      await permissions.get(session, async () => await findSessionPermissions(stores, session)),
  });
  resources.defer('subscribers', () => relay.close());
  relay.listenTo(server.server);
  registerApiGauges(registry, { sockets: () => relay.size });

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

function openProvider(config: ApiConfig, log: Logger): OidcProvider | undefined {
  const { TELLTALE_API_OIDC_ISSUER: issuer, TELLTALE_API_OIDC_NAME: name } = config;
  if (issuer === undefined) return undefined;
  return new OidcProvider({
    issuer: new URL(issuer),
    name,
    log,
    clientAuth: config.TELLTALE_API_OIDC_CLIENT_AUTH,
    clientId: config.TELLTALE_API_OIDC_CLIENT_ID,
    clientSecret: config.TELLTALE_API_OIDC_CLIENT_SECRET,
  });
}

async function listen(server: FastifyInstance, host: string, port: number): Promise<void> {
  try {
    await server.listen({ host, port, backlog: LISTEN_BACKLOG });
  } catch (error) {
    if (!['EADDRINUSE', 'EACCES', 'EADDRNOTAVAIL'].includes(String((error as NodeJS.ErrnoException).code))) throw error;
    throw listenError({ host, port, setting: 'TELLTALE_API_PORT' });
  }
}
