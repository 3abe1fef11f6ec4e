import type { FastifyInstance, FastifyRequest, FastifyReply } from 'fastify';
import type { Registry } from 'prom-client';
import { GATEWAY_SYNC_PATH } from '../../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { refreshAuditIntegrity } from '../../../../control/security/audit/verify-audit.ts';
import { blockAbusiveClients } from '../../../../control/security/traffic/block-abusive-clients.ts';
import { liftAutomaticBlocks } from '../../../../control/security/traffic/block-client.ts';
import { recordSignInCountries } from '../../../../control/security/traffic/record-countries.ts';
import type { Stores } from '../../../../control/stores.ts';
import { matchAttackPattern } from '../../../../core/access/attack-patterns.ts';
import { GeoIpLookup } from '../../../../platform/geoip/geoip-lookup.ts';
import { LoopMetrics } from '../../../../platform/lifecycle/loop-metrics.ts';
import { UNTIL_COMMIT } from '../../../../platform/lifecycle/solo.ts';
import type { ResourceStack } from '../../../../platform/lifecycle/resource-stack.ts';
import { RunLoop, type LoopOptions } from '../../../../platform/lifecycle/run-loop.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { RateLimitScript } from '../../../../platform/redis/limit-script.ts';
import { Activity } from '../../../../platform/lifecycle/ticks.ts';
import type { ApiConfig } from '../../config.ts';
import { isHealthCheck } from '../../http/health-checks.ts';
import { createTrafficMetrics, registerTrafficGauges } from '../../metrics.ts';
import { isPublicPageView } from '../../notifications/public/page-view.ts';
import { ClientBlockCache } from './block-cache.ts';
import { ApiRateLimiter } from './rate-limiter.ts';
import { RequestLog } from './request-log.ts';
import { getRequestMetadata } from './request-metadata.ts';
import { TrafficGuard } from './traffic-guard.ts';

interface LogOptions {
  readonly log: Pick<RequestLog, 'note'>;
  readonly places: Pick<GeoIpLookup, 'find'>;
  readonly sourceOf: (request: FastifyRequest) => string | null;
}

/** Matches the console's static assets. */
const STATIC_ASSET = /\.[a-z0-9]+$/i;
/** Statuses caused by the client's identity or request, as opposed to the state of a resource. */
const REJECTION_STATUSES: ReadonlySet<number> = new Set([400, 401, 403, 405, 413, 415, 429, 431]);
/** FDSN clients request these to find out which services exist. */
const FDSN_DISCOVERY = /^\/fdsnws\/[a-z]+\/1\/(application\.wadl|version|catalogs|contributors)?$/;

/** Logs every request except page assets, health checks, views of the public page and successful gateway syncs. */
function logRequests(server: FastifyInstance, { log, places, sourceOf }: LogOptions): void {
  server.addHook('onResponse', (request, reply, done) => {
    const route = request.is404 ? null : (request.routeOptions.url ?? null);
    const isAsset = route !== null && reply.statusCode < 400 && STATIC_ASSET.test(route);
    const probe = matchAttackPattern(request.url, route !== null) ?? null;
    const isView = isPublicPageView(request) && probe === null && !isRejected(reply, route);
    const isSync = route === GATEWAY_SYNC_PATH && reply.statusCode === 200 && probe === null;
    if (!isAsset && !isView && !isSync && !isHealthCheck(request)) {
      const address = sourceOf(request);
      const { who = null, tried = null } = getRequestMetadata(request);
      log.note({
        atMs: Date.now(),
        address,
        method: request.method,
        route,
        who,
        tried,
        status: reply.statusCode,
        probe,
        refused: isRejected(reply, route),
        ...places.find(address),
      });
    }
    done();
  });
}

function isRejected({ statusCode, request }: FastifyReply, route: string | null): boolean {
  if (statusCode === 404) return route === null && !FDSN_DISCOVERY.test(request.url);
  const { isChallenge, isOverRoleLimit } = getRequestMetadata(request);
  return REJECTION_STATUSES.has(statusCode) && isChallenge !== true && isOverRoleLimit !== true;
}

export interface TrafficControlOptions {
  readonly config: ApiConfig;
  readonly stores: Stores;
  readonly registry: Registry;
  readonly resources: ResourceStack;
  readonly log: Logger;
  readonly sourceOf: (request: Pick<FastifyRequest, 'raw'>) => string | null;
  /** Overrides of loop pauses by loop name. */
  readonly pausesMs?: Readonly<Record<string, number>> | undefined;
}

export interface TrafficControl {
  readonly guard: TrafficGuard;
  readonly places: GeoIpLookup;
  /** Call before adding other hooks and routes, so that their rejections are logged too. */
  readonly watch: (server: FastifyInstance) => void;
}

const FLUSH_INTERVAL_MS = 1000;
const BLOCKS_REFRESH_INTERVAL_MS = 2000;
const LIMITS_SYNC_INTERVAL_MS = 500;
const GEOIP_REFRESH_INTERVAL_MS = 5000;
/** Maximum delay before a client that exceeds the limits is blocked. */
const ABUSE_CHECK_INTERVAL_MS = 15_000;
/** After this long without a block, the block duration resets. */
const OFFENCE_RESET_MS = 7 * 86_400_000;
/** Thresholds that normal use of the console never reaches. */
const MAX_SCANNED_PATHS = 5;
const MAX_GUESSED_ACCOUNTS = 5;

export async function startTrafficControl(parts: TrafficControlOptions): Promise<TrafficControl> {
  const { config, stores, registry, resources, log, pausesMs } = parts;
  const watchEveryMs = pausesMs?.['watch visitors'] ?? ABUSE_CHECK_INTERVAL_MS;
  const sourceOf = (request: FastifyRequest): string | null =>
    (getRequestMetadata(request).source ??= parts.sourceOf(request));
  const metrics = createTrafficMetrics(registry);
  const requests = new RequestLog(stores.database, (count) => metrics.unlogged.inc(count));
  const places = new GeoIpLookup(config.TELLTALE_API_GEOIP_PATH, log);
  const blocks = new ClientBlockCache(stores.database, config.TELLTALE_API_REFUSED_COUNTRIES);
  const limits = new ApiRateLimiter(
    {
      anonymous: config.TELLTALE_API_LIMIT_STRANGERS_PER_MIN,
      authenticated: config.TELLTALE_API_LIMIT_PEOPLE_PER_MIN,
    },
    config.TELLTALE_API_LIMIT_ROLES_PER_MIN,
  );
  const limitScript = new RateLimitScript(stores.redis);
  const guard = new TrafficGuard({
    blocks,
    places,
    limits,
    sourceOf,
    liftBlocks: async (actor, source) => {
      await liftAutomaticBlocks(stores, actor, source);
      await blocks.refresh();
    },
  });
  registerTrafficGauges(registry, { blocks: () => blocks.size });
  const idle = { pauseMs: 10_000, until: new Activity(), lingerMs: 1000 };
  const loopMetrics = new LoopMetrics(registry);
  await places.refresh();
  const storing = new RunLoop({
    name: 'store requests',
    pauseMs: pausesMs?.['store requests'] ?? FLUSH_INTERVAL_MS,
    pass: () => requests.store(),
    log,
    metrics: loopMetrics,
  });
  const loops = (
    [
      { name: 'share limits', pauseMs: LIMITS_SYNC_INTERVAL_MS, idle, pass: () => limits.share(limitScript) },
      { name: 'refresh blocks', pauseMs: BLOCKS_REFRESH_INTERVAL_MS, idle: UNTIL_COMMIT, pass: () => blocks.refresh() },
      { name: 'refresh places', pauseMs: GEOIP_REFRESH_INTERVAL_MS, pass: () => places.refresh() },
      {
        name: 'watch visitors',
        pauseMs: watchEveryMs,
        // A request is stored after it was noted, and another process may hold the lease for the next check.
        idle: { pauseMs: 4 * watchEveryMs, until: idle.until, lingerMs: 2 * watchEveryMs },
        pass: () => runSecurityChecks(parts, watchEveryMs),
      },
    ] satisfies Pick<LoopOptions, 'name' | 'pass' | 'pauseMs' | 'idle'>[]
  ).map(
    (options) =>
      new RunLoop({ ...options, pauseMs: pausesMs?.[options.name] ?? options.pauseMs, log, metrics: loopMetrics }),
  );
  resources.deferBestEffort('visitors', async () => {
    // The request log must not wait for the loops that depend on Redis.
    await Promise.all([storing.close().then(() => requests.store()), ...loops.map((loop) => loop.close())]);
  });
  storing.start();
  for (const loop of loops) loop.start();
  return {
    guard,
    places,
    watch: (server) => {
      server.addHook('onRequest', (request, _reply, done) => {
        idle.until.note();
        sourceOf(request);
        done();
      });
      logRequests(server, { log: requests, places, sourceOf });
      guard.watch(server);
    },
  };
}

/** A lease that expires before the next interval lets one process run the periodic checks for all. */
async function runSecurityChecks({ config, stores, log }: TrafficControlOptions, intervalMs: number): Promise<void> {
  const leaseMs = Math.round(intervalMs * 0.9);
  const lease = await stores.redis.set(redisKeys.trafficMonitorLock, process.pid, 'PX', leaseMs, 'NX');
  if (lease === null) return;
  const limits = {
    refused: config.TELLTALE_API_BLOCK_AFTER_REFUSED,
    missing: config.TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES,
    wrongPasswords: config.TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS,
    probes: MAX_SCANNED_PATHS,
    accounts: MAX_GUESSED_ACCOUNTS,
  };
  const terms = {
    firstMs: config.TELLTALE_API_BLOCK_FIRST_S * 1000,
    longestMs: config.TELLTALE_API_BLOCK_LONGEST_S * 1000,
    quietMs: OFFENCE_RESET_MS,
  };
  const blocked = await blockAbusiveClients(stores, { limits, terms }, Date.now());
  if (blocked.ok && blocked.value > 0) log.warn({ blocked: blocked.value }, 'blocked abusive clients');
  await recordSignInCountries(stores, Date.now());
  await refreshAuditIntegrity(stores, Date.now());
}
