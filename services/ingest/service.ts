import type { Registry } from 'prom-client';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import type { SecurityEvent } from '../../contracts/redis/security-event.ts';
import { createVerifier } from '../../platform/crypto/create-verifier.ts';
import { AdminServer } from '../../platform/http/admin-server.ts';
import { reportBinding } from '../../platform/http/load-binding.ts';
import { ClientAddress } from '../../platform/http/client-address.ts';
import type { ServiceContext } from '../../platform/lifecycle/run-service.ts';
import { createMetricsRegistry } from '../../platform/metrics/registry.ts';
import { appendSecurityEvents } from '../../platform/redis/append-security-events.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { createIngestHeartbeat, HEARTBEAT_EVERY_MS } from '../../platform/redis/ingest-heartbeat.ts';
import { RegistryWatch } from '../../platform/redis/registry-watch.ts';
import { SourceBlocks } from '../../platform/redis/source-blocks.ts';
import { AdmissionQueue } from './admit/admission-queue.ts';
import { requireWholeTls, type IngestConfig } from './config.ts';
import { openConnections, type Connections } from './connections.ts';
import { createHostileMetrics } from './hostile/hostile-metrics.ts';
import { HostileSources } from './hostile/hostile-sources.ts';
import { NetworkBlocks } from './hostile/network-blocks.ts';
import { SecurityReporter } from './hostile/security-reporter.ts';
import { Endpoint } from './http/endpoint.ts';
import { createFindResource } from './http/find-resource.ts';
import { HttpServer } from './http/http-server.ts';
import { createEnrolmentsResource, createKeysResource } from './http/registry-resources.ts';
import type { FindResource } from './http/resource.ts';
import { createTelemetryResource } from './http/telemetry-resource.ts';
import { Identities } from './identify/identities.ts';
import { createRateLimits } from './limit/create-rate-limits.ts';
import { RateLimiter } from './limit/rate-limiter.ts';
import { createIngestMetrics, registerIngestGauges, type IngestMetrics } from './metrics.ts';
import type { MqttIntake } from './mqtt/mqtt-intake.ts';
import { OutcomeObserver } from './outcome-observer.ts';
import { DetectionLags } from './overload/detection-lags.ts';
import { Overload } from './overload/overload.ts';
import { PackHandler } from './pack-handler.ts';
import { RefusalLog } from './refusals/refusal-log.ts';
import { EnrolmentHandler } from './registry-requests/enrolment-handler.ts';
import { NewKeyHandler } from './registry-requests/new-key-handler.ts';
import { RegistryRequests } from './registry-requests/registry-requests.ts';
import { SenderChecks } from './sender-checks.ts';
import { VerifyPool } from './verify/verify-pool.ts';

/** With its allowance and its key in a verification thread, a device takes 4.4 kB. */
const MAX_IDENTITIES = 100_000;
/** For keys of requests to the registry, which are rare, in this thread. */
const MAX_REQUEST_KEYS = 100;

type Context = ServiceContext<IngestConfig>;

export async function startIngest(context: Context): Promise<void> {
  const { config, log, resources } = context;
  reportBinding(log);
  const registry = createMetricsRegistry('ingest');
  const metrics = createIngestMetrics(registry);
  const connections = await openConnections(context, registry);
  const { redis } = connections;
  const known = await watchRegistry(context, connections);
  const pool = await openVerifyPool(context, metrics);
  const admissions = new AdmissionQueue(connections.admitting, config.shardCount, config.admission, (seconds) =>
    metrics.admitSeconds.observe(seconds),
  );
  const limits = createRateLimits(config.ratesPerS);
  const limiter = new RateLimiter({ redis, shardCount: config.shardCount, limits, log });
  resources.defer('rate limits', () => limiter.close());
  limiter.start();
  const hostile = await watchHostileSources(context, redis, known.networks, registry);
  const overload = new Overload(new DetectionLags(redis, config.shardCount), config.shardCount, log);
  resources.defer('overload', () => overload.close());
  overload.start();

  const senderChecks = new SenderChecks(
    { registry: known.watch, identities: known.identities, limiter, hostile },
    { freshness: config.freshness, observeSkew: (seconds) => metrics.clockSkewSeconds.observe(seconds), log },
  );
  const onSentUnits = noteSentUnits(context, redis);
  const packHandler = new PackHandler({ senderChecks, pool, admissions, overload, onSentUnits }, log);
  const requests = new RegistryRequests(
    { redis, limiter, hostile, registry: known.watch },
    { waitMs: config.registryWaitMs, log },
  );
  const verifier = createVerifier(config.verify.verifier, MAX_REQUEST_KEYS);
  const enrolments = new EnrolmentHandler(
    { redis, limiter, hostile, verifier, requests },
    { freshness: config.freshness, log },
  );
  const newKeys = new NewKeyHandler({ senderChecks, verifier, admissions, requests }, log);
  const findResource = createFindResource({
    telemetry: createTelemetryResource(packHandler),
    enrolments: createEnrolmentsResource(enrolments),
    keys: createKeysResource(newKeys),
    requests,
  });

  const unready = (): readonly string[] => [
    ...(redis.status === 'ready' ? [] : ['Redis does not answer']),
    ...(admissions.refusesAll
      ? ['too much waits to be stored: is a worker running, and does its database answer?']
      : []),
  ];
  const refusals = new RefusalLog(redis, log);
  resources.defer('refusals', () => refusals.close());
  refusals.start();
  const server = createServer(context, findResource, new OutcomeObserver('http', metrics, log, refusals), unready);
  const mqtt = await createIntake(config, { packHandler, metrics, log, refusals });
  registerIngestGauges(registry, {
    connections: () => server.connections,
    inFlight: () => server.inFlight,
    verifyThreads: () => pool.threads,
    verifyWaiting: () => pool.waiting,
    admitWaiting: () => admissions.waiting,
    fullShards: () => admissions.full.length,
    behindShards: () => overload.behind,
    registryVersion: () => known.watch.version ?? 0,
    knownIdentities: () => known.identities.size,
    knownAllowances: () => limiter.size,
    blocks: () => hostile.blocks,
    suspects: () => hostile.suspects,
    blockedNetworks: () => known.networks.size,
    mqttConnected: mqtt === undefined ? undefined : () => mqtt.connected,
  });
  const admin = new AdminServer({ ...config.admin, setting: 'TELLTALE_INGEST_ADMIN_PORT', registry, unready });
  resources.defer('admin server', () => admin.close());
  await admin.listen();

  resources.defer('HTTP connections', () => server.close());
  // Closed first, because the connections close when every reply is out.
  resources.defer('registry requests', () => requests.close());
  await server.listen();
  const beat = createIngestHeartbeat(redis);
  // While ingest refuses everything, devices cannot be blamed for their silence either.
  // A missing beat is the signal, and the connection logs its own outage.
  const pass = async (): Promise<void> => (admissions.refusesAll ? undefined : await beat().catch(() => undefined));
  const heartbeat = new RunLoop({ name: 'heartbeat', log, pass, pauseMs: HEARTBEAT_EVERY_MS });
  // Not awaited: a Redis that does not answer must not delay the shutdown.
  resources.defer('heartbeat', () => void heartbeat.close());
  heartbeat.start();
  log.info({ host: config.public.host, port: config.public.port }, 'listening');
  if (mqtt === undefined || config.broker === undefined) return;
  resources.defer('MQTT connections', () => mqtt.close());
  mqtt.start();
  const { createBrokerCheck, BROKER_CHECK_EVERY_MS: pauseMs } = await import('./mqtt/broker-check.ts');
  const brokerCheck = new RunLoop({
    name: 'check broker',
    log,
    pass: createBrokerCheck(config.broker.url, redis),
    pauseMs,
  });
  resources.defer('broker check', () => void brokerCheck.close());
  brokerCheck.start();
}

interface KnownRegistry {
  readonly watch: RegistryWatch;
  readonly identities: Identities;
  readonly networks: NetworkBlocks;
}

/** What is remembered of the projected registry, until it changes. */
async function watchRegistry({ log, resources }: Context, { redis, subscriber }: Connections): Promise<KnownRegistry> {
  const identities = new Identities(redis, MAX_IDENTITIES);
  const networks = new NetworkBlocks(redis);
  const onChange = (): void => {
    identities.clear();
    networks.invalidate();
  };
  const watch = new RegistryWatch({ redis, subscriber, onChange, log });
  resources.defer('registry watch', () => watch.close());
  await watch.start();
  return { watch, identities, networks };
}

/** The first request need not wait for its threads. */
async function openVerifyPool({ config, resources }: Context, metrics: IngestMetrics): Promise<VerifyPool> {
  const pool = new VerifyPool(config.verify, (seconds) => metrics.verifySeconds.observe(seconds));
  resources.defer('verify threads', () => pool.close());
  await pool.ready;
  return pool;
}

async function watchHostileSources(
  { config, log, resources }: Context,
  redis: Redis,
  networks: NetworkBlocks,
  registry: Registry,
): Promise<HostileSources> {
  const metrics = createHostileMetrics(registry);
  const append = (events: readonly SecurityEvent[]): Promise<void> => appendSecurityEvents(redis, events);
  const reporter = new SecurityReporter({ append, metrics, log });
  const parts = { blocks: new SourceBlocks(redis), networks, reporter, metrics };
  const hostile = new HostileSources(parts, { ...config.blocking, log });
  resources.defer('hostile sources', () => hostile.close());
  await hostile.start();
  return hostile;
}

function noteSentUnits({ log }: Context, redis: Redis): (sent: readonly string[]) => void {
  return (sent) => {
    redis
      .hset(redisKeys.sentUnits, new Map(sent.map((each) => [each, Date.now()])))
      .catch((error: unknown) => log.debug({ err: error }, 'units that devices send in are not noted'));
  };
}

function createServer(
  { config, log }: Context,
  findResource: FindResource,
  observer: OutcomeObserver,
  unready: () => readonly string[],
): HttpServer {
  const { host, port, tls } = config.public;
  const clientAddress = new ClientAddress(config.trustedProxies);
  return new HttpServer({
    ...{ host, port, portSetting: 'TELLTALE_INGEST_PORT', tls: requireWholeTls(tls), unready, log },
    createEndpoint: () => new Endpoint(findResource, clientAddress, observer),
  });
}

/** A broker that is down does not keep HTTP from working, and its client is loaded where there is one. */
async function createIntake(
  { broker }: IngestConfig,
  surroundings: { packHandler: PackHandler; metrics: IngestMetrics; log: Context['log']; refusals: RefusalLog },
): Promise<MqttIntake | undefined> {
  if (broker === undefined) return undefined;
  return (await import('./mqtt/create-intake.ts')).createMqttIntake(broker, surroundings);
}
