import type { Registry } from 'prom-client';
import type { SecurityEvent } from '../../contracts/redis/security-event.ts';
import { createSignatureVerifier } from '../../platform/crypto/create-verifier.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { loadUwsBinding } from '../../platform/http/load-binding.ts';
import { reportHttpServer } from '../../platform/redis/http-server-report.ts';
import { ClientAddressResolver } from '../../platform/http/client-address.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { appendSecurityEvents } from '../../platform/redis/append-security-events.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { reportProcess } from '../../platform/redis/process-report.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { HEARTBEAT_INTERVAL_MS } from '../../platform/redis/ingest-heartbeat.ts';
import { RegistryVersionWatcher } from '../../platform/redis/registry-version-watcher.ts';
import { SourceBlockStore } from '../../platform/redis/source-blocks.ts';
import { AdmissionQueue } from './admit/admission-queue.ts';
import { createHeartbeatPass } from './admit/heartbeat-pass.ts';
import { requireCompleteTls, type IngestConfig } from './config.ts';
import { watchChunkFeatureFlag } from './chunk-feature-flag.ts';
import { openRedisConnections, type RedisConnections } from './connections.ts';
import { createBlockingMetrics } from './blocking/blocking-metrics.ts';
import { SourceBlocker } from './blocking/source-blocker.ts';
import { NetworkBlocklist } from './blocking/network-blocks.ts';
import { SecurityEventReporter } from './blocking/security-reporter.ts';
import { HttpEndpoint } from './http/endpoint.ts';
import { createResourceRouter } from './http/find-resource.ts';
import { Tarpit } from './http/tarpit.ts';
import { HttpServer } from './http/http-server.ts';
import { createEnrolmentsResource, createKeysResource } from './http/registry-resources.ts';
import type { ResourceRouter } from './http/resource.ts';
import { createTelemetryResource } from './http/telemetry-resource.ts';
import { DeviceIdentityCache } from './identify/identity-cache.ts';
import { createRateLimits } from './limit/create-rate-limits.ts';
import { RateLimiter } from './limit/rate-limiter.ts';
import { Linger } from './linger.ts';
import { watchIssuedVersions } from './management/issued-versions.ts';
import { ManagementHandler } from './management/management-handler.ts';
import { createIngestMetrics, registerIngestGauges, type IngestMetrics } from './metrics.ts';
import type { MqttConsumer } from './mqtt/mqtt-consumer.ts';
import { loadSubscriptionGroup } from './mqtt/subscription-group.ts';
import { IngestOutcomeRecorder } from './outcome-recorder.ts';
import { DetectionLagReader } from './overload/detection-lags.ts';
import { LoadShedder } from './overload/load-shedder.ts';
import { PackHandler } from './pack-handler.ts';
import { RejectionLog } from './rejections/rejection-log.ts';
import { EnrolmentHandler } from './registry-requests/enrolment-handler.ts';
import { KeyRotationHandler } from './registry-requests/key-rotation-handler.ts';
import { RegistryRequestQueue } from './registry-requests/registry-request-queue.ts';
import { SenderValidator } from './sender-validator.ts';
import { SignedRequests } from './signed-requests.ts';
import { VerifierThreadPool } from './verify/verify-pool.ts';

/** Identity cache size. A device takes 4.4 kB, including its allowance and its parsed key in a verification thread. */
const MAX_IDENTITIES = 100_000;
/** Key cache size of the main thread's verifier, which handles only registry requests and statuses. */
const MAX_REQUEST_KEYS = 100;

type Context = ServiceContext<IngestConfig>;

export async function startIngest(context: Context): Promise<void> {
  const { config, log, resources, pausesMs } = context;
  const registry = createMetricsRegistry('ingest');
  const metrics = createIngestMetrics(registry);
  const connections = await openRedisConnections(context, registry);
  const { redis } = connections;
  await reportHttpServer(redis, 'ingest', loadUwsBinding(config.httpServer).description, log);
  const { safety } = config.admission;
  reportProcess(redis, 'ingest', context, safety === undefined ? 0 : (safety.replicas ?? 1));
  const linger = config.lingerMs > 0 ? new Linger(config.lingerMs) : undefined;
  const caches = await watchRegistry(context, connections, linger);
  const pool = openVerifyPool(context, metrics);
  const chunkSwitch = watchChunkFeatureFlag(redis, pool, log);
  // Not awaited: an unresponsive Redis must not delay the shutdown.
  resources.defer('chunk switch', () => void chunkSwitch.close());
  const admissions = new AdmissionQueue(connections.admitting, config.shardCount, config.admission, (seconds) =>
    metrics.admitSeconds.observe(seconds),
  );
  const limits = createRateLimits(config.ratesPerS);
  const limiter = new RateLimiter({ redis, shardCount: config.shardCount, limits, log });
  resources.defer('rate limits', () => limiter.close());
  limiter.start();
  const blocker = await startSourceBlocker(context, redis, caches.networks, registry);
  const overload = new LoadShedder(new DetectionLagReader(redis, config.shardCount), config.shardCount, log);
  resources.defer('overload', () => overload.close());
  overload.start();

  const senderChecks = new SenderValidator(
    { registry: caches.watch, identities: caches.identities, limiter, blocker },
    { freshness: config.freshness, observeSkew: (seconds) => metrics.clockSkewSeconds.observe(seconds), log },
  );
  const issued = watchIssuedVersions(redis, log);
  resources.defer('configuration versions', () => void issued.close());
  const packHandler = new PackHandler(
    { senderChecks, linger, pool, admissions, overload, configVersionOf: issued.versionOf },
    log,
  );
  const requests = new RegistryRequestQueue(
    { redis, limiter, blocker, registry: caches.watch },
    { waitMs: config.registryWaitMs, log },
  );
  const verifier = createSignatureVerifier(config.verify.verifier, MAX_REQUEST_KEYS);
  const enrolments = new EnrolmentHandler(
    { redis, limiter, blocker, verifier, requests },
    { freshness: config.freshness, log },
  );
  const signedRequests = new SignedRequests({ senderChecks, verifier, admissions }, log);
  const newKeys = new KeyRotationHandler({ signedRequests, verifier, requests });
  const findResource = createResourceRouter({
    telemetry: createTelemetryResource(packHandler),
    enrolments: createEnrolmentsResource(enrolments),
    keys: createKeysResource(newKeys),
    requests,
    management: new ManagementHandler({ redis, signedRequests, senderChecks, limiter, blocker, log }),
  });

  const unready = (): readonly string[] => [
    ...(redis.status === 'ready' ? [] : ['Redis does not answer']),
    ...(admissions.isRejectingAll
      ? ['the storage backlog is full: check that a worker is running and can reach its database']
      : []),
  ];
  const rejections = new RejectionLog(redis, log);
  resources.deferBestEffort('rejection log', () => rejections.close());
  rejections.start();
  const server = createServer(
    context,
    findResource,
    new IngestOutcomeRecorder('http', metrics, log, rejections),
    metrics,
    unready,
  );
  const mqtt = await createIntake(config, redis, { packHandler, metrics, log, rejections });
  registerIngestGauges(registry, {
    connections: () => server.connections,
    inFlight: () => server.inFlight,
    lingering: () => linger?.waiting ?? 0,
    verifyThreads: () => pool.threads,
    verifyWaiting: () => pool.waiting,
    admitWaiting: () => admissions.waiting,
    fullShards: () => admissions.fullShards.length,
    behindShards: () => overload.behind,
    registryVersion: () => caches.watch.version ?? 0,
    knownIdentities: () => caches.identities.size,
    knownAllowances: () => limiter.size,
    blocks: () => blocker.blocks,
    suspects: () => blocker.suspects,
    blockedNetworks: () => caches.networks.size,
    mqttConnected: mqtt === undefined ? undefined : () => mqtt.connected,
  });
  const admin = new AdminServer({ ...config.admin, setting: 'TELLTALE_INGEST_ADMIN_PORT', registry, unready });
  resources.defer('admin server', () => admin.close());
  await admin.listen();

  // Concurrently, because each transport may wait for a Redis command to time out.
  resources.defer('connections', async () => {
    await Promise.all([server.close(), mqtt?.close()]);
  });
  // Closed before the server, which waits for all pending responses.
  resources.defer('registry requests', () => requests.close());
  await server.listen();
  const pass = createHeartbeatPass(redis, config.shardCount, admissions);
  const heartbeat = new RunLoop({ name: 'heartbeat', log, pass, pauseMs: HEARTBEAT_INTERVAL_MS });
  // Not awaited: an unresponsive Redis must not delay shutdown.
  resources.defer('heartbeat', () => void heartbeat.close());
  heartbeat.start();
  log.info({ host: config.public.host, port: config.public.port, lingerMs: config.lingerMs }, 'listening');
  if (mqtt === undefined || config.broker === undefined) return;
  mqtt.start();
  const { createBrokerCheck, BROKER_CHECK_INTERVAL_MS } = await import('./mqtt/broker-check.ts');
  const brokerCheck = new RunLoop({
    name: 'check broker',
    log,
    pass: createBrokerCheck(config.broker.url, redis),
    pauseMs: pausesMs?.['check broker'] ?? BROKER_CHECK_INTERVAL_MS,
  });
  resources.defer('broker check', () => void brokerCheck.close());
  brokerCheck.start();
}

interface RegistryCaches {
  readonly watch: RegistryVersionWatcher;
  readonly identities: DeviceIdentityCache;
  readonly networks: NetworkBlocklist;
}

/** Creates the registry caches and invalidates them whenever the projection changes. */
async function watchRegistry(
  { log, resources }: Context,
  { redis, subscriber }: RedisConnections,
  linger: Linger | undefined,
): Promise<RegistryCaches> {
  const identities = new DeviceIdentityCache(redis, MAX_IDENTITIES);
  const networks = new NetworkBlocklist(redis);
  const onChange = (): void => {
    identities.clear();
    // Waiting messages may need another check, during which later ones would overtake them.
    linger?.release();
    networks.invalidate();
    // The source blocker retries.
    networks.refresh().catch(() => undefined);
  };
  const watch = new RegistryVersionWatcher({ redis, subscriber, onChange, log });
  resources.defer('registry watch', () => watch.close());
  await watch.start();
  return { watch, identities, networks };
}

function openVerifyPool({ config, resources, fail }: Context, metrics: IngestMetrics): VerifierThreadPool {
  const pool = new VerifierThreadPool(config.verify, {
    observeSeconds: (seconds) => metrics.verifySeconds.observe(seconds),
    onStartFailure: fail,
  });
  resources.defer('verify threads', () => pool.close());
  return pool;
}

async function startSourceBlocker(
  { config, log, resources }: Context,
  redis: Redis,
  networks: NetworkBlocklist,
  registry: Registry,
): Promise<SourceBlocker> {
  const metrics = createBlockingMetrics(registry);
  const append = (events: readonly SecurityEvent[]): Promise<void> => appendSecurityEvents(redis, events);
  const reporter = new SecurityEventReporter({ append, metrics, log });
  const parts = { blocks: new SourceBlockStore(redis), networks, reporter, metrics };
  const blocker = new SourceBlocker(parts, { ...config.blocking, log });
  resources.deferBestEffort('source blocker', () => blocker.close());
  await blocker.start();
  return blocker;
}

function createServer(
  { config, log, pausesMs }: Context,
  findResource: ResourceRouter,
  observer: IngestOutcomeRecorder,
  { floodRejections }: IngestMetrics,
  unready: () => readonly string[],
): HttpServer {
  const { host, port, tls } = config.public;
  const clientAddress = new ClientAddressResolver(config.trustedProxies, log);
  const tarpit = {
    ...config.tarpit,
    observe: (result: string) => floodRejections.inc({ result }),
  };
  return new HttpServer({
    binding: loadUwsBinding(config.httpServer),
    host,
    port,
    portSetting: 'TELLTALE_INGEST_PORT',
    tls: requireCompleteTls(tls),
    certificateCheckMs: pausesMs?.['check certificate'],
    unready,
    log,
    createEndpoint: () => new HttpEndpoint(findResource, clientAddress, observer, new Tarpit(tarpit)),
  });
}

/** Loads the MQTT client only if a broker is configured. A broker outage does not affect HTTP. */
async function createIntake(
  { broker }: IngestConfig,
  redis: Redis,
  dependencies: { packHandler: PackHandler; metrics: IngestMetrics; log: Context['log']; rejections: RejectionLog },
): Promise<MqttConsumer | undefined> {
  if (broker === undefined) return undefined;
  const group = broker.group ?? (await loadSubscriptionGroup(redis, broker.url));
  return (await import('./mqtt/create-intake.ts')).createMqttConsumer({ ...broker, group }, dependencies);
}
