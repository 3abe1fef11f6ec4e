import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { migrate } from '../../../platform/postgres/migrate.ts';
import { openRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { openPrivateRedis } from '../../bench/private-redis.ts';
import { startPrivateService } from '../../bench/private-service.ts';
import { BreakableProcess } from '../../chaos/stack/breakable-process.ts';
import { PostgresServer } from '../../chaos/stack/postgres-server.ts';
import { raiseEarthquake } from './earthquake-source.ts';
import { listPageFiles } from './page-files.ts';
import { Viewer, type ViewerTally } from './viewer.ts';

interface PublicPageOptions {
  readonly viewers: number;
  /** Ramp-up period for the viewers in each phase. */
  readonly seconds: number;
}

interface PhaseReport {
  readonly postgres: 'up' | 'hanging' | 'down';
  readonly requests: number;
  readonly failed: number;
  readonly poll_p99_ms: number;
  /** Viewers who did not see this phase's earthquake. */
  readonly missed: number;
  /** Time from raising the alert until the last viewer saw it. */
  readonly shown_within_ms: number;
}

/** Output of `npm run stress -- public-page --json`. */
interface PublicPageReport {
  readonly viewers: number;
  readonly phases: readonly PhaseReport[];
  readonly passed: boolean;
}

/** The page polls every 2 s and the API caches for 0.5 s. */
const SHOWN_WITHIN_MS = 4000;
const EMBED_EVERY = 5;

/** In each state of PostgreSQL, viewers behind one address open the page with empty caches; then an earthquake begins. */
export async function stressPublicPage(options: PublicPageOptions, context: BenchContext): Promise<PublicPageReport> {
  const { folder, guard, progress } = context;
  await using database = await PostgresServer.prepare(guard);
  await using redis = await openPrivateRedis(join(folder, 'redis'), 'always', guard);
  const postgres = new BreakableProcess('postgres', database.start, progress);
  const client = openRedis({ url: redis.url, name: 'stress', mode: 'offline-queue' }, createLogger('stress', 'silent'));
  try {
    await postgres.start();
    await database.createDatabase();
    await migrate(database.url, () => undefined);
    const port = await findFreePort();
    const origin = `http://127.0.0.1:${port}`;
    const people = { keyRing: KeyRing.createKey('stress'), tokensFolder: folder, hasOwnDatabase: true };
    await using api = await startPrivateService({
      ...{ name: 'api', stores: { redisUrl: redis.url, databaseUrl: database.url, people }, folder, guard, port },
      settings: {
        TELLTALE_API_PUBLIC_PAGE: 'true',
        TELLTALE_API_PUBLIC_URL: origin,
        TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
      },
    });
    await api.untilReady();
    const phases: PhaseReport[] = [];
    for (const state of ['up', 'hanging', 'down'] as const) {
      if (state === 'hanging') await postgres.freeze();
      if (state === 'down') await postgres.stop('SIGINT');
      progress(`${options.viewers} viewers, PostgreSQL ${state}`);
      phases.push({ postgres: state, ...(await runPhase(origin, client, options, context.stop)) });
    }
    const passed = phases.every(
      (phase) => phase.failed + phase.missed === 0 && phase.shown_within_ms <= SHOWN_WITHIN_MS,
    );
    return { viewers: options.viewers, phases, passed };
  } finally {
    client.disconnect();
    await postgres.stop('SIGINT');
  }
}

async function runPhase(
  origin: string,
  redis: Redis,
  options: PublicPageOptions,
  signal: AbortSignal,
): Promise<Omit<PhaseReport, 'postgres'>> {
  const tally: ViewerTally = { requests: 0, failed: 0, pollMs: [] };
  const [page, embed] = [listPageFiles('public'), listPageFiles('embed')];
  const viewers = Array.from({ length: options.viewers }, () => new Viewer(origin, tally));
  const end = new AbortController();
  const arrivalMs = options.seconds * 1000;
  const running = viewers.map(async (viewer, index) => {
    await delay((arrivalMs * index) / viewers.length);
    await viewer.run(index % EMBED_EVERY === 0 ? embed : page, end.signal);
  });
  try {
    await delay(arrivalMs, undefined, { signal });
    const raisedAtMs = performance.now();
    const id = await raiseEarthquake(redis);
    await delay(SHOWN_WITHIN_MS, undefined, { signal });
    end.abort();
    await Promise.all(running);
    const seenAtMs = viewers.flatMap(({ sawAtMs }) => sawAtMs.get(id) ?? []);
    const pollMs = tally.pollMs.sort((a, b) => a - b);
    return {
      requests: tally.requests,
      failed: tally.failed,
      poll_p99_ms: Math.round(pollMs[Math.ceil(pollMs.length * 0.99) - 1] ?? 0),
      missed: viewers.length - seenAtMs.length,
      shown_within_ms: Math.round(Math.max(raisedAtMs, ...seenAtMs) - raisedAtMs),
    };
  } finally {
    end.abort();
  }
}
