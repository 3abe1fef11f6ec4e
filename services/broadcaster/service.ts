import type { StreamServerMessage } from '../../contracts/alerts/alert-stream.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { ClientAddressResolver } from '../../platform/http/client-address.ts';
import { withFramingCheck } from '../../platform/http/guard-framing.ts';
import { loadUwsBinding } from '../../platform/http/load-binding.ts';
import { MutualTlsProxy } from '../../platform/http/mutual-tls-proxy.ts';
import { ServiceRequestVerifier } from '../../platform/http/service-signature.ts';
import { createHttpApp, listenExclusively, stopListening } from '../../platform/http/uws.ts';
import { loadServiceCredentials } from '../../platform/lifecycle/service-credentials.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { reportAnonymousAccess } from '../../platform/redis/anonymous-access.ts';
import { reportHttpServer } from '../../platform/redis/http-server-report.ts';
import { openRedis, openSubscriber, waitForRedis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { RedisMetrics } from '../../platform/redis/redis-metrics.ts';
import { repeat } from '../../platform/lifecycle/ticks.ts';
import { ConnectQueue } from './access/connect-queue.ts';
import { ConnectionLimiter } from './access/connection-limits.ts';
import { ConnectionAdmission } from './access/connection-admission.ts';
import { JwtVerifier } from './access/jwt-verifier.ts';
import { OriginPolicy } from './access/origin-policy.ts';
import { ResidentRelayVerifier } from './access/resident-relay.ts';
import { RestrictedClientReporter } from './access/restricted-clients.ts';
import type { BroadcasterConfig } from './config.ts';
import { createFanOut } from './delivery/fan-out.ts';
import { FilterSetIndex, type FilterSet } from './delivery/filter-sets.ts';
import { CapFeedRenderer } from './documents/cap-feed-renderer.ts';
import { addCapFeedRoutes } from './documents/cap-feed-routes.ts';
import { addActiveAlertsRoute } from './http/active-route.ts';
import { SseEndpoint } from './http/sse-endpoint.ts';
import { addCorsPreflight } from './http/preflight.ts';
import { addProbeRoute } from './http/probe-route.ts';
import { createBroadcasterMetrics, registerBroadcasterGauges } from './metrics.ts';
import { AlertWebSocketEndpoint } from './sockets/alert-websocket-endpoint.ts';
import { createPageCounter } from './sockets/count-pages.ts';
import { AlertStream } from './stream/alert-stream.ts';
import { ReceivedProbes } from './stream/received-probes.ts';
import { AlertStreamReader } from './stream/stream-reader.ts';
import { RegistryLookup } from './views/registry-lookup.ts';

interface Connections {
  heartbeat(set: FilterSet, text: string): void;
  /** Closes connections that timed out or whose token expired. */
  checkTimeouts(): void;
}

interface SubscriberLoopOptions {
  readonly stream: Pick<AlertStream, 'window' | 'alive' | 'isCurrent'>;
  readonly pulse: () => void;
  readonly sets: FilterSetIndex;
  readonly targets: readonly Connections[];
  readonly policy: ConnectionAdmission;
  readonly heartbeatS: number;
  readonly reloadKeysMs: number;
}

const TIMEOUT_CHECK_INTERVAL_MS = 500;
const PULSE_INTERVAL_MS = 1000;
const JWKS_RELOAD_INTERVAL_MS = 5000;

function startSubscriberLoops({
  stream,
  pulse,
  sets,
  targets,
  policy,
  heartbeatS,
  reloadKeysMs,
}: SubscriberLoopOptions): {
  close: () => void;
} {
  let wasAlive = stream.alive;
  let wasCurrent = stream.isCurrent;
  const sendHeartbeats = (sets: Iterable<FilterSet>): void => {
    const { epoch, end } = stream.window;
    const message: StreamServerMessage = {
      type: 'heartbeat',
      epoch,
      cursor: `${end.ms}-${end.seq}`,
      live: stream.alive,
    };
    const text = JSON.stringify(message);
    for (const set of sets) {
      for (const target of targets) target.heartbeat(set, text);
    }
  };
  const check = (): void => {
    for (const target of targets) target.checkTimeouts();
    // Report a change of the stream's state immediately instead of at the next heartbeat.
    if (stream.alive !== wasAlive) sendHeartbeats(sets.idleSince(Infinity));
    wasAlive = stream.alive;
    if (stream.isCurrent !== wasCurrent) pulse();
    wasCurrent = stream.isCurrent;
  };
  const stops = [
    // Alerts also count as heartbeats. The longest silence is therefore 1.5 intervals.
    repeat({ pauseMs: heartbeatS * 1000 }, () =>
      sendHeartbeats(sets.idleSince(performance.now() - (heartbeatS * 1000) / 2)),
    ),
    repeat({ pauseMs: TIMEOUT_CHECK_INTERVAL_MS }, check),
    repeat({ pauseMs: PULSE_INTERVAL_MS }, pulse),
    repeat({ pauseMs: reloadKeysMs }, () => policy.tokens?.reload()),
  ];
  return { close: () => stops.forEach((stop) => stop()) };
}

const REDIS_START_TIMEOUT_MS = 20_000;
/** Reconnect backoff range that is announced to clients. */
const RECONNECT = { min_ms: 1000, max_ms: 30_000 };
/** Maximum time in the connection queue; shorter than the client's `hello` timeout. */
const MAX_QUEUE_WAIT_S = 8;
/** Batching delay per open connection; a small fraction of the time that a fan-out takes. */
const BATCH_MS_PER_CONNECTION = 0.0005;
/** On restart, reconnects are spread over this multiple of the time needed to admit all clients. */
const SPREAD_MARGIN = 1.5;

export async function startBroadcaster({
  config,
  log,
  resources,
  pausesMs,
}: ServiceContext<BroadcasterConfig>): Promise<void> {
  const registry = createMetricsRegistry('broadcaster');
  const connections = new RedisMetrics(registry);
  const subscriber = connections.watch(
    'broadcaster',
    openSubscriber({ url: config.REDIS_URL, name: 'broadcaster' }, log),
  );
  resources.defer('Redis', () => subscriber.disconnect());
  const redis = connections.watch(
    'broadcaster-stream',
    openRedis({ url: config.REDIS_URL, name: 'broadcaster-stream', mode: 'fail-fast' }, log),
  );
  resources.defer('Redis stream', () => redis.disconnect());
  await waitForRedis(subscriber, REDIS_START_TIMEOUT_MS);
  await waitForRedis(redis, REDIS_START_TIMEOUT_MS);

  const {
    TELLTALE_BROADCASTER_HOST: host,
    TELLTALE_BROADCASTER_PORT: port,
    TELLTALE_BROADCASTER_PUBLIC: publicMode,
  } = config;
  const binding = loadUwsBinding(config.TELLTALE_HTTP_SERVER);
  await reportHttpServer(redis, 'broadcaster', binding.description, log);
  reportProcess(redis, 'broadcaster', { config, log, resources });
  const app = createHttpApp(binding);
  const perS = config.TELLTALE_BROADCASTER_CONNECTS_PER_S;
  const limits = new ConnectionLimiter({
    max: config.TELLTALE_BROADCASTER_MAX_CONNECTIONS,
    maxPerAddress: config.TELLTALE_BROADCASTER_MAX_PER_ADDRESS,
    // In public mode tokens are optional, so presenting one must not add a limit.
    maxPerAccount: publicMode === true ? Infinity : config.TELLTALE_BROADCASTER_MAX_PER_ACCOUNT,
  });
  const queue = new ConnectQueue({ perS, maxWaitS: MAX_QUEUE_WAIT_S });
  resources.defer('connections that wait', () => queue.close());
  const metrics = createBroadcasterMetrics(registry);
  const { keys, certificate } = loadServiceCredentials({ config, log, resources, pausesMs });
  const policy = new ConnectionAdmission({
    publicMode,
    tokens: openTokens(config, log),
    limits,
    queue,
    services: keys && new ServiceRequestVerifier(keys, redis, 'broadcaster'),
    residents: new ResidentRelayVerifier(redis),
    restricted: new RestrictedClientReporter(redis, log),
    clientAddress: new ClientAddressResolver(config.TELLTALE_BROADCASTER_TRUSTED_PROXIES, log),
    origins: new OriginPolicy({
      origins: config.TELLTALE_BROADCASTER_ORIGINS,
      isLocal: config.TELLTALE_BROADCASTER_LOCAL_PAGES,
      publicUrl: config.TELLTALE_BROADCASTER_PUBLIC_URL,
    }),
    spreadS: RECONNECT.max_ms / 1000 / 3,
    metrics,
  });
  const sets = new FilterSetIndex(policy.hasPublicView);
  const lookup = new RegistryLookup(redis, log);
  const stream = new AlertStream({
    lookup,
    subscriber,
    reader: new AlertStreamReader(redis),
    window: {
      count: config.TELLTALE_BROADCASTER_WINDOW_COUNT,
      ageMs: config.TELLTALE_BROADCASTER_WINDOW_S * 1000,
    },
    batchMs: () => limits.open * BATCH_MS_PER_CONNECTION,
    onEntry: (entry) => {
      publish(entry);
      countPages(entry);
    },
    onReset: () => {
      metrics.resets.inc();
      sockets.reset();
      streams.reset();
    },
    metrics,
    log,
  });
  const heartbeatS = config.TELLTALE_BROADCASTER_HEARTBEAT_S;
  const sockets = new AlertWebSocketEndpoint({
    app,
    isCompressed: config.TELLTALE_BROADCASTER_COMPRESSION,
    session: { log, stream, sets, policy, heartbeatS, reconnect: RECONNECT, metrics },
    metrics,
  });
  const streams = new SseEndpoint({ app, log, stream, sets, policy, reconnect: RECONNECT, metrics });
  registerBroadcasterGauges(registry, {
    sockets: () => sockets.size,
    eventStreams: () => streams.size,
    filterSets: () => sets.size,
    window: () => stream.window.size,
    active: () => stream.active.size,
    waiting: () => queue.size,
    isAlive: () => stream.alive,
  });
  const publish = createFanOut(sets, [sockets, streams], metrics);
  const countPages = createPageCounter(redis, sockets);
  resources.defer('alert stream', () => stream.close());
  await stream.start();
  const probes = new ReceivedProbes();
  await probes.start(subscriber, log);

  const exposure = { host, port, mode: publicMode, verifies_tokens: policy.tokens !== undefined };
  await reportAnonymousAccess(redis, { service: 'broadcaster', ...exposure }, { log, resources });

  const admin = new AdminServer({
    host: config.TELLTALE_BROADCASTER_ADMIN_HOST,
    port: config.TELLTALE_BROADCASTER_ADMIN_PORT,
    setting: 'TELLTALE_BROADCASTER_ADMIN_PORT',
    registry,
    unready: () => (stream.alive ? [] : ['Redis does not answer']),
  });
  resources.defer('admin server', () => admin.close());
  await admin.listen();

  const documents = new CapFeedRenderer({
    lookup,
    redis,
    sender: config.TELLTALE_BROADCASTER_CAP_SENDER,
    senderName: config.TELLTALE_BROADCASTER_CAP_SENDER_NAME,
    publicUrl: (config.TELLTALE_BROADCASTER_PUBLIC_URL ?? `http://${host}:${port}`).replace(/\/+$/, ''),
  });
  addCapFeedRoutes(app, documents, policy, log);
  addActiveAlertsRoute(app, stream, policy);
  addProbeRoute(app, probes, policy);
  addCorsPreflight(app, policy);
  app.any(
    '/*',
    withFramingCheck((response) => {
      response
        .writeStatus('404 Not Found')
        .end(
          'subscribers connect to /ws/alerts or /alerts/stream; /v1/alerts/active and /v1/alerts/feed.atom have the active alerts\n',
        );
    }),
  );
  const listening = await listenExclusively(app, host, port, 'TELLTALE_BROADCASTER_PORT');
  const servicePort = config.TELLTALE_BROADCASTER_SERVICE_PORT;
  if (certificate !== undefined && servicePort !== undefined) {
    const serviceListener = new MutualTlsProxy(certificate, { host, port });
    resources.defer('services', () => serviceListener.close());
    await serviceListener.listen({ host, port: servicePort, setting: 'TELLTALE_BROADCASTER_SERVICE_PORT' });
  }
  const pulse = () => sockets.pulse();
  const loops = startSubscriberLoops({
    stream,
    pulse,
    sets,
    targets: [sockets, streams],
    policy,
    heartbeatS,
    reloadKeysMs: pausesMs?.['reload token keys'] ?? JWKS_RELOAD_INTERVAL_MS,
  });
  resources.defer('subscribers', () => {
    stopListening(listening);
    loops.close();
    const spreadMs = Math.max(RECONNECT.min_ms, (limits.open / perS) * 1000 * SPREAD_MARGIN);
    sockets.close(spreadMs);
    streams.close(spreadMs);
    app.close();
  });
  log.info({ host, port }, 'listening');
}

function openTokens(config: BroadcasterConfig, log: Logger): JwtVerifier | undefined {
  const {
    TELLTALE_BROADCASTER_JWKS_PATH: jwksPath,
    TELLTALE_BROADCASTER_TOKEN_AUDIENCE: audience,
    TELLTALE_BROADCASTER_TOKEN_ISSUER: issuer,
  } = config;
  return jwksPath === undefined ? undefined : new JwtVerifier({ jwksPath, audience, issuer }, log);
}
