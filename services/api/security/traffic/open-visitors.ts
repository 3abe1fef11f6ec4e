import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Registry } from 'prom-client';
import { redisKeys } from '../../../../contracts/redis/redis-keys.ts';
import { refreshAuditIntegrity } from '../../../../control/security/audit/audit-integrity.ts';
import type { Stores } from '../../../../control/stores.ts';
import { liftAutomaticBlocks } from '../../../../control/security/traffic/block-client.ts';
import { recordSignInCountries } from '../../../../control/security/traffic/record-countries.ts';
import { blockAbusiveClients } from '../../../../control/security/traffic/block-abusive-clients.ts';
import { AddressPlaces } from '../../../../platform/geoip/address-places.ts';
import { LoopMetrics } from '../../../../platform/lifecycle/loop-metrics.ts';
import { RunLoop, type LoopOptions } from '../../../../platform/lifecycle/run-loop.ts';
import type { ResourceStack } from '../../../../platform/lifecycle/resource-stack.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { LimitScript } from '../../../../platform/redis/limit-script.ts';
import type { ApiConfig } from '../../config.ts';
import { createVisitorMetrics, registerVisitorSizes } from '../../metrics.ts';
import { VisitorGuard } from './guard-visitors.ts';
import { logRequests } from './log-requests.ts';
import { RequestLog } from './request-log.ts';
import { notesOf } from './visit-notes.ts';
import { VisitorBlocks } from './visitor-blocks.ts';
import { VisitorLimits } from './visitor-limits.ts';

export interface VisitorParts {
  readonly config: ApiConfig;
  readonly stores: Stores;
  readonly registry: Registry;
  readonly resources: ResourceStack;
  readonly log: Logger;
  readonly sourceOf: (request: Pick<FastifyRequest, 'raw'>) => string | null;
  /** In place of the usual one. */
  readonly watchEveryMs?: number | undefined;
}

export interface Visitors {
  readonly guard: VisitorGuard;
  readonly places: AddressPlaces;
  /** Before the server has hooks and routes of others: what they refuse is written down too. */
  readonly watch: (server: FastifyInstance) => void;
}

const STORE_EVERY_MS = 1000;
const REFRESH_BLOCKS_EVERY_MS = 2000;
const SHARE_LIMITS_EVERY_MS = 500;
const REFRESH_PLACES_EVERY_MS = 5000;
/** Whoever is beyond the limits is refused so much later, at most. */
const WATCH_EVERY_MS = 15_000;
/** Without a block for so long the next one is a first one again. */
const QUIET_MS = 7 * 86_400_000;
/** Nobody who uses the console comes by these. */
const PROBES = 5;
const ACCOUNTS = 5;

/** Everything about who asks: the log, the limits, and whom the API refuses. */
export async function openVisitors(parts: VisitorParts): Promise<Visitors> {
  const { config, stores, registry, resources, log, watchEveryMs = WATCH_EVERY_MS } = parts;
  const sourceOf = (request: FastifyRequest): string | null => (notesOf(request).source ??= parts.sourceOf(request));
  const metrics = createVisitorMetrics(registry);
  const requests = new RequestLog(stores.database, (count) => metrics.unlogged.inc(count));
  const places = new AddressPlaces(config.TELLTALE_API_GEOIP_PATH, log);
  const blocks = new VisitorBlocks(stores.database, config.TELLTALE_API_REFUSED_COUNTRIES);
  const limits = new VisitorLimits({
    strangers: config.TELLTALE_API_LIMIT_STRANGERS_PER_MIN,
    people: config.TELLTALE_API_LIMIT_PEOPLE_PER_MIN,
  });
  const limitScript = new LimitScript(stores.redis);
  const guard = new VisitorGuard({
    ...{ blocks, places, limits, sourceOf },
    pardon: async (actor, source) => {
      await liftAutomaticBlocks(stores, actor, source);
      await blocks.refresh();
    },
  });
  registerVisitorSizes(registry, { blocks: () => blocks.size });
  const loopMetrics = new LoopMetrics(registry);
  await places.refresh();
  const loops = (
    [
      { name: 'store requests', pauseMs: STORE_EVERY_MS, pass: () => requests.store() },
      { name: 'share limits', pauseMs: SHARE_LIMITS_EVERY_MS, pass: () => limits.share(limitScript) },
      { name: 'refresh blocks', pauseMs: REFRESH_BLOCKS_EVERY_MS, pass: () => blocks.refresh() },
      { name: 'refresh places', pauseMs: REFRESH_PLACES_EVERY_MS, pass: () => places.refresh() },
      { name: 'watch visitors', pauseMs: watchEveryMs, pass: () => watchInTurn(parts, watchEveryMs) },
    ] satisfies Pick<LoopOptions, 'name' | 'pass' | 'pauseMs'>[]
  ).map((options) => new RunLoop({ ...options, log, metrics: loopMetrics }));
  resources.defer('visitors', async () => {
    await Promise.all(loops.map((loop) => loop.close()));
    await requests.store();
  });
  for (const loop of loops) loop.start();
  return {
    ...{ guard, places },
    watch: (server) => {
      server.addHook('onRequest', (request, _reply, done) => {
        sourceOf(request);
        done();
      });
      logRequests(server, { log: requests, places, sourceOf });
      guard.watch(server);
    },
  };
}

/** One process at a time does it for all: the lease runs out by itself before the next time. */
async function watchInTurn({ config, stores, log }: VisitorParts, everyMs: number): Promise<void> {
  const leaseMs = Math.round(everyMs * 0.9);
  const lease = await stores.redis.set(redisKeys.trafficMonitorLock, process.pid, 'PX', leaseMs, 'NX');
  if (lease === null) return;
  const limits = {
    refused: config.TELLTALE_API_BLOCK_AFTER_REFUSED,
    missing: config.TELLTALE_API_BLOCK_AFTER_UNKNOWN_PAGES,
    wrongPasswords: config.TELLTALE_API_BLOCK_AFTER_WRONG_PASSWORDS,
    ...{ probes: PROBES, accounts: ACCOUNTS },
  };
  const terms = {
    firstMs: config.TELLTALE_API_BLOCK_FIRST_S * 1000,
    longestMs: config.TELLTALE_API_BLOCK_LONGEST_S * 1000,
    quietMs: QUIET_MS,
  };
  const blocked = await blockAbusiveClients(stores, { limits, terms }, Date.now());
  if (blocked.ok && blocked.value > 0) log.warn({ blocked: blocked.value }, 'visitors are refused for a time');
  await recordSignInCountries(stores, Date.now());
  await refreshAuditIntegrity(stores, Date.now());
}
