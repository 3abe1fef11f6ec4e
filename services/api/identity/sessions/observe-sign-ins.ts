import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { Registry } from 'prom-client';
import { countActiveSessions } from '../../../../control/identity/sessions/manage-sessions.ts';
import type { DatabaseStore } from '../../../../control/stores.ts';
import { RunLoop } from '../../../../platform/lifecycle/run-loop.ts';
import type { Logger } from '../../../../platform/log/logger.ts';
import { createSignInMetrics, type SignInFailure } from '../../metrics.ts';
import { getRequestMetadata } from '../../security/traffic/request-metadata.ts';
import { SSO_REFUSED_PAGE } from './provider-routes.ts';

interface SignInObserverOptions {
  readonly registry: Registry;
  readonly stores: DatabaseStore;
  readonly log: Logger;
  readonly countEveryMs?: number | undefined;
}

const COUNT_INTERVAL_MS = 30_000;
/** A query to a database that hangs can take long to fail, so an old count also expires. */
const MAX_COUNT_AGE_MS = 90_000;

/** Counts failed sign-ins. Sessions are counted by the returned loop, so that a scrape never waits for the database. */
export function observeSignIns(server: FastifyInstance, options: SignInObserverOptions): RunLoop {
  const { registry, stores, log, countEveryMs = COUNT_INTERVAL_MS } = options;
  let counts: Readonly<Record<string, number>> = {};
  let countedMs = 0;
  const { failures } = createSignInMetrics(registry, () => {
    const isCurrent = loop.healthy && performance.now() - countedMs < MAX_COUNT_AGE_MS;
    return isCurrent ? Object.entries(counts).map(([client, count]) => [{ client }, count] as const) : [];
  });
  const pass = async (): Promise<void> => {
    counts = await countActiveSessions(stores);
    countedMs = performance.now();
  };
  const loop = new RunLoop({ name: 'count sessions', pauseMs: countEveryMs, pass, log });
  server.addHook('onResponse', (request, reply, done) => {
    const reason = failureOf(request, reply);
    if (reason !== undefined) failures.inc({ reason });
    done();
  });
  loop.start();
  return loop;
}

function failureOf(request: FastifyRequest, reply: FastifyReply): SignInFailure | undefined {
  const { statusCode } = reply;
  if (statusCode === 302) return String(reply.getHeader('location')).startsWith(SSO_REFUSED_PAGE) ? 'sso' : undefined;
  if (request.method !== 'POST' || request.routeOptions.url !== '/v1/sessions') return undefined;
  if (statusCode === 429) return 'rate-limited';
  return getRequestMetadata(request).failedMethod ?? (statusCode === 403 ? 'blocked' : undefined);
}
